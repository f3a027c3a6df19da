// Keep what you have typed to resolve conflicts, until it is committed or you discard it.
// It outlasts its card, which is made anew whenever somebody commits.

import {button} from './common.js';
import {element} from './form.js';
import {typedForm} from './typed.js';

const entries = new Map();

const keyOf = (branch, {path, id}) => JSON.stringify([branch, path, id]);

// Return the form of a conflict. `send` takes the resolution, as for `typedForm`.
export function formFor(branch, conflict, send) {
  const key = keyOf(branch, conflict),
    version = conflict.fingerprint + conflict.state;
  let entry = entries.get(key);
  if (!entry || (!entry.isTyped && entry.version !== version)) {
    entry = {path: conflict.path, version, ...typedForm(conflict, take => entry.send(take))};
    entry.form.addEventListener('input', () => Object.assign(entry, {isTyped: true}));
    entries.set(key, entry);
  } else if (entry.version !== version) {
    // Otherwise, the form of a row would undo the cells that were chosen since it opened.
    for (const [n, cell] of typedForm(conflict).cells.entries())
      if (cell) entry.cells[n]?.follow(cell);
    entry.version = version;
  }
  entry.send = send; // It answers the conflict as its card shows it now.
  return entry.form;
}

// Forget what you have typed for a conflict, or only for the cell at a `pointer`.
export function forgetForm(branch, conflict, pointer) {
  const key = keyOf(branch, conflict),
    cell = conflict.cells?.find(each => each.pointer === pointer);
  if (cell) entries.get(key)?.cells[conflict.row_columns.indexOf(cell.column)]?.reset();
  else entries.delete(key);
}

const asText = ({text, row, rows = [row]}) => text ?? rows.map(row => row.join('\t')).join('\n');

// Return elements with your texts whose forms are not in `list`, so that you can copy them.
export const textsWithoutForm = list =>
  [...entries]
    .filter(([, {isTyped, form}]) => isTyped && !list.contains(form))
    .map(([key, {path, read}]) => {
      const discard = () => {
        entries.delete(key);
        section.remove();
      };
      const section = element(
        'section',
        {className: 'leftover'},
        element(
          'p',
          {},
          `You typed this for a conflict in ${path} that has changed or isn't listed here. ` +
            'It is not saved.',
        ),
        element('pre', {}, asText(read())),
        button('Discard', discard),
      );
      return section;
    });

addEventListener('beforeunload', event => {
  if ([...entries.values()].some(entry => entry.isTyped)) event.preventDefault();
});
