// The page around the views: the list of files, and which view a URL shows.

import {askForToken, resumeSession, showAccount, showRefusedToken} from './account.js';
import {commitView, compareView} from './changes.js';
import {
  $,
  address,
  anchor,
  ask,
  branchRevision,
  conflictMark,
  counted,
  link,
  loadShownId,
  session,
  showTitle,
  withCode,
} from './common.js';
import {conflictsView, mergeProgress} from './conflicts.js';
import {closeDocument, documentView, hasDraft, isEditing, mayLeave} from './editor.js';
import {blameView, isText, treeView} from './files.js';
import {element} from './form.js';
import {branchesView, historyView} from './history.js';

const MAX_LISTED = 500;

// A view takes the path and the query of `#/NAME/PATH?QUERY`, and returns its elements. `section`
// is its link in the menu.
const VIEWS = new Map(
  Object.entries({
    history: {view: historyView, section: 'history'},
    commit: {view: commitView, section: 'history'},
    tree: {view: treeView, section: 'tree'},
    file: {view: fileView},
    blame: {view: blameView, section: 'tree'},
    edit: {view: editView},
    branches: {view: branchesView, section: 'branches'},
    compare: {view: compareView, section: 'branches'},
    conflicts: {view: conflictsView, section: 'conflicts'},
  }),
);

// -- views --------------------------------------------------------------------------------------

// Open a live document in the editor, and any other file for reading.
async function fileView(path, query, isCurrent) {
  const mayBeNew = !session.repository.files.includes(path);
  if (mayBeNew) await refresh();
  const isLive = session.repository.live.includes(path);
  return isLive ? editView(path, query, isCurrent) : treeView(path, {});
}

// Edit a text of the current branch. Someone who may not write can watch a live document there.
// Without a response, the editor waits for the server.
async function editView(path, query, isCurrent) {
  const found = await ask(address('files', path)).catch(() => ({kind: 'text'}));
  const {editable, live, branch} = session.repository;
  const isLive = found.live ?? live.includes(path); // the list may be outdated
  const canEdit = editable && isText(found);
  const canWatch = branch && isLive && found.kind === 'text';
  if (found.not_utf8 || (!canEdit && !canWatch)) return treeView(path, {});
  return isCurrent() ? documentView(path, {asText: Boolean(query.text), isLive}) : [];
}

// Start with the files. An empty repository has none, but its history says how to commit.
function startView() {
  const {rev, branches} = session.status;
  return rev || Object.keys(branches).length ? 'tree' : 'history';
}

let visits = 0;

async function route() {
  const visit = ++visits,
    isCurrent = () => visit === visits,
    top = history.state ?? 0,
    focused = document.activeElement?.id;
  const [, named, path, search] = location.hash.match(/^#\/([^/?]*)\/?([^?]*)\??(.*)/) ?? [];
  const name = named || startView();
  const {view, section} = VIEWS.get(name) ?? {},
    query = Object.fromEntries(new URLSearchParams(search));
  closeDocument();
  $('side').hidden = true;
  for (const id of ['people', 'state', 'main']) $(id).replaceChildren();
  for (const each of $('sections').children)
    each.ariaCurrent = each.dataset.section === section ? 'page' : null;
  try {
    if (!view) throw new Error('There is no such page.');
    reveal(decodeURIComponent(path ?? ''));
    if (!session.status.rev && ['tree', 'conflicts'].includes(name)) {
      // the current branch is hidden, or has no commit
      query.rev ||= branchRevision(Object.keys(session.status.branches)[0]);
      if (!query.rev) throw new Error('There are no commits yet.');
    }
    const {branch, rev: tip} = session.status;
    await Promise.all([query.rev || branch || tip, query.base].map(loadShownId));
    if (!isCurrent()) return;
    const parts = await view(decodeURIComponent(path ?? ''), query, isCurrent);
    if (!isCurrent()) return;
    $('main').replaceChildren(...parts.filter(Boolean));
  } catch (error) {
    if (!isCurrent()) return;
    fail(error);
  }
  showTitle();
  if (visit > 1 && document.activeElement !== $('filter'))
    ((focused === 'revision' && $(focused)) || $('main')).focus({preventScroll: true});
  const heading =
    !top && query.to && $('main').querySelector(`[data-anchor="${CSS.escape(query.to)}"]`);
  if (heading) heading.scrollIntoView();
  else scrollTo(0, top);
}

function fail(error) {
  const isUnanswered = error instanceof TypeError && /fetch|load failed/i.test(error.message);
  const reason = isUnanswered ? 'The server does not respond. Try again later.' : error.message;
  const textContent = navigator.onLine
    ? reason
    : 'You are offline. This page loads when you are online again.';
  if (error.status === 401) askForToken(session.token ? error : undefined);
  else $('main').replaceChildren(element('p', {className: 'empty', role: 'alert', textContent}));
}

// -- the menu -----------------------------------------------------------------------------------

const opened = new Set(); // the folders that are open in the list of files

function showFiles() {
  const wanted = $('filter').value.toLowerCase(),
    {files, deleted = []} = session.repository;
  const found = paths =>
    paths.filter(path => path.toLowerCase().includes(wanted)).slice(0, MAX_LISTED);
  const items = wanted
    ? [...found(files).map(path => fileItem(path, path)), ...deletedItems(found(deleted))]
    : folderItems(files, '');
  if (wanted && !session.repository.deleted) loadDeleted(session.repository);
  $('files').replaceChildren(
    ...(items.length || !wanted
      ? items
      : [element('li', {className: 'soft'}, 'No file has this name.')]),
  );
  markFile();
}

// The server reads the whole history for this, so ask only when somebody searches.
async function loadDeleted(repository) {
  repository.deleted = [];
  const {files} = await ask('deleted').catch(() => ({}));
  repository.deleted = files; // after a failure, the next key asks again
  if (files && $('filter').value) showFiles();
}

function deletedItems(paths) {
  const item = path =>
    element('li', {className: 'file'}, anchor(path, link('history', path), 'entry'));
  const heading = element('li', {className: 'soft'}, 'Deleted or renamed:');
  return paths.length ? [heading, ...paths.map(item)] : [];
}

const conflictedPaths = () => session.status.merging?.paths ?? session.repository.in_conflict;

function fileItem(name, path) {
  const mark = conflictedPaths().includes(path) ? conflictMark(path) : null;
  return element('li', {className: 'file'}, anchor(name, link('file', path), 'entry'), mark);
}

// Return the items for the paths below a folder. A folder is filled when it opens.
function folderItems(paths, prefix) {
  const groups = Map.groupBy(paths, path => path.slice(prefix.length).match(/^[^/]*\/|/)[0]),
    files = groups.get('') ?? [];
  groups.delete('');
  const folder = ([name, below]) => {
    const path = prefix + name,
      list = element('ul');
    const fill = () => {
      if (!list.children.length) list.append(...folderItems(below, path));
    };
    const details = element(
      'details',
      {open: opened.has(path)},
      element('summary', {className: 'entry folder'}, name.slice(0, -1)),
      list,
    );
    details.ontoggle = () => {
      if (details.open) {
        opened.add(path);
        fill();
        markFile();
      } else opened.delete(path);
    };
    if (details.open) fill();
    return element('li', {}, details);
  };
  const items = [
    ...[...groups].slice(0, MAX_LISTED).map(folder),
    ...files.slice(0, MAX_LISTED).map(path => fileItem(path.slice(prefix.length), path)),
  ];
  const left = groups.size + files.length - items.length;
  return left
    ? [...items, element('li', {className: 'soft'}, `and ${left.toLocaleString()} more`)]
    : items;
}

// Open the folders above a path, and mark it.
function reveal(path) {
  const before = opened.size;
  for (const {index} of path.matchAll(/\//g)) opened.add(path.slice(0, index + 1));
  if (opened.size === before && !$('filter').value) return markFile();
  $('filter').value = '';
  showFiles();
}

function markFile() {
  const hash = location.hash.split('?')[0].replace(/^#\/(tree|edit|blame)\//, '#/file/');
  for (const each of $('files').querySelectorAll('a.entry'))
    each.ariaCurrent = each.hash === hash ? 'page' : null;
}

// Show a banner if a conflict or a merge waits.
function showWaiting({branch, conflicts, merging}) {
  const parts = [];
  if (merging)
    parts.push(...withCode(`${mergeProgress(merging)} Editing is off until it is finished. `));
  else if (conflicts)
    parts.push(`${branch || 'This version'} has ${counted(conflicts, 'unresolved conflict')}. `);
  if (conflicts) parts.push(anchor('Take a look', link('conflicts')));
  $('waiting').replaceChildren(...parts);
}

// The page shows and makes commits. Say where the files on the owner's disk differ from them.
function showWorktree({
  branch,
  worktree: {changed, behind, in_the_way: inTheWay, in_conflict: inConflict = []} = {},
}) {
  $('uncommitted').textContent = changed
    ? `${counted(changed, 'file')} with uncommitted changes. This page shows what is committed.`
    : '';
  $('notice').replaceChildren(
    ...(!behind
      ? []
      : !inTheWay.length
        ? [`Your files are behind ${branch}. `, ...withCode('`pyvcs merge` updates them.')]
        : [
            `Your files are behind ${branch}, because your uncommitted edits of `,
            `${inTheWay.join(', ')} conflict with it. They are untouched. `,
            ...withCode('Commit them with `pyvcs commit PATH`, then run `pyvcs merge`.'),
          ]),
  );
  if (inConflict.length)
    $('notice').append(
      ` Your uncommitted edits of ${inConflict.join(', ')} have conflicts. `,
      ...withCode('`pyvcs conflicts` shows them.'),
    );
}

// Without this banner, a folder that has stopped syncing would look up to date.
function showWatcher(problems = []) {
  const text = `The watcher has a problem: ${problems.join('; ')}.`;
  $('watcher').replaceChildren(...(problems.length ? withCode(text) : []));
}

// Load what the menu shows, and return whether a branch or tag has moved.
async function refresh() {
  const status = await ask('status').catch(error => {
      if (error.status === 401) showRefusedToken();
      throw error;
    }),
    old = session.status,
    refs = each => JSON.stringify({...each, worktree: null});
  const isOutdated =
    status.rev !== session.repository?.rev ||
    status.branch !== session.repository.branch ||
    status.merging?.command !== old?.merging?.command;
  if (!status.rev) session.repository = {files: [], live: [], in_conflict: [], editable: false};
  else if (isOutdated) session.repository = await ask('documents');
  session.status = status;
  $('name').textContent = status.repository || 'pyvcs';
  // Behind a proxy, only the browser knows the address.
  $('address').textContent = session.server.href;
  $('clone').hidden = status.owner;
  $('branch').textContent = status.branch;
  $('open').textContent = status.conflicts || '';
  showAccount(status);
  showWaiting(status);
  showWatcher(status.worktree?.watcher);
  showWorktree(status.merging ? {} : status); // a merge's changes are not edits of yours
  const listed = JSON.stringify([session.repository.files, conflictedPaths()]);
  if (listed !== $('files').listed) showFiles(); // else the focus stays in the list
  $('files').listed = listed;
  return refs(status) !== refs(old);
}

// -- the start ----------------------------------------------------------------------------------

async function start() {
  try {
    await refresh();
  } catch (error) {
    return hasDraft() ? undefined : fail(error);
  }
  if (!hasDraft()) await route(); // a new login must leave it as it is
}

// Remove what only a token may read. A draft stays, because it is saved nowhere else.
function clearPage() {
  visits++; // a view may still be loading
  session.repository &&= {...session.repository, files: [], deleted: []};
  $('files').listed = '';
  for (const id of ['files', 'side', 'waiting', 'open', 'people']) $(id).replaceChildren();
  $('side').hidden = true;
  if (hasDraft()) return;
  closeDocument();
  for (const id of ['main', 'state', 'branch']) $(id).replaceChildren();
  showTitle();
}

// A view opens without waiting for the menu. If the refs have moved meanwhile, it loads again,
// unless you may be typing in it.
async function catchUp() {
  const isMoved = await refresh().catch(() => false);
  if (isMoved && !isEditing() && !document.activeElement.matches('main :is(input, textarea)'))
    await route();
}

history.scrollRestoration = 'manual'; // a view is not there yet when the browser would scroll

addEventListener('hashchange', ({oldURL}) => {
  if (!mayLeave())
    history.pushState(scrollY, '', oldURL); // a browser tells us only after it has left
  else if (location.hash.startsWith('#token=')) {
    closeDocument(); // or the browser would ask about its draft again
    location.reload(); // somebody followed a link with a token
  } else if (session.status) {
    route();
    catchUp();
  }
});
addEventListener('scrollend', () => {
  if ($('main').children.length) history.replaceState(scrollY, '');
});
addEventListener('focus', () => {
  if (session.status) catchUp();
}); // you may come from a terminal
addEventListener('online', () => {
  if (!isEditing()) start();
}); // a document reconnects by itself
session.addEventListener('login', () => {
  showRefusedToken();
  askForToken();
});
session.addEventListener('account', () => {
  if (session.repository) session.repository.rev = ''; // what you may edit depends on the token
  if (!session.token) clearPage();
  start();
});
let pause; // while you type, each commit would ask for the status of the working tree
session.addEventListener('moved', () => {
  clearTimeout(pause);
  pause = setTimeout(() => refresh().catch(() => {}), 400);
});
$('skip').onclick = event => {
  event.preventDefault();
  $('main').focus();
};
$('filter').oninput = showFiles;
resumeSession().then(start);
