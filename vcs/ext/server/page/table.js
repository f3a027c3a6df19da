// The rows of a CSV or TSV file as a table. Cells are always text, never markup.

import {button, counted, span} from './common.js';
import {element} from './form.js';

const NUMBER = /^[-+]?\d[\d.,]*%?$/;
const MAX_UNBROKEN = 10; // characters of a cell that stays on one line, such as K-12 or a date
const MAX_STAYING = 2 / 3; // of the width of a table's box
const SIGNS = {added: '+', removed: '−', changed: '~'};

// Return a table. A column is {heading, kind, folds, stays}, and a row is {label, cells, kind}.
// Headings, labels and cells are texts or nodes. The optional `kind` becomes a class, such as
// 'added' or 'removed'. A column that `folds` is hidden at first if the table is too wide.
// One that `stays` remains on the screen when you scroll sideways, as do the labels.
export function table(columns, rows) {
  const classes = columns.map(({kind, folds}, n) =>
    [kind, folds && 'folds', ...classesOfTexts(rows, n)].filter(Boolean).join(' '),
  );
  const head = ({heading}, n) => element('th', {scope: 'col', className: classes[n]}, heading);
  const row = ({label = '', cells, kind = ''}) =>
    element(
      'tr',
      {className: kind},
      element('th', {scope: 'row'}, span('row-label', label)),
      ...classes.map((className, n) => element('td', {className}, cells[n])),
    );
  const box = element(
    'div',
    {className: 'table', tabIndex: 0},
    element(
      'table',
      {},
      element('thead', {}, element('tr', {}, element('td'), ...columns.map(head))),
      element('tbody', {}, ...rows.map(row)),
    ),
  );
  const foldable = columns.filter(column => column.folds).length;
  if (foldable) foldIfTooWide(box, foldable);
  keepOnScreen(box, [0, ...columns.flatMap(({stays}, n) => (stays ? [n + 1] : []))]);
  return box;
}

// Let some columns stick side by side at the left edge, as long as they leave room for the others.
function keepOnScreen(box, indices) {
  const {rows} = box.querySelector('table');
  const observer = new ResizeObserver(() => {
    const widths = indices.map(n => rows[0].cells[n].getBoundingClientRect().width);
    const room = box.clientWidth * MAX_STAYING;
    let left = 0;
    for (const [position, n] of indices.entries()) {
      const fits = left + widths[position] <= room;
      for (const {cells} of rows) cells[n].style.left = fits ? `${left}px` : 'auto';
      if (fits) left += widths[position];
    }
  });
  for (const n of indices) for (const {cells} of rows) cells[n].classList.add('stays');
  for (const each of [box, ...indices.map(n => rows[0].cells[n])]) observer.observe(each);
}

// Hide `count` columns as soon as the table overflows its box, and add a button that shows them.
function foldIfTooWide(box, count) {
  const toggle = () => {
    const isFolded = box.classList.toggle('folded');
    toggler.textContent = isFolded ? `Show ${counted(count, 'more column')}` : 'Show fewer columns';
    toggler.ariaExpanded = String(!isFolded);
  };
  const toggler = button('', toggle, {className: 'fold'});
  const observer = new ResizeObserver(() => {
    if (box.scrollWidth <= box.clientWidth) return;
    observer.disconnect();
    box.prepend(toggler);
    toggle();
  });
  observer.observe(box);
}

// Return a file as the server sends it. Rows are labelled with their line numbers.
export function numberedTable({above, columns, key, rows}) {
  const box = table(
    columns.map((heading, n) => ({heading, stays: namesRows(columns, key, n)})),
    rows.map(({line, cells}) => ({label: line, cells})),
  );
  if (above?.trim()) box.querySelector('table').createCaption().append(above.trim());
  return box;
}

// Return whether the nth column is part of the key. Without a key, the first column stands in.
export const namesRows = (columns, key, n) => (key.length ? key.includes(columns[n]) : n === 0);

// Return the changes of a table, given a TableChanges of openapi.json.
export function tableChanges({columns, rows, bulk, moved, cut, line_ends: lineEnds}) {
  const edited = rows.filter(row => row.before && row.after);
  // Such a column would push the real edits off the screen.
  const isSummedUp = name => bulk.some(change => change.column === name && !change.has_others);
  const isChanged = columns.map(
    ({before, after}, n) =>
      before !== after ||
      (!isSummedUp(after) && edited.some(row => row.before[n] !== row.after[n])),
  );
  // If rows were only added or removed, no column matters more than another.
  const mayFold = isChanged.includes(true);
  const shownColumns = columns.map((column, n) => ({
    heading: columnHeading(column),
    kind: kindOf(column),
    folds: mayFold && !isChanged[n] && !column.key,
    stays: column.key,
  }));
  const note = (...parts) => element('p', {className: 'soft rest'}, ...parts);
  const shownRows = rows.map(row => changedRow(columns, row));
  return element(
    'div',
    {className: 'table-changes'},
    ...bulk.map(change => note(...bulkText(change))),
    rows.length || mayFold ? table(shownColumns, shownRows) : null,
    lineEnds ? note(...lineEndsText(lineEnds)) : null,
    ...moved.map(what => note(`The order of the ${what} has changed.`)),
    cut ? note('There are more changes than fit here.') : null,
  );
}

// Return the parts of a sentence about many like changes of a column.
function bulkText({column, changed, of, key, before, after}) {
  const rows = `${changed.toLocaleString()} of ${counted(of, 'row')}`;
  const start = `The column ${column} has changed in ${rows}, such as ${key.join(', ')}: `;
  return [start, editedText(before, after)];
}

function lineEndsText({changed, column, key, before, after}) {
  const start = `A line end has changed inside ${counted(changed, 'cell')}`;
  return [`${start}, such as ${column} of ${key.join(', ')}: `, editedText(before, after)];
}

// Say what has happened to a row or a column. The version that lacks it has null.
function kindOf({before, after}) {
  if (before === null) return 'added';
  return after === null ? 'removed' : 'changed';
}

function columnHeading({before, after}) {
  const kind = kindOf({before, after});
  return kind === 'changed' ? editedText(before, after) : `${SIGNS[kind]} ${before ?? after}`;
}

function changedRow(columns, {before, after}) {
  const kind = kindOf({before, after});
  const cell = (column, n) =>
    kindOf(column) === 'changed' ? editedText(before[n], after[n]) : before[n] || after[n];
  return {
    kind,
    label: SIGNS[kind],
    cells: kind === 'changed' ? columns.map(cell) : (before ?? after),
  };
}

function editedText(before, after) {
  if (before === after) return after;
  return span('edited', element('del', {}, before), ' → ', element('ins', {}, after));
}

// Return the indices of the cells that differ from those of another row.
export const differingCells = (cells, other) =>
  [...cells.keys()].filter(n => cells[n] !== other[n]);

// Return the classes that align and wrap the cells of a column.
function classesOfTexts(rows, column) {
  const texts = rows.map(({cells}) => cells[column]?.textContent ?? cells[column]).filter(Boolean);
  return [
    texts.every(text => NUMBER.test(text)) && 'numeric',
    texts.every(text => text.length <= MAX_UNBROKEN) && 'unbroken',
  ];
}
