// A file in the tip of the current branch, which several people edit at the same time.

import {$, anchor, ask, breadcrumbs, button, empty, fileLink, link, session, shown, tabs, title, when} from './common.js';
import {conflictCard, valueBody} from './conflicts.js';
import {fileTabs} from './files.js';
import {Form, element, keepCaret, onTyping, setText} from './form.js';
import {LiveDocument, newId, valueAt} from './live.js';

const MAX_FIELDS = 5000, WHOLE_FILE = ['modify/delete', 'review', 'binary', 'unmerged'];
let open;
const documents = new Map();   // the open one, and those that were left before their edits were saved

function openDocument(path, text) {
  const key = `${text} ${path}`, doc = documents.get(key) ?? new LiveDocument(path, {server: session.server, token: session.token, text});
  if (!documents.has(key)) doc.addEventListener('change', change => { if (doc === open) doc.show(change); else leave(key); });
  documents.set(key, Object.assign(doc, {link: link('file', path, {text: Number(text)})}));
  open = doc;
  for (const other of documents.keys()) leave(other);
  return doc;
}

export function closeDocument() {
  const left = open;
  open = undefined;
  left?.hold(false);   // its unfinished text is gone with the field
  for (const key of documents.keys()) leave(key);
}

export const isEditing = () => Boolean(open);
export function useToken(token) { for (const doc of documents.values()) doc.token = token; }

const isAtRisk = doc => doc.unsaved || doc.refused;

function leave(key) {
  const lost = [...documents.values()].filter(doc => doc.refused && doc !== open);
  $('refused').replaceChildren(...lost.map(doc => anchor(`Your edits of ${doc.path} were not saved. `, doc.link)));
  const doc = documents.get(key);
  if (!doc || doc === open || isAtRisk(doc)) return;
  documents.delete(key);
  doc.close();
}

export function documentView(path, asText) {
  const doc = openDocument(path, asText);
  const body = element('div'), top = element('div');
  const hint = element('p', {className: 'soft'});
  const modes = tabs(asText ? 'Text' : 'Form', ['Form', fileLink(path)], ['Text', link('file', path, {text: 1})]);
  const head = title(breadcrumbs(path), Object.assign(modes, {hidden: true}), fileTabs('Edit', path, '', true));
  const refused = element('section', {hidden: true}, element('p', {role: 'alert'}), element('pre'));
  const actions = {
    edit: op => doc.edit(op), save: () => doc.save(), at: pointer => doc.at(pointer), hold: held => doc.hold(held),
    history: pointer => showHistory(doc, pointer), value: pointer => valueAt(doc.value, pointer),
  };
  const form = new Form(actions, session.repository.editable);
  let field, isJson;
  const show = () => {
    showState(doc);
    if (doc.refused) {
      refused.hidden = false;
      refused.firstChild.textContent = `Not saved: ${doc.refused.message}. To keep your edits, copy them:`;
      refused.lastChild.textContent = shown(doc.refused.value ?? doc.refused.ops.map(op => shown(op.value)).join('\n'));
      doc.refused = undefined;
    }
    if (doc.value === undefined) { top.replaceChildren(); body.replaceChildren(doc.error && empty(doc.error)); return; }
    modes.hidden = doc.text && !asText;
    const isInText = conflict => ['contents', 'add/add', ...WHOLE_FILE].includes(conflict.kind);
    const hasRow = ({pointer}) => pointer && body.querySelector(`.member[data-pointer="${CSS.escape(pointer)}"]`);
    if (doc.text) {
      conflicts(top, doc, isInText);
      hint.textContent = doc.conflicts.every(isInText) ? '' : 'Some values are in conflict: the form shows them.';
      if (field?.parentNode !== body) field = textField(doc, body, () => isJson);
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
  doc.show = change => keepCaret(body, change, show);
  doc.show();
  const warning = session.status.worktree && element('p', {className: 'soft'}, `What you type is committed to ${session.status.branch}, and written to your files.`);
  return [head, warning, refused, hint, top, body];
}

const parses = text => { try { JSON.parse(text); return true; } catch { return false; } };

function textField(doc, body, isJson) {
  const field = element('textarea', {className: 'whole', dataset: {pointer: ''}, ariaLabel: doc.path, spellcheck: false, disabled: !session.repository.editable});
  onTyping(field, text => {
    const isBroken = isJson() && !parses(text);
    if (isBroken) $('state').textContent = 'Not valid JSON yet: saved once it is';
    else doc.set('', text);
    return !isBroken;
  }, held => doc.hold(held));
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
    const {ours, theirs, others = [], base, suggestion} = conflict, all = [ours, theirs, base, suggestion?.value, ...others.map(side => side.value)];
    const choice = (value, by, name) => ({by, body: valueBody(value, all), take: session.repository.editable
      && (() => conflict.about_file ? take(doc, conflict, name) : doc.resolve(conflict.pointer, value))});
    parent.append(conflictCard(conflict, {
      sides: [choice(ours, conflict.ours_by, 'ours'), choice(theirs, conflict.theirs_by, 'theirs'), ...others.map(({value, by}) => choice(value, by))],
      base: choice(base, undefined, 'base'), suggestion: suggestion && {...suggestion, ...choice(suggestion.value)},
    }));
  }
}

// Keep the path, mode or type that a file has on one side, and open the file where it is then.
async function take(doc, {id, about_file, ...sides}, side) {
  await doc.save();
  try {
    await doc.ask('documents', '', {id: newId(), time: Date.now(), rev: doc.rev, branch: doc.branch, ops: [], take: {conflict: id, side}});
    session.repository = await ask('documents');
    session.dispatchEvent(new Event('moved'));
  } catch (error) { $('state').textContent = error.message; return; }
  if (session.repository.files.includes(sides[side])) location.hash = fileLink(sides[side]);
}

function showState(doc) {
  const news = `${doc.conflicts.length} ${session.status.worktree && doc.rev}`;   // what the menu shows
  if (doc.rev && (doc.news ?? news) !== news) session.dispatchEvent(new Event('moved'));
  if (doc.rev) doc.news = news;
  if (doc.status === 401) return session.dispatchEvent(new Event('login'));
  // The next `pyvcs ui` has another port, and its page can't read what this one has stored.
  const away = session.status.owner ? `pyvcs ui has stopped${doc.unsaved ? '. Your last edits are not saved: copy them' : ''}`
    : doc.unsaved ? 'Offline. Your edits are kept here and merged later' : 'Offline';
  $('state').textContent = doc.error || (doc.held ? $('state').textContent : !doc.online ? (doc.rev ? away : '') : doc.unsaved ? 'Saving…' : 'Saved');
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
      session.repository.editable ? button('Set again', () => doc.set(pointer, entry.value)) : null));
  }
}

addEventListener('beforeunload', event => { if (open?.held || [...documents.values()].some(isAtRisk)) event.preventDefault(); });
