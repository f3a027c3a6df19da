// The panel beside a view that lists the commits that set one value.

import {
  $,
  address,
  anchor,
  ask,
  button,
  isString,
  link,
  shown,
  span,
  subject,
  when,
} from './common.js';
import {element} from './form.js';

// Show the history of the value at `pointer` in a file, up to the revision `rev`. If you pass
// `setAgain`, each entry has a button that calls it with the value, and its `parts` if the order of
// its keys needs them. A value that `isNew` has no history.
export async function showValueHistory(path, pointer, {rev, isNew, setAgain}) {
  const opener = document.activeElement;
  const close = button('Close', () => {
    $('side').hidden = true;
    opener.focus();
  });
  const list = element('ol', {}, 'Loading…');
  const heading = element('h2', {}, span('soft', 'History of '), pointer);
  $('side').replaceChildren(element('div', {className: 'title'}, heading, close), list);
  $('side').hidden = false;
  close.focus();
  if (isNew) return list.replaceChildren('This value has not been saved yet.');
  try {
    const commits = await ask(address('history', path, {pointer, rev}));
    list.replaceChildren(...commits.map(commit => entry(commit, setAgain)));
  } catch (error) {
    list.textContent = navigator.onLine ? error.message : 'You are offline.';
  }
}

function changedCell({column, before, after}) {
  return element(
    'div',
    {className: 'cell'},
    span('soft', `${column}: `),
    before === null ? null : element('del', {}, before || '(empty)'),
    before === null || after === null ? null : ' → ',
    after === null ? null : element('ins', {}, after || '(empty)'),
  );
}

function entry({value, cells, parts, ...commit}, setAgain) {
  return element(
    'li',
    {},
    cells?.length
      ? element('div', {}, ...cells.map(changedCell))
      : element('pre', {}, isString(value) ? `"${value}"` : shown(value)),
    anchor(subject(commit), link('commit', commit.rev)),
    span('soft', [commit.author, when(commit.time)].filter(Boolean).join(' · ')),
    setAgain && value !== undefined ? button('Set again', () => setAgain(value, parts)) : null,
  );
}
