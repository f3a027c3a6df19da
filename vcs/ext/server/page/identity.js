// The controls that declare the key of a table or list, as `pyvcs resolve --identity` does.

import {button, span} from './common.js';
import {element} from './form.js';

// Return the `control` that goes beside "Keep both changes", and a function that says what this
// button should `take`.
export function identityOption(conflict) {
  const {words, menu, take} = keyMenu(conflict);
  const checkbox = element('input', {type: 'checkbox'});
  const note = span(
    'soft',
    'This also saves a rule in .pyvcs.toml, for everyone who merges this file.',
  );
  return {
    control: span('identity', element('label', {}, checkbox, words), menu, note),
    take: () => (checkbox.checked ? take() : 'suggestion'),
  };
}

// Return a button that declares the key of a table.
export function identityButton(conflict, resolve) {
  const {words, menu, take} = keyMenu(conflict);
  return span(
    'identity whole-file',
    words,
    menu,
    button('Merge again', () => resolve(take()), {className: 'primary'}),
    span('soft', 'This keeps all changes that fit together, and saves a rule in .pyvcs.toml.'),
  );
}

// The menu starts with the key that the server proposes. That is a guess, so you can pick another.
function keyMenu(conflict) {
  const {identity, pointer} = conflict;
  const others = fieldsOf(conflict).filter(name => identity.length > 1 || name !== identity[0]);
  const keys = [identity, ...others.map(name => [name])];
  const options = keys.map(key => element('option', {}, key.join(' and ')));
  const menu = element('select', {ariaLabel: 'Key'}, ...options);
  return {
    words: `Always match ${pointer === null ? 'rows' : 'records'} by`,
    menu,
    take: () => ({identity: keys[menu.selectedIndex]}),
  };
}

// Return the columns of the table in conflict, or the fields of the record.
function fieldsOf({pointer, sides, base}) {
  if (pointer !== null) return Object.keys(base.value);
  const columns = sides.find(side => side.table)?.table.columns ?? [];
  return columns.filter(({before, after}) => before === after).map(({after}) => after);
}
