// Builds the folder for `pyvcs serve --browser`: Pyodide, and pyvcs with its libraries as bytecode.
// A snapshot of Python's memory, taken after the imports, saves most of the time that a start takes.
//
// usage: node build.mjs SITE OUT      SITE: a folder where pip has installed pyvcs

import {loadPyodide} from 'pyodide';
import hashwasm from 'hash-wasm';
import fs from 'node:fs';
import path from 'node:path';
import zlib from 'node:zlib';
import {createHash} from 'node:crypto';

// Pyodide is one line of a million letters, which Node.js would print above the error.
process.on('uncaughtException', error => { console.error(error.message ?? error); process.exit(1); });

const [site, out] = process.argv.slice(2), here = import.meta.dirname ?? path.dirname(new URL(import.meta.url).pathname);
const npm = path.join(here, 'node_modules'), bytes = name => new Uint8Array(fs.readFileSync(name));
const LIBRARIES = ['pyvcs', 'tomlkit', 'packaging', 'yaml', 'pyfastcdc', 'jsonpatch.py', 'jsonpointer.py', 'starlette', 'anyio', 'typing_extensions.py', 'markdown_it', 'mdurl'];
const UNUSED = /^(__pycache__|cli|git|page|licenses|(_trio|pytest_plugin|testclient|pylock)\.py)$/;

const sources = {};
function gather(name) {
  const from = path.join(site, name);
  if (!fs.statSync(from).isDirectory()) sources[name] = bytes(from);
  else for (const each of fs.readdirSync(from)) if (!UNUSED.test(each)) gather(`${name}/${each}`);
}
LIBRARIES.forEach(gather);
sources['blake3.py'] = bytes(path.join(here, 'wasm_blake3.py'));
sources['replica.py'] = bytes(path.join(here, 'replica.py'));

const builder = await loadPyodide({env: {PYTHONNODEBUGRANGES: '1'}});
builder.FS.writeFile('/stdlib.zip', bytes(`${npm}/pyodide/python_stdlib.zip`));
builder.globals.set('sources', builder.toPy(sources));
builder.runPython(`
import importlib._bootstrap_external as loader, re, zipfile

def write(target, files):
    "Write an archive with bytecode instead of sources."
    with zipfile.ZipFile(target, "w") as archive:
        for name, content in files:
            if name.endswith((".so", ".pyi", ".pyx", ".pxd")):
                continue
            # anyio reads this source to import its parts lazily. Some don't work in Pyodide.
            if name.endswith(".py") and name != "anyio/__init__.py":
                code = compile(bytes(content), name, "exec", dont_inherit=True, optimize=2)
                name, content = name + "c", loader._code_to_hash_pyc(code, bytes(8), False)
            archive.writestr(zipfile.ZipInfo(name), bytes(content))

write("/python.zip", sources.items())
standard = zipfile.ZipFile("/stdlib.zip")
unused = re.compile(
    "_pyrepl|pdb|bdb|pydoc|doctest|unittest|profile|pstats|pickletools|optparse|argparse"  # tools
    "|xml|wsgiref|http/server|mailbox|imaplib|smtplib|poplib|ftplib|plistlib|multiprocessing"
    "|http/cookiejar|logging/(config|handlers)|asyncio/windows|tarfile|statistics"
    "|_pyio|_pydatetime|_pydecimal|encodings/(cp(?!437)|iso|mac|koi8|euc|shift)"
)
names = [name for name in standard.namelist() if not unused.match(name)]
write("/stdlib.pyc.zip", ((name, standard.read(name)) for name in names))
`);

const files = {
  'python.zip': builder.FS.readFile('/python.zip'),
  'stdlib.zip': builder.FS.readFile('/stdlib.pyc.zip'),
  'blake3.umd.min.js': bytes(`${npm}/hash-wasm/dist/blake3.umd.min.js`),
};
for (const name of ['pyodide.mjs', 'pyodide.asm.mjs', 'pyodide.asm.wasm', 'pyodide-lock.json']) files[name] = bytes(`${npm}/pyodide/${name}`);
for (const name of ['worker.js', 'replica.js', 'keep.js']) files[name] = bytes(path.join(here, name));

fs.writeFileSync(`${site}/stdlib.zip`, files['stdlib.zip']);
const python = await loadPyodide({stdLibURL: path.resolve(site, 'stdlib.zip'), _makeSnapshot: true});
python.FS.writeFile('/python.zip', files['python.zip']);
const hasher = await hashwasm.createBLAKE3();
globalThis.blake3 = content => hasher.init().update(content).digest('binary');
await python.runPythonAsync(`
import sys
sys.path.insert(0, "/python.zip")

async def warm_up():
    "Do everything once, so that the modules for it are in the snapshot."
    import shutil
    from js import Promise, Uint8Array
    from pyodide.ffi import to_js
    from pyvcs import Identity, Repository
    from replica import FOLDER, Kept
    kept, author = Kept("warm up", "main", True), Identity("warm up", "")
    repository = Repository.open(FOLDER)
    first = repository.commit("first", changes={"a.json": b"{}", "b.txt": b"1"}, author=author)
    for value in b"34":
        changes = {"a.json": b'{"a": %d}' % value, "b.txt": b"%d" % value}
        repository.commit("edit", changes=changes, onto=first, author=author)
    seen = []
    async def begin(status, headers):
        seen.append(status)
    for url in ("documents", "documents/a.json", "documents/b.txt", "status", "conflicts", "commits", "commits/" + str(first),
                "history/a.json?pointer=/a", "blame/a.json?pointer="):
        await kept.answer("GET", "/api/" + url, to_js([]), Uint8Array.new(), begin, lambda *_: None, Promise.resolve())
    assert seen == [200] * 9, seen
    kept.state()
    shutil.rmtree(FOLDER)

await warm_up()
del warm_up
import gc
gc.collect()
`);
files.memory = python.makeMemorySnapshot();

// The service worker stores these files, and replaces them when its own text changes.
const build = createHash('sha256');
for (const content of Object.values(files)) build.update(content);
const offline = fs.readFileSync(path.join(here, 'offline.js'), 'utf8');
files['offline.js'] = offline.replace('FILES = []', `FILES = ${JSON.stringify(Object.keys(files))}`)
  .replace('PAGE_FILES = []', `PAGE_FILES = ${JSON.stringify(fs.readdirSync(`${site}/pyvcs/ext/server/page`).filter(name => /\.(js|css)$/.test(name)))}`)
  .replace("BUILD = ''", `BUILD = '${build.digest('hex').slice(0, 16)}'`);

fs.rmSync(out, {recursive: true, force: true});
fs.mkdirSync(out, {recursive: true});
let total = 0;
for (const [name, content] of Object.entries(files)) {
  const packed = zlib.gzipSync(content, {level: 9});
  fs.writeFileSync(`${out}/${name}.gz`, packed);
  total += packed.length;
}
console.log(`${out}: ${(total / 1e6).toFixed(1)} MB`);
