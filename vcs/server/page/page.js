// The pages of `pyvcs serve`: the history, a commit, and a document that several people edit.

import {Form, element, setText} from './form.js';
import {LiveDocument, newId, request} from './live.js';

const $ = id => document.getElementById(id);
const server = new URL('.', import.meta.url);
const KEY = 'pyvcs:token', MAX_FIELDS = 5000, WHOLE_FILE = ['modify/delete', 'review', 'binary', 'unmerged'];
const ABOUT_FILE = {
  'rename/rename': 'Both sides renamed this file', 'rename/delete': 'One side renamed this file, the other deleted it',
  location: 'This file was added to a folder that the other side renamed', mode: 'Two modes for this file',
  type: 'A file on one side, a link on the other', 'file/directory': 'A file on one side, a folder on the other',
  name: 'Two names that some systems treat as equal',
};
const given = new URLSearchParams(location.hash.slice(1)).get('token');
if (given) { localStorage.setItem(KEY, given); history.replaceState(null, '', '#/'); }
let token = localStorage.getItem(KEY) ?? '', open, repository;
const documents = new Map();   // the open one, and those that were left before their edits were saved

const ask = async (url, body) => (await request({server, token}, url, body)).json();
const when = seconds => new Date(seconds * 1000).toLocaleString(undefined, {dateStyle: 'medium', timeStyle: 'short'});
const shown = value => value === undefined ? '(nothing)' : typeof value === 'string' ? value : JSON.stringify(value, null, 2);
const button = (textContent, onclick, more) => element('button', {type: 'button', textContent, onclick, ...more});
const fileLink = path => `#/file/${path.split('/').map(encodeURIComponent).join('/')}`;

// -- a document ---------------------------------------------------------------------------------

function openDocument(path, text) {
  const key = `${text} ${path}`, doc = documents.get(key) ?? new LiveDocument(path, {server, token, text});
  if (!documents.has(key)) doc.addEventListener('change', () => { if (doc === open) doc.show(); else leave(key); });
  documents.set(key, doc);
  open = doc;
  for (const other of documents.keys()) leave(other);
  return doc;
}

function leave(key) {
  const doc = documents.get(key);
  if (!doc || doc === open || doc.unsaved) return;
  documents.delete(key);
  doc.close();
}

function showDocument(path, asText) {
  const doc = openDocument(path, asText);
  const body = element('div'), top = element('div');
  const hint = element('p', {className: 'soft'});
  const mode = (name, text) => button(name, () => showDocument(path, text), {ariaPressed: String(text === asText)});
  const modes = element('span', {hidden: true}, mode('Form', false), ' ', mode('Text', true));
  const title = element('div', {className: 'title'}, element('h1', {textContent: path}), modes);
  const refused = element('section', {hidden: true}, element('p', {role: 'alert'}), element('pre'));
  $('main').replaceChildren(title, refused, hint, top, body);
  const actions = {
    edit: op => doc.edit(op), save: () => doc.save(), at: pointer => doc.at(pointer), hold: held => doc.hold(held),
    history: pointer => showHistory(doc, pointer),
    value: pointer => pointer.split('/').slice(1).reduce(
      (value, step) => value[step.replaceAll('~1', '/').replaceAll('~0', '~')], doc.value),
  };
  const form = new Form(actions, repository.editable);
  let field, isJson;
  doc.show = () => {
    showState(doc);
    if (doc.refused) {
      refused.hidden = false;
      refused.firstChild.textContent = `Not saved: ${doc.refused.message}. To keep your edits, copy them:`;
      refused.lastChild.textContent = doc.refused.ops.map(op => shown(op.value)).join('\n');
    }
    if (doc.value === undefined) { top.replaceChildren(); body.replaceChildren(); field = undefined; return; }
    modes.hidden = doc.text && !asText;
    const isInText = conflict => ['contents', 'add/add', ...WHOLE_FILE].includes(conflict.kind);
    const hasRow = ({pointer}) => pointer && body.querySelector(`.member[data-pointer="${CSS.escape(pointer)}"]`);
    if (doc.text) {
      conflicts(top, doc, isInText);
      hint.textContent = doc.conflicts.every(isInText) ? '' : 'Some values are in conflict: the form shows them.';
      field ??= textField(doc, body, () => isJson);
      if (!doc.held) { setText(field, doc.value); isJson = asText && parses(doc.value); }
      return;
    }
    if (JSON.stringify(doc.value).split(/[,[{]/).length > MAX_FIELDS) {
      body.textContent = 'This document is too large for a form. Edit its text.';
      return;
    }
    const places = new Map(doc.people.filter(person => person.at).map(person => [person.at, person.name]));
    const notes = (row, pointer) => {
      note(row, places.get(pointer));
      conflicts(row, doc, conflict => conflict.pointer === pointer);
    };
    const root = form.update(body.firstElementChild, doc.value, '', notes);
    if (root !== body.firstElementChild) body.replaceChildren(root);
    conflicts(top, doc, conflict => !hasRow(conflict));
  };
  doc.show();
}

const parses = text => { try { JSON.parse(text); return true; } catch { return false; } };

function textField(doc, body, isJson) {
  const field = element('textarea', {className: 'whole', ariaLabel: doc.path, spellcheck: false, disabled: !repository.editable});
  const edit = () => {
    const broken = isJson() && !parses(field.value);
    doc.hold(broken);
    if (broken) $('state').textContent = 'Not valid JSON yet: saved once it is';
    else doc.edit({op: 'replace', path: '', value: field.value});
  };
  field.addEventListener('compositionstart', () => { field.composing = true; doc.hold(true); });
  field.addEventListener('compositionend', () => { field.composing = false; edit(); });
  field.addEventListener('input', () => field.composing || edit());
  field.addEventListener('blur', () => doc.save());
  body.replaceChildren(field);
  return field;
}

function note(row, name) {
  let here = row.querySelector(':scope > .here');
  if (!name) here?.remove();
  else {
    if (!here) row.append(here = element('span', {className: 'here'}));
    here.textContent = `${name} is editing this`;
  }
}

// Show the conflicts that belong into an element, unless they stand there already.
function conflicts(parent, doc, belongs) {
  const found = doc.conflicts.filter(belongs), key = JSON.stringify(found);
  const old = [...parent.querySelectorAll(':scope > .conflict')];
  if ((parent.conflicts ?? '[]') === key) return;
  parent.conflicts = key;
  old.forEach(each => each.remove());
  for (const conflict of found) {
    const isOrder = conflict.kind === 'order';
    const side = (by, value, name) => element('div', {},
      element('span', {className: 'soft', textContent: by}), element('pre', {textContent: shown(value)}),
      repository.editable ? button(isOrder ? 'Keep this order' : 'Keep this',
        () => conflict.about_file ? take(doc, conflict, name) : doc.resolve(conflict.pointer, value)) : null);
    const sides = element('div', {className: 'sides'}, side(conflict.ours_by ?? 'One version', conflict.ours, 'ours'),
      side(conflict.theirs_by ?? 'The other version', conflict.theirs, 'theirs'),
      ...(conflict.others ?? []).map(({by, value}) => side(by ?? 'Another version', value)),
      isOrder ? null : side('Before', conflict.base, 'base'));
    const {suggestion} = conflict;
    if (suggestion) sides.append(element('div', {className: 'suggestion'},
      element('span', {className: 'soft', textContent: `Suggestion: ${suggestion.why}`}), element('pre', {textContent: shown(suggestion.value)}),
      repository.editable ? button('Accept', () => doc.resolve(conflict.pointer, suggestion.value)) : null));
    const text = ABOUT_FILE[conflict.kind] ?? (isOrder ? 'All items are kept. Which come first?'
      : conflict.pointer ? `${conflict.others ? 'Several' : 'Two'} edits of ${conflict.pointer.slice(1)}`
      : conflict.kind === 'modify/delete' ? 'One side edited this file, the other deleted it'
      : WHOLE_FILE.includes(conflict.kind) ? 'Two versions of this file' : 'Two edits of the same lines');
    parent.append(element('section', {className: 'conflict', ariaLabel: 'Conflict'}, element('p', {textContent: text}), sides));
  }
}

// Keep the path, mode or type that a file has on one side, and open the file where it is then.
async function take(doc, {id, about_file, ...sides}, side) {
  await doc.save();
  try {
    await doc.ask('documents', '', {id: newId(), time: Date.now(), rev: doc.rev, branch: doc.branch, ops: [], take: {conflict: id, side}});
    await list();
  } catch (error) { $('state').textContent = error.message; return; }
  if (repository.files.includes(sides[side])) location.hash = fileLink(sides[side]);
}

function showState(doc) {
  if (doc.status === 401) return login();
  const away = doc.unsaved ? 'Offline. Your edits are kept here and merged later' : 'Offline';
  $('state').textContent = doc.error || (doc.held ? $('state').textContent : !doc.online ? away : doc.unsaved ? 'Saving…' : 'Saved');
  const names = [...new Set(doc.people.map(person => person.name))];
  $('people').replaceChildren(...names.map(name => element('span', {className: 'person', textContent: name})));
}

async function showHistory(doc, pointer) {
  const close = button('Close', () => { $('side').hidden = true; });
  const list = element('ol');
  $('side').replaceChildren(close, element('h2', {textContent: pointer.slice(1)}), list);
  $('side').hidden = false;
  close.focus();
  let entries = [];
  try {
    entries = await doc.ask('history', `pointer=${encodeURIComponent(pointer)}`);
  } catch (error) { list.textContent = navigator.onLine ? error.message : 'You are offline.'; }
  for (const entry of entries) {
    list.append(element('li', {}, element('b', {textContent: entry.author || 'Merge'}), ' ',
      element('a', {className: 'soft', href: `#/commit/${entry.id}`, textContent: when(entry.time)}),
      element('pre', {textContent: shown(entry.value)}),
      repository.editable ? button('Set again', () => doc.set(pointer, entry.value)) : null));
  }
}

// -- the history --------------------------------------------------------------------------------

async function logPage() {
  const commits = await ask('commits'), lanes = [], rows = [];
  for (const commit of commits) {
    let lane = lanes.indexOf(commit.id);
    if (lane < 0) lane = lanes.includes(null) ? lanes.indexOf(null) : lanes.length;
    const before = [...lanes];
    lanes[lane] = null;
    const edges = commit.parents.map(parent => {
      let to = lanes.indexOf(parent);
      if (to < 0) to = lanes[lane] === null ? lane : lanes.includes(null) ? lanes.indexOf(null) : lanes.length;
      lanes[to] = parent;
      return to;
    });
    rows.push({commit, lane, edges, before});
  }
  const width = Math.max(1, ...rows.map(row => row.before.length));
  const list = element('ol', {className: 'graph'}, ...rows.map(row => element('li', {className: row.commit.kind}, drawing(row, width),
    element('a', {href: `#/commit/${row.commit.id}`, textContent: row.commit.message.split('\n')[0]}),
    ...row.commit.branches.map(name => element('span', {className: 'tag', textContent: name})),
    element('span', {className: 'soft', textContent: `${row.commit.author} ${when(row.commit.time)}`}))));
  return [element('div', {className: 'title'}, element('h1', {textContent: 'History'})), list];
}

// One row of the graph. Each author has a colour; an automatic merge is a ring.
function drawing({commit, lane, edges, before}, width) {
  const svg = (tag, attributes) => {
    const made = document.createElementNS('http://www.w3.org/2000/svg', tag);
    for (const [name, value] of Object.entries(attributes)) made.setAttribute(name, value);
    return made;
  };
  const size = Math.min(width, 12) * 16 + 4, x = at => at * 16 + 10, height = 42, middle = height / 2;
  const graph = svg('svg', {width: size, height, 'aria-hidden': 'true'});
  const edge = d => graph.append(svg('path', {class: 'edge', d}));
  before.forEach((id, at) => {
    if (id === commit.id) edge(`M${x(at)} 0V${middle}`);
    else if (id) edge(`M${x(at)} 0V${height}`);
  });
  for (const to of edges) edge(`M${x(lane)} ${middle}C${x(lane)} ${height} ${x(to)} ${middle} ${x(to)} ${height}`);
  const hue = [...commit.author].reduce((sum, letter) => (sum * 31 + letter.codePointAt(0)) % 360, 0);
  const colour = commit.author ? `hsl(${hue} 55% 50%)` : 'var(--soft)';
  const isRing = commit.kind !== 'authored';
  graph.append(svg('circle', {cx: x(lane), cy: middle, r: isRing ? 4 : 5.5, stroke: colour, fill: isRing ? 'var(--back)' : colour}));
  return graph;
}

async function commitPage(id) {
  const commit = await ask(`commits/${id}`);
  const [subject, ...text] = commit.message.trim().split('\n');
  return [
    element('div', {className: 'title'}, element('h1', {textContent: subject})),
    ...(text.length ? [element('pre', {textContent: text.join('\n').trim()})] : []),
    element('p', {className: 'soft', textContent: `${commit.author || 'Canonical merge'}, ${when(commit.time)}, ${id.slice(0, 12)}`}),
    ...commit.files.flatMap(file => [
      element('h2', {}, element('a', {href: fileLink(file.path), textContent: file.path}), ` ${file.change}`),
      ...(file.ops?.map(change) ?? [lines(file.lines)])])];
}

function change({op, path, from, value, before}) {
  const place = element('div', {className: 'soft', textContent: from ? `${from} → ${path}` : path || 'the document'});
  const old = before === undefined ? null : element('del', {textContent: shown(before)});
  const now = value === undefined ? null : element('ins', {textContent: shown(value)});
  return element('div', {className: 'change', title: op}, place, old, old && now ? ' ' : null, now);
}

function lines(texts) {
  const tags = {'+': 'ins', '-': 'del'};
  return element('pre', {className: 'lines'}, ...texts.map(line => element(tags[line[0]] ?? 'span', {textContent: line})));
}

// -- around it ----------------------------------------------------------------------------------

function login() {
  if ($('login').open) return;
  $('login').showModal();
  $('login').onclose = () => {
    token = $('token').value.trim();
    localStorage.setItem(KEY, token);
    for (const doc of documents.values()) doc.token = token;
    start();
  };
}

async function route() {
  open = undefined;
  for (const key of documents.keys()) leave(key);
  $('side').hidden = true;
  $('people').replaceChildren();
  $('state').textContent = '';
  const {hash} = location, [, kind, ...rest] = hash.split('/');
  for (const link of document.querySelectorAll('nav a')) {
    if (link.hash === (hash || '#/')) link.ariaCurrent = 'page'; else link.removeAttribute('aria-current');
  }
  try {
    if (kind === 'file') return showDocument(rest.map(decodeURIComponent).join('/'), false);
    const page = await (kind === 'commit' ? commitPage(rest[0]) : logPage());
    if (location.hash === hash) $('main').replaceChildren(...page);   // else another page is open by now
  } catch (error) { if (location.hash === hash) fail(error); }
}

function fail(error) {
  const textContent = navigator.onLine ? error.message : 'You are offline. This page loads when you are online again.';
  if (error.status === 401) login(); else $('main').replaceChildren(element('p', {role: 'alert', textContent}));
}

function showFiles() {
  const wanted = $('filter').value.toLowerCase();
  const found = repository.files.filter(path => path.toLowerCase().includes(wanted)).slice(0, 500);
  $('files').replaceChildren(...found.map(path => element('li', {}, element('a', {href: fileLink(path), textContent: path}))));
}

async function list() {
  repository = await ask('documents');
  $('branch').textContent = repository.branch;
  showFiles();
}

async function start() {
  try { await list(); } catch (error) { return fail(error); }
  await route();
}

// Another page opens at once: if it waited for the list, it could replace a field in which somebody types by then.
addEventListener('hashchange', () => {
  if (location.hash.startsWith('#token=')) location.reload();   // somebody followed a link with a token
  else if (repository) { route(); list().catch(() => {}); }
});
addEventListener('online', () => { if (!open) { if (repository) route(); else start(); } });   // a document reconnects by itself
addEventListener('beforeunload', event => { if ([...documents.values()].some(doc => doc.unsaved)) event.preventDefault(); });
$('filter').addEventListener('input', showFiles);
start();
