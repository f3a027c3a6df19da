// The rows of a CSV or TSV file as a table. Cells are always text, never markup.

import {element} from './form.js';

const NUMBER = /^[-+]?\d[\d.,]*%?$/;
const SIGNS = {added: '+ ', removed: '− ', gap: '⋯'};

// Return a table with the given names of columns. A row is {label, cells, kind, changed}.
// `label` is a text or an element before its cells. The optional `kind` becomes its class, such as
// 'added' or 'removed', and `changed` has the indices of the cells that stand out.
export function table(columns, rows) {
  const alignments = columns.map((_, n) => (hasOnlyNumbers(rows, n) ? 'numeric' : ''));
  const heading = (name, n) => element('th', {scope: 'col', className: alignments[n]}, name);
  const row = ({label = '', cells, kind = '', changed = []}) =>
    element(
      'tr',
      {className: kind},
      element('th', {scope: 'row'}, label),
      ...alignments.map((className, n) =>
        element('td', {className}, changed.includes(n) ? element('mark', {}, cells[n]) : cells[n]),
      ),
    );
  return element(
    'div',
    {className: 'table', tabIndex: 0},
    element(
      'table',
      {},
      element('thead', {}, element('tr', {}, element('td'), ...columns.map(heading))),
      element('tbody', {}, ...rows.map(row)),
    ),
  );
}

// Return a file or its diff, as the server sends it. Rows are labelled with their line numbers.
export function numberedTable({columns, rows}) {
  const labelled = row => ({...row, label: `${SIGNS[row.kind] ?? ''}${row.line ?? ''}`});
  return table(columns, rows.map(labelled));
}

// Return the indices of the cells that differ from those of another row.
export const differingCells = (cells, other) =>
  [...cells.keys()].filter(n => cells[n] !== other[n]);

const hasOnlyNumbers = (rows, column) =>
  rows.every(({cells}) => !cells[column] || NUMBER.test(cells[column]));
