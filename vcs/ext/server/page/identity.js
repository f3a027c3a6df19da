// The controls that declare the key of a table or list, as `pyvcs resolve --identity` does.
// They offer only the key that the server has tried.

import {button, span} from './common.js';
import {element} from './form.js';

// Return the `control` that goes beside "Keep both changes", and a function that says what this
// button should `take`.
export function identityOption({identity}) {
  const checkbox = element('input', {type: 'checkbox'});
  const label = element('label', {}, checkbox, `Always match records by ${identity.join(' and ')}`);
  const note = span(
    'soft',
    'This also saves a rule in .pyvcs.toml, for everyone who merges this file.',
  );
  return {
    control: span('identity', label, note),
    take: () => (checkbox.checked ? {identity} : 'suggestion'),
  };
}

// Return a button that declares the key of a table.
export function identityButton({identity}, resolve) {
  return span(
    'identity whole-file',
    `Always match rows by ${identity.join(' and ')}`,
    button('Merge again', () => resolve({identity}), {className: 'primary'}),
    span('soft', 'This keeps all changes that fit together, and saves a rule in .pyvcs.toml.'),
  );
}
