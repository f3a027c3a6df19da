// The form in which you resolve a conflict with a value, lines or a row of your own.

import {span} from './common.js';
import {element} from './form.js';

// Return the form for a conflict. `send` takes the text of a resolution, and may reject it.
export function typedForm(conflict, send) {
  const {name, fields, read} = editorFor(conflict);
  const refusal = element('p', {className: 'refusal', role: 'alert'});
  const form = element(
    'form',
    {},
    element('div', {className: 'fields'}, ...fields),
    refusal,
    element('button', {className: 'primary'}, 'Resolve with this'),
  );
  const first = form.elements[0];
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
  return element('details', {className: 'typed', ontoggle}, summary, form);
}

// An editor has a `name`, `fields` that start with a side, and a function to `read` them.
function editorFor({pointer, sides, base, columns}) {
  if (pointer !== null)
    return valueEditor(sides.filter(side => 'value' in side).map(side => side.value));
  const {text, rows} = sides.find(side => side.text) ?? sides[0];
  if (rows?.[0]?.length && sides.every(side => side.rows.length <= 1))
    return rowEditor(columns, rows[0], text, newValues(rows[0], sides, base));
  const {label, read} = field('The lines as they should be', text, 'textarea');
  return {name: 'Edit the lines', fields: [label], read};
}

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
    read: () => (isText ? JSON.stringify(read()) : read()),
  };
}

// Return for each cell of a row the different values to which the sides have changed it.
function newValues(cells, sides, base) {
  const rows = sides.flatMap(side => side.rows);
  const old = base?.rows?.length === 1 ? base.rows[0] : [];
  return cells.map((_, n) => [...new Set(rows.map(row => row[n]))].filter(cell => cell !== old[n]));
}

// The fields start with the edits of all sides. Those that are disputed have a mark. If none is,
// all edits have one, because they may not fit together.
function rowEditor(columns, cells, text, changes) {
  const hasDispute = changes.some(values => values.length > 1);
  const isMarked = n => changes[n].length > (hasDispute ? 1 : 0);
  const name = n => (isMarked(n) ? element('mark', {}, columns[n]) : columns[n]);
  const fields = cells.map((cell, n) => field(name(n), changes[n][0] ?? cell));
  const typedCells = () => fields.map(({read}) => read());
  return {
    name: 'Edit the row',
    fields: fields.map(({label}) => label),
    read: () => replaceCells(text, cells, typedCells()),
  };
}

// Replace the cells in the text of a row. It keeps its delimiter, and each cell keeps its quotes.
function replaceCells(text, oldCells, newCells) {
  const quoted = cell => `"${cell.replaceAll('"', '""')}"`;
  let position = 0;
  let delimiter = ',';
  const written = oldCells.map((old, n) => {
    const hadQuotes = text[position] === '"';
    position += (hadQuotes ? quoted(old) : old).length;
    if (n < oldCells.length - 1) delimiter = text[position++];
    const cell = newCells[n];
    const needsQuotes = cell !== old && [delimiter, '"', '\n'].some(each => cell.includes(each));
    return hadQuotes || needsQuotes ? quoted(cell) : cell;
  });
  return written.join(delimiter);
}

function field(name, value, tag = /[\r\n]/.test(value) ? 'textarea' : 'input') {
  const input = element(tag, {value, spellcheck: false});
  const newline = value.includes('\r\n') ? '\r\n' : '\n'; // a field has only \n
  return {
    label: element('label', {}, span('soft', name), input),
    read: () => input.value.replaceAll('\n', newline),
  };
}
