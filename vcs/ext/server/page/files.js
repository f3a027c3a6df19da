// Folders and files in any commit.

import {failureText, sendCommit} from './commit.js';
import {
  address,
  anchor,
  ask,
  breadcrumbs,
  button,
  conflictMark,
  counted,
  empty,
  escaped,
  jsonText,
  link,
  pager,
  revisionMenu,
  session,
  size,
  span,
  subject,
  tabs,
  title,
  when,
} from './common.js';
import {element} from './form.js';
import {request} from './live.js';
import {numberedTable} from './table.js';
import {showValueHistory} from './value_history.js';

const MAX_IMAGES = 50; // each takes a request; further ones in a Markdown file are links
const PAGE_ROWS = 2000; // of a blame
const NOT_SHOWN = {binary: 'A binary file', large: 'Too large to show', image: 'An image'};
const NOT_EDITABLE = {
  content: "Until then, you can't edit it here.",
  name: "You can't edit this file here, because its name is not in UTF-8. Rename it in a clone.",
};

export const isText = ({kind}) => kind === 'text' || kind === 'markdown';

// Return the links to the views of a file. You can edit it only in the current branch.
export function fileTabs(current, path, rev, {hasText, isUtf8 = true}) {
  const {branch} = session.status;
  const canEdit = hasText && isUtf8 && session.repository.editable && (rev || branch) === branch;
  return tabs(
    current,
    ['View', link('tree', path, {rev})],
    canEdit && ['Edit', link('edit', path)],
    hasText && ['Blame', link('blame', path, {rev})],
    ['History', link('history', path, {rev})],
  );
}

export async function treeView(path, query) {
  const {rev = '', skip} = query;
  const head = (...tools) =>
    title(
      path
        ? span(
            'crumbs',
            anchor('Files', link('tree', '', {rev})),
            span('soft', '/'),
            breadcrumbs(path, rev),
          )
        : 'Files',
      revisionMenu('tree', path, rev),
      ...tools,
    );
  let found;
  try {
    found = await ask(address('files', path, {rev, skip, content: 1}));
  } catch (error) {
    if (error.status !== 404) throw error;
    return [
      head(fileTabs('View', path, rev, {hasText: false})),
      element('p', {className: 'empty', role: 'alert'}, error.message),
    ];
  }
  const isOld = rev && found.rev !== session.status.rev;
  const canRestore = path && session.repository.editable && isOld && found.not_utf8 !== 'name';
  const offer = canRestore ? await restoreOffer(path, found.rev) : [];
  if (found.kind === 'folder')
    return [
      head(anchor('History', link('history', path, {rev}), 'button')),
      ...offer,
      ...(await folder(found, path, query)),
    ];
  const note = [found.note, NOT_EDITABLE[found.not_utf8]].filter(Boolean).join(' ');
  return [
    head(fileTabs('View', path, rev, {hasText: isText(found), isUtf8: !found.not_utf8})),
    ...offer,
    ...(note ? [element('p', {className: 'soft'}, note)] : []),
    fileCard(found, path, rev),
  ];
}

// Show who last changed each value of a document, or each line of another text.
export async function blameView(path, query) {
  const {rev = ''} = query,
    start = Number(query.skip ?? 0),
    end = start + PAGE_ROWS;
  // The branch may move while you read, and then a pointer into a list may mean another value.
  const {rev: id, not_utf8: notUtf8} = await ask(address('files', path, {rev}));
  const all = await ask(address('blame', path, {rev: id}));
  const entries = all.filter(({pointer}) => pointer !== '' || all.length === 1); // its parts follow
  const rows = entries.slice(start, end).map(entry => blameRow(entry, path, id));
  return [
    title(
      breadcrumbs(path, rev),
      revisionMenu('blame', path, rev),
      fileTabs('Blame', path, rev, {hasText: true, isUtf8: !notUtf8}),
    ),
    entries.length
      ? element('div', {className: 'card blame'}, ...rows)
      : empty('This file is empty.'),
    pager('blame', path, query, end < entries.length ? end : null),
  ];
}

const writerText = ({author, columns}) => `${columns.join(', ')}: ${author}`;

function blameRow({pointer, line, value, writers = [], ...commit}, path, rev) {
  const text = line ? value.trimEnd() : jsonText(value);
  const showHistory = () => showValueHistory(path, pointer, {rev});
  return element(
    'div',
    {},
    element('pre', {}, span('soft', line ?? pointer), '  ', text),
    span(
      'soft',
      span('strong', commit.author),
      ` ${when(commit.time)} `,
      anchor(subject(commit), link('commit', commit.rev)),
      writers.length > 1 ? ` (${writers.map(writerText).join('; ')})` : null,
    ),
    pointer ? button('History', showHistory, {ariaLabel: `History of ${pointer}`}) : null,
  );
}

// Return the elements that let you commit a version of a file or folder to the current branch.
// A rename is only a guess, so you choose the name.
async function restoreOffer(path, rev) {
  const {branch} = session.status;
  const found = await ask(address('restore', path, {rev, branch})).catch(error => ({error}));
  const {error, missing, targets} = found;
  if (error) return [element('p', {className: 'soft'}, failureText('restorable', error))];
  if (missing === 0) return [];
  const said = element('p', {className: 'said refused', role: 'alert'});
  const choice = (label, fields) =>
    button(label, async ({target}) => {
      target.disabled = true;
      try {
        const commit = await sendCommit('restore', {path, rev, branch, ...fields});
        location.hash = link('commit', commit.rev);
      } catch (error) {
        said.textContent = failureText('restored', error);
      }
      target.disabled = false;
    });
  const offer = (choices, more = '') => {
    const note = span('soft', `This makes a new commit on ${branch}. ${more}`);
    return [element('p', {className: 'offer'}, ...choices, note), said];
  };
  if (missing)
    return offer([choice(`Restore ${counted(missing, 'deleted file')}`)], 'No other file changes.');
  if (targets.length === 1) return offer([choice('Restore this version')]);
  const named = ({path: name, exists}) =>
    choice(
      exists ? `Replace ${name}` : `Restore as ${name}`,
      exists || name !== path ? {path: name, source: path} : {},
    );
  return offer(targets.map(named), `The file seems to have been renamed to ${targets[1].path}.`);
}

async function folder({entries, next, commit, rev: id}, path, query) {
  const {rev} = query,
    inside = name => (path ? `${path}/${name}` : name);
  const viewOf = to => (!rev && session.repository.live.includes(to) ? 'file' : 'tree');
  const row = (name, to, kind, note = '', inConflict = false) =>
    element(
      'li',
      {},
      anchor(name, link(viewOf(to), to, {rev}), `entry ${kind}`),
      inConflict ? conflictMark(to, rev) : null,
      span('soft', note),
    );
  const rows = entries.map(({name, kind, size: bytes, in_conflict: inConflict}) =>
    row(name, inside(name), kind, {folder: '', link: 'link'}[kind] ?? size(bytes), inConflict),
  );
  if (path) rows.unshift(row('..', path.split('/').slice(0, -1).join('/'), 'folder'));
  const fileNamed = pattern =>
    entries.find(({name, kind}) => kind === 'file' && pattern.test(name));
  const readme = fileNamed(/^readme\.(md|markdown)$/i) ?? fileNamed(/^readme(\.txt|\.rst)?$/i);
  return [
    rows.length
      ? element(
          'section',
          {className: 'card'},
          path ? null : commitBar(commit),
          element('ul', {className: 'rows entries'}, ...rows),
        )
      : empty('There are no files.'),
    pager('tree', path, query, next),
    readme &&
      fileCard(
        await ask(address('files', inside(readme.name), {rev: id, content: 1})),
        inside(readme.name),
        rev,
      ),
  ];
}

function commitBar(commit) {
  return element(
    'div',
    {className: 'bar latest'},
    commit.author ? span('strong', commit.author) : null,
    anchor(subject(commit), link('commit', commit.rev)),
    span('soft', when(commit.time)),
  );
}

function fileCard(file, path, rev) {
  const name = path.split('/').at(-1),
    body = content(file, path, rev);
  const download = async () => {
    try {
      const url = URL.createObjectURL(
        await (await request(session, address('raw', path, {rev: file.rev}))).blob(),
      );
      element('a', {href: url, download: name}).click();
      setTimeout(() => URL.revokeObjectURL(url), 60_000);
    } catch (error) {
      body.before(element('p', {className: 'empty', role: 'alert'}, error.message));
    }
  };
  return element(
    'section',
    {className: 'card'},
    element(
      'div',
      {className: 'bar'},
      span('strong', name),
      span('soft', size(file.size)),
      file.in_conflict ? conflictMark(path, rev) : null,
      button('Download', download),
    ),
    body,
  );
}

// Return the content of a file, or say why it is not shown. Links in Markdown start at `path` in
// the revision `rev`.
export function content(file, path = '', rev = '') {
  if (file.image) {
    const image = element('img', {
      src: file.image,
      alt: path,
      onerror: () => image.replaceWith('This image is damaged.'),
    });
    return element('div', {className: 'picture'}, image);
  }
  if (file.table) return numberedTable(file.table);
  if (file.kind === 'link')
    return empty('A symbolic link', ...(file.text ? [' to ', element('code', {}, file.text)] : []));
  if (file.html === undefined && file.text === undefined)
    return empty(`${NOT_SHOWN[file.kind] ?? 'A text'}, ${size(file.size)}`);
  if (!file.size) return empty('This file is empty.');
  // A template loads and runs nothing. The server has escaped all that the file contains.
  const body = file.text ?? element('template', {innerHTML: file.html}).content;
  if (file.kind === 'markdown' && file.html !== undefined)
    return element('article', {className: 'markdown'}, withLinks(body, path, rev, file.rev));
  const code = element('pre', {className: 'source', tabIndex: 0}, body),
    count = code.textContent.replace(/\n$/, '').split('\n').length;
  return element(
    'div',
    {className: 'code'},
    element(
      'pre',
      {className: 'number', ariaHidden: 'true'},
      Array.from({length: count}, (_, n) => n + 1).join('\n'),
    ),
    code,
  );
}

// Point the links and images of Markdown at the repository. Images of other sites would tell these
// who reads, so they become links.
function withLinks(body, path, rev, id) {
  const here = new URL(`https://repository.invalid/${escaped(path)}`);
  const target = written => {
    try {
      const url = new URL(written, here);
      if (url.origin !== here.origin)
        return ['https:', 'http:', 'mailto:'].includes(url.protocol)
          ? {href: url.href, target: '_blank', rel: 'noreferrer'}
          : {};
      const file = decodeURIComponent(url.pathname).replace(/^\/|\/$/g, '');
      return {file, href: link('tree', file, {rev, to: decodeURIComponent(url.hash.slice(1))})};
    } catch {
      return {};
    }
  };
  for (const each of body.querySelectorAll('a')) {
    const found = target(each.getAttribute('href'));
    each.removeAttribute('href');
    Object.assign(each, found);
  }
  body.querySelectorAll('img:not([src^="data:"])').forEach((image, n) => {
    const found = target(image.getAttribute('src')),
      {alt} = image;
    const instead = element(image.closest('a') ? 'span' : 'a', found, alt || 'Image');
    image.replaceWith(instead);
    if (!found.file || n >= MAX_IMAGES) return;
    ask(address('files', found.file, {rev: id, content: 1})).then(
      ({image: src}) => src && instead.replaceWith(element('img', {src, alt})),
      () => {},
    );
  });
  for (const heading of body.querySelectorAll('h1, h2, h3, h4, h5, h6')) {
    heading.dataset.anchor = heading.textContent
      .toLowerCase()
      .replace(/[^\p{L}\p{N} _-]/gu, '')
      .replaceAll(' ', '-');
  }
  return body;
}
