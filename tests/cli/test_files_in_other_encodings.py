"""A file that is not in UTF-8 is never misread, and each message about it names the cause."""

from functools import partial
from pathlib import Path

import pytest

from pyvcs.merge import merge_file
from support.terminals.terminal import Terminal

TABLE = "id,town\n1,Föhr\n2,{}\n3,{}\n"
YAML = "town: Föhr\nfrom: {}\nto: {}\n"
PICTURE = "\x89PNG\0{}{}"


@pytest.fixture
def ann(tmp_path: Path) -> Terminal:
    ann = Terminal.init(tmp_path / "ann")
    ann.run("config", "user.name", "Ann")
    ann.run("config", "user.email", "ann@example.org")
    return ann


def merge(ann: Terminal, name: str, base: bytes, ours: bytes, theirs: bytes) -> str:
    ann.commit("base", {name: base})
    ann.run("switch", "-c", "topic")
    ann.commit("theirs", {name: theirs})
    ann.run("switch", "main")
    ann.commit("ours", {name: ours})
    done = ann.run("merge", "topic", check=False)
    assert done.code == 1
    return done.out + done.err


def edits(text: str, encoding: str) -> list[bytes]:
    cells = ("Ayr", "Rye"), ("Ely", "Rye"), ("Ayr", "Looe")
    return [text.format(*pair).encode(encoding) for pair in cells]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("name", "versions", "cause"),
    [
        ("a.csv", edits(TABLE, "utf-16"), "it is in UTF-16; save it in UTF-8"),
        ("a.md", edits(YAML, "utf-16"), "it is in UTF-16; save it in UTF-8"),
        ("a.txt", edits("{} {}\n", "utf-16-le"), "it has NUL bytes"),
        ("a.yaml", edits(YAML, "cp1252"), "it is not in UTF-8"),
        ("a.csv", edits(TABLE.replace("\n", "\r"), "utf-8"), "a carriage return alone"),
        ("a.jsonl", edits('"{}"\r"{}"\r', "utf-8"), "a carriage return alone"),
        ("a.csv", [b"a,b\n1,2\n", b"a;b\n1;3\n", b"a\tb\n4\t2\n"], "semicolons and tabs"),
        ("a.csv", edits("Towns\n1,Föhr\n2,{}\n3,{}\n", "utf-8"), "its header is unclear"),
        ("a.jsonl", edits('// towns\n"{}"\n"{}"\n', "utf-8"), "line 1: not JSON"),
    ],
)
def test_a_conflict_names_its_cause(
    ann: Terminal, name: str, versions: list[bytes], cause: str
) -> None:
    assert cause in merge(ann, name, *versions)
    assert cause in ann.run("conflicts", check=False).out
    base, ours, theirs = versions
    [warning] = merge_file(name, base=base, ours=ours, theirs=theirs).warnings
    assert cause in warning


@pytest.mark.slow
@pytest.mark.parametrize(("comma", "is_invalid"), [(",", False), ("", True)])
def test_two_added_files_are_only_called_invalid_if_one_is(
    ann: Terminal, comma: str, is_invalid: bool
) -> None:
    text = '{{\n  // {0}\n  "[{0}]": {{\n    "{0}.tabs": 4\n  }}{1}\n  "size": 12\n}}\n'
    ann.commit("base", {"other.txt": b"x\n"})
    ann.run("switch", "-c", "topic")
    ann.commit("theirs", {"a.json": text.format("go", comma).encode()})
    ann.run("switch", "main")
    ann.commit("ours", {"a.json": text.format("python", ",").encode()})
    for done in (ann.run("merge", "topic", check=False), ann.run("conflicts", check=False)):
        assert "a.json" in done.out + done.err
        assert ("not JSON" in done.out + done.err) == is_invalid


@pytest.mark.slow
@pytest.mark.parametrize(
    ("name", "versions"),
    [
        ("a.png", edits(PICTURE, "latin-1")),
        ("a.tar", edits("towns\0\0\0\0{} {}\n", "ascii")),
        ("a.txt", edits(YAML, "cp1252")),
        ("a.csv", [TABLE.format(town, "Rye").encode("cp1252") for town in ("Ayr", "Ely", "Looe")]),
    ],
)
def test_an_encoding_that_is_not_the_cause_is_not_named(
    ann: Terminal, name: str, versions: list[bytes]
) -> None:
    assert "UTF" not in merge(ann, name, *versions) + ann.run("diff", "main~", "main").out


def test_a_table_is_converted_only_if_its_words_prove_the_code_page() -> None:
    base = "id,town\n1,Föhr\n2,Ayr\n3,Rye\n"
    merge_with = partial(merge_file, "a.csv", base=base.encode(), theirs=f"{base}4,Læsø\n".encode())
    proven, unproven = (base.replace("Ayr", town) for town in ("Köln", "Sète"))  # or Sčte
    assert merge_with(ours=proven.encode("cp1252")).value == f"{proven}4,Læsø\n".encode()
    assert "one version is not in UTF-8" in merge_with(ours=unproven.encode("cp1252")).warnings[0]


def test_a_converted_table_merges_by_its_key() -> None:
    base = "id,town\n1,Föhr\n2,Ayr\n"
    ours, theirs = base.replace("Ayr", "Köln"), f"{base}3,Læsø\n"
    texts = {"base": base.encode(), "ours": ours.encode("cp1252"), "theirs": theirs.encode()}
    merged = merge_file("a.csv", **texts, rules={"": {"identity": "id"}})
    assert (merged.conflicts, merged.shown) == ((), f"{ours}3,Læsø\n".encode())


@pytest.mark.parametrize("name", ["a.yaml", "a.txt"])
def test_a_clean_merge_never_mixes_two_encodings(name: str) -> None:
    base = "id,town: Föhr\n1,a: Ayr\n2,b: Rye\n"
    ours, theirs = base.encode("cp1252"), f"{base}3,c: Læsø\n".encode()
    merged = merge_file(name, base=base.encode(), ours=ours, theirs=theirs)
    assert merged.conflicts
    assert "one version is not in UTF-8" in merged.warnings[0]


@pytest.mark.slow
def test_an_open_conflict_lets_no_second_encoding_in(ann: Terminal) -> None:
    text = "Föhr\n1\n2\n{}\n3\n4\n".format
    ann.commit("base", {"a.txt": text("Ayr")})
    ann.run("config", "sync.conflicts", "continue")
    ann.run("clone", ".", "../ben")
    ben = ann.at(ann.folder.parent / "ben")
    ben.run("config", "sync.conflicts", "continue")
    ann.commit("ours", {"a.txt": text("Ely")})
    ben.commit("theirs", {"a.txt": text("Rye")})
    ann.run("sync", "../ben", check=False)
    ben.run("sync", "../ann", check=False)
    shown = ann.run("cat", "main:a.txt").out
    ann.commit("converted", {"a.txt": shown.encode("cp1252")})
    ben.commit("longer", {"a.txt": f"{shown}Læsø\n"})
    ann.run("sync", "../ben", check=False)
    assert "not in UTF-8" in ann.run("conflicts", check=False).out
    versions = {path.read_bytes() for path in ann.folder.glob("a*.txt")}
    assert versions == {shown.encode("cp1252"), f"{shown}Læsø\n".encode()}


@pytest.mark.slow
@pytest.mark.parametrize(
    ("name", "encoding", "note"),
    [
        ("a.csv", "utf-16", "a.csv can't be compared by lines: it is in UTF-16"),
        ("a.yaml", "cp1252", "a.yaml can't be compared by values: it is not in UTF-8"),
    ],
)
def test_a_diff_names_the_encoding(ann: Terminal, name: str, encoding: str, note: str) -> None:
    old, new, _ = edits(YAML, encoding)
    ann.commit("old", {name: old})
    ann.write(name, new)
    assert note in ann.run("diff").out
    assert "note" not in ann.run("diff", "--text").out


@pytest.mark.slow
@pytest.mark.parametrize("path", [".pyvcsignore", ".gitignore", ".pyvcs/exclude"])
@pytest.mark.parametrize("encoding", ["utf-16", "utf-16-le", "cp1252"])
def test_no_new_file_is_committed_below_rules_in_another_encoding(
    ann: Terminal, path: str, encoding: str
) -> None:
    ann.commit("first", {"menu": "soup\n"})
    ann.write(path, "löhne.csv\r\n".encode(encoding))
    ann.write("löhne.csv", "Ann,5\n")
    ann.write("menu", "stew\n")
    assert "UTF-8" in ann.run("commit", "-Am", "all").err
    assert ann.run("ls-files").out == "menu\n"
    assert ann.run("cat", "main:menu").out == "stew\n"


def test_a_comment_in_another_encoding_leaves_the_rules_in_force(ann: Terminal) -> None:
    ann.write(".gitignore", "# Löhne\npay.csv\n".encode("cp1252"))
    ann.write("pay.csv", "Ann,5\n")
    ann.write("menu", "soup\n")
    ann.run("commit", "-Am", "all")
    assert ann.run("ls-files").out == ".gitignore\nmenu\n"


@pytest.mark.posix
@pytest.mark.slow
@pytest.mark.parametrize("option", ["-F ../message", "-F - < ../message"])
def test_a_message_must_be_in_utf8(ann: Terminal, option: str) -> None:
    ann.write("menu", "soup\n")
    file = ann.folder.parent / "message"
    for encoding in ("utf-16", "utf-16-le", "cp1252"):
        file.write_bytes("new menü\r\n".encode(encoding))
        done = ann.type_line(f"pyvcs commit -A {option}")
        assert (done.code, "not in UTF-8" in done.err) == (2, True)
    file.write_bytes("new menü\r\n\r\nwith soup\r\n".encode("utf-8-sig"))
    ann.type_line(f"pyvcs commit -A {option}")
    assert ann.run("log", "--format=%B").out.strip("\n") == "new menü\n\nwith soup"


def test_a_template_must_be_in_utf8(ann: Terminal) -> None:
    (ann.folder.parent / "template").write_bytes("Menü: ".encode("cp1252"))
    ann.run("config", "commit.template", "../template")
    ann.write("menu", "soup\n")
    assert "template is not in UTF-8" in ann.run("commit", "-A", check=False).err


def test_rules_and_settings_may_have_a_byte_order_mark(ann: Terminal) -> None:
    ann.run("config", "sync.conflicts", "continue")
    [settings] = (ann.folder / ".pyvcs").glob("config*")
    settings.write_bytes(settings.read_text().encode("utf-8-sig"))
    ann.run("config", "commit.verbose", "true")
    assert ann.run("config", "sync.conflicts").out == "continue\n"
    ann.write(".pyvcs.toml", "version = 1\r\n".encode("utf-16"))
    assert "UTF-8" in ann.run("commit", "-Am", "rules", check=False).err
    ann.write(".pyvcs.toml", "version = 1\r\n".encode("utf-8-sig"))
    ann.run("commit", "-Am", "rules")
