// All open conflicts of a branch, and the card that shows one.

import {diff} from './changes.js';
import {address, anchor, ask, button, empty, link, pager, revisionMenu, session, shown, span, title, withCode} from './common.js';
import {content} from './files.js';
import {element} from './form.js';

const CONTEXT = 2;   // lines
const QUESTIONS = {
  contents: 'Two edits of the same lines', 'add/add': 'Both sides added this file', order: 'All items are kept. Which come first?',
  'modify/delete': 'One side edited this file, the other deleted it',
  'rename/rename': 'Both sides renamed this file', 'rename/delete': 'One side renamed this file, the other deleted it',
  location: 'This file was added to a folder that the other side renamed', mode: 'Two modes for this file',
  type: 'A file on one side, a link on the other', 'file/directory': 'A file on one side, a folder on the other',
  name: 'Two names that some systems treat as equal',
};

// Return the card of a conflict. `sides`, `base`, `both` and `suggestion` each have a `body` to show, and `take`, if you may choose them.
export function conflictCard({kind, pointer}, {sides, base, both, suggestion}, note) {
  const isOrder = kind === 'order';
  const choice = (name, {body, take}, label = 'Keep this', className = '') =>
    element('div', {className}, span('soft', name), body, take ? button(label, take) : null);
  const question = QUESTIONS[kind] ?? (pointer ? `${sides.length > 2 ? 'Several' : 'Two'} edits of ${pointer.slice(1)}` : 'Two versions of this file');
  return element('section', {className: 'conflict', ariaLabel: 'Conflict'}, element('p', {}, question), element('div', {className: 'sides'},
    ...sides.map((side, n) => choice(side.by ?? ['One version', 'The other version'][n] ?? 'Another version', side, isOrder ? 'Keep this order' : undefined)),
    isOrder ? null : choice('Before', base), both ? choice(sides.length > 2 ? 'All' : 'Both', both) : null,
    suggestion ? choice(`Suggestion: ${suggestion.why}`, suggestion, 'Accept', 'suggestion') : null), note);
}

// Show a value. Of a text, leave out the first and last lines that `all` versions share, but for a few.
export function valueBody(value, all = []) {
  const texts = all.filter(each => typeof each === 'string').map(text => text.split('\n'));
  if (typeof value !== 'string' || texts.length < 2) return element('pre', {className: value === undefined ? 'soft' : ''}, shown(value));
  const lines = value.split('\n'), most = Math.min(...texts.map(each => each.length)), isShared = n => texts.every(each => each.at(n) === lines.at(n));
  let start = 0, end = 0;
  while (start < most && isShared(start)) start++;
  while (end < most - start && isShared(-1 - end)) end++;
  [start, end] = [start, end].map(count => Math.max(0, count - CONTEXT));
  return element('pre', {}, [...start ? ['…'] : [], ...lines.slice(start, lines.length - end), ...end ? ['…'] : []].join('\n'));
}

export async function conflictsView(_, query) {
  const said = element('p', {role: 'status', tabIndex: -1, className: 'said'}), list = element('div');
  const load = async () => {
    const {conflicts, branch, editable, next} = await ask(address('conflicts', '', query));
    const cards = conflicts.flatMap((conflict, n) => [
      conflict.path === conflicts[n - 1]?.path ? null : element('h2', {}, anchor(conflict.path, link('tree', conflict.path, {rev: query.rev}), 'strong')),
      card(conflict, editable ? take => answer({branch, conflict: conflict.id, take}) : undefined)]);
    list.replaceChildren(element('div', {},
      !cards.length ? empty('There are no conflicts.') : editable ? element('p', {className: 'soft'}, `Each choice is a commit on ${branch}.`) : null,
      ...cards, pager('conflicts', '', query, next)));
  };
  const answer = async body => {
    list.inert = true;   // a second click would land on the next conflict
    try {
      const {rev} = await ask('conflicts', body);
      said.replaceChildren('Your choice is ', anchor('committed', link('commit', rev)), '.',
        ...session.status.worktree ? withCode(' `pyvcs undo` takes it back.') : []);
    } catch (error) { said.replaceChildren(`Not resolved: ${error.message}`); }
    session.dispatchEvent(new Event('moved'));
    await load().catch(error => list.replaceChildren(empty(error.message)));
    list.inert = false;
    said.focus({preventScroll: true});
  };
  await load();
  return [title('Conflicts', revisionMenu('conflicts', '', query.rev)), said, list];
}

function card(conflict, answer) {
  if (conflict.uncommitted) answer = undefined;
  const nothing = side => side.by && conflict.kind.endsWith('/delete') ? element('pre', {className: 'soft'}, '(deleted)') : valueBody();
  const body = side => side.lines?.length ? diff(side) : side.file ? content(side.file, conflict.path) : 'value' in side ? valueBody(side.value) : nothing(side);
  const choice = (side, take = side.take) => ({...side, body: body(side), take: answer && (() => answer(take))});
  const sides = conflict.sides.map(side => choice(side)), base = sides.pop();
  const [both, suggestion] = ['both', 'suggestion'].map(name => conflict[name] && choice(conflict[name], name));
  return conflictCard(conflict, {sides, base, both, suggestion},
    conflict.uncommitted ? element('div', {className: 'note'}, ...withCode('You have uncommitted changes in this file. Run `pyvcs commit` first: it also records what you have resolved.')) : null);
}
