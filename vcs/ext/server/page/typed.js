// The form in which you resolve a conflict with a value, lines or a row of your own.

import {span} from './common.js';
import {element} from './form.js';
import {setText, textOf} from './text_field.js';

// Return the `form` for a conflict, and a function to `read` its resolution.
// `send` takes that resolution, and may reject it.
// The `cells` of a row can `follow` those of a newer version of the conflict.
export function typedForm(conflict, send) {
  const {name, fields, cells = [], read} = editorFor(conflict);
  const refusal = element('p', {className: 'refusal', role: 'alert'});
  const form = element(
    'form',
    {},
    element('div', {className: 'fields'}, ...fields),
    refusal,
    element('button', {className: 'primary'}, 'Resolve with this'),
  );
  const first = form.querySelector('input, textarea');
  form.oninput = () => {
    refusal.textContent = '';
    first.ariaInvalid = null;
  };
  form.onsubmit = event => {
    event.preventDefault();
    send(read()).catch(error => {
      refusal.textContent = `Not resolved: ${error.message}`;
      first.ariaInvalid = 'true';
      first.focus();
    });
  };
  const summary = element('summary', {className: 'button'}, name);
  const ontoggle = () => form.querySelector('label:has(mark) > :last-child')?.focus();
  return {form: element('details', {className: 'typed', ontoggle}, summary, form), cells, read};
}

// Return the label of the button that opens the form of a conflict.
export const formName = conflict => editorFor(conflict).name;

// An editor has a `name`, `fields` that start with a side, and a function to `read` them.
function editorFor({pointer, sides, base, current, cause, columns, row_columns: order}) {
  if (pointer !== null) {
    const versions = [current ?? {}, ...sides].filter(side => 'value' in side);
    return valueEditor(versions.map(side => side.value));
  }
  if (order && cause === 'same-id') return newRowsEditor(columns, order, sides);
  const first = sides.find(side => side.text) ?? sides[0];
  if (order && isOneRow(first)) return rowEditor(columns, order, sides.filter(isOneRow), base);
  const {label, read} = field('The lines as they should be', first.text, 'textarea');
  // If the lines have no end, only the server knows which one new lines should get.
  const exact = first.text.includes('\n');
  return {name: 'Edit the lines', fields: [label], read: () => ({text: read(), exact})};
}

const isOneRow = side => side?.rows?.length === 1 && side.rows[0].length > 0;

// If all sides are strings, you type plain text. Otherwise you type JSON, which only the server
// parses, so that a long number keeps its digits.
function valueEditor(values) {
  const isText = values.every(value => typeof value === 'string');
  const {label, read} = isText
    ? field('New text, without quotes around it', values[0])
    : field('New value', JSON.stringify(values[0], null, 2));
  return {
    name: 'Type another value',
    fields: [label],
    read: () => ({text: isText ? JSON.stringify(read()) : read()}),
  };
}

// The fields start with the edits of all sides. Those that are disputed have a mark. If none is,
// all edits have one, because they may not fit together.
// The server writes the row. `order` has the columns that it expects, and null for one that is gone.
function rowEditor(columns, order, sides, base) {
  const old = isOneRow(base) ? base.rows[0] : [];
  const versions = columns.map((_, n) => sides.map(side => side.rows[0][n]));
  const changes = versions.map((cells, n) => cells.filter(cell => cell !== old[n]));
  const counts = changes.map(cells => new Set(cells).size);
  const hasDispute = counts.some(count => count > 1);
  const isMarked = n => counts[n] > (hasDispute ? 1 : 0);
  const name = n => (isMarked(n) ? element('mark', {}, columns[n]) : columns[n]);
  const fields = versions.map((cells, n) => field(name(n), changes[n][0] ?? cells[0]));
  return {
    name: 'Edit the row',
    cells: order.map(n => fields[n]),
    fields: fields.filter((_, n) => order.includes(n)).map(({label}) => label),
    read: () => ({row: order.map(n => (n === null ? null : fields[n].read()))}),
  };
}

// Rows that only share their id may be different records, so the form keeps all of them.
function newRowsEditor(columns, order, sides) {
  const editors = sides.map(side => rowEditor(columns, order, [side], side));
  const group = ({fields}, n) =>
    element(
      'fieldset',
      {className: 'fields'},
      element('legend', {}, sides[n].authors[0]?.name ?? `Row ${n + 1}`),
      ...fields,
    );
  return {
    name: 'Keep each row, and change an id',
    cells: editors.flatMap(({cells}) => cells),
    fields: editors.map(group),
    read: () => ({rows: editors.map(({read}) => read().row)}),
  };
}

function field(name, value, tag = /[\r\n]/.test(value) ? 'textarea' : 'input') {
  const input = element(tag, {spellcheck: false});
  setText(input, value);
  const [read, reset] = [() => textOf(input), () => setText(input, value)];
  const follow = newer => {
    if (read() !== value) return; // You have typed here.
    value = newer.read();
    reset();
  };
  return {label: element('label', {}, span('soft', name), input), read, reset, follow};
}
