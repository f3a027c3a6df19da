// A JSON value as a form. Each row belongs to a place (places.js), and moves with it. So its
// buttons, its focus and a half-typed number stay with their record when a list shifts.

import {parseJson} from './live.js';
import {Columns, listName} from './moves.js';
import {onTyping, setText} from './text_field.js';

export function element(tag, properties = {}, ...children) {
  const {dataset, ...rest} = properties;
  const made = Object.assign(document.createElement(tag), rest);
  Object.assign(made.dataset, dataset);
  made.append(...children.filter(child => child !== null && child !== undefined));
  return made;
}

// Return the JSON number for a typed text, with all its digits; undefined if it is none.
// People also type "+1", "01", ".5" and "1.", which JSON doesn't allow.
function number(text) {
  const match = text.trim().match(/^(?:\+|(-))?(?=\.?\d)0*(\d*)(?:(\.\d+)|\.)?(e[+-]?\d+)?$/i);
  if (!match) return undefined;
  const [, sign = '', whole, fraction = '', exponent = ''] = match;
  return parseJson(`${sign}${whole || '0'}${fraction}${exponent}`);
}

// Show a number, unless typing in this field has set it. Then the text stays, such as "1." on the
// way to "1.5".
function setNumber(field, value) {
  const text = JSON.stringify(value);
  if (text === JSON.stringify(field.number)) return;
  field.number = value;
  field.beforeTyping = value;
  setText(field, text);
  setRefusal(field, '');
}

// Return the number that a field saves for a text. If the text is no number, that is the one from
// before the typing: on the way to "4,50", the field has saved 4.
function typedNumber(field, text) {
  const typed = number(text);
  field.number = typed ?? field.beforeTyping;
  const refusal = `Enter a number, such as 4.5. Until then, it stays ${JSON.stringify(field.number)}.`;
  setRefusal(field, typed === undefined ? refusal : '');
  return field.number;
}

// Say below a field why its text is not saved. An empty message removes the note.
function setRefusal(field, message) {
  field.setCustomValidity(message);
  field.refusal?.remove();
  if (!message) return;
  field.refusal = element('span', {className: 'refusal', role: 'alert'}, message);
  field.parentNode.append(field.refusal);
}

function kindOf(value) {
  if (JSON.isRawJSON(value)) return 'number';
  if (Array.isArray(value)) return 'list';
  return value === null ? 'null' : typeof value;
}

// What a null can become. You choose, because its first key can't tell "true" from "tea".
const FOR_NULL = {true: true, false: false, text: '', number: 0};

let fieldCount = 0;

export class Form {
  #rows = new WeakMap(); // by place
  #root;
  #columns;

  // `actions` has edit(op), hold(held), at(pointer), save(), history(place, row), newItem(place),
  // added(value, row) and remove(place, fieldset); `editable` may be false.
  constructor(actions, editable) {
    Object.assign(this, {actions, editable});
  }

  // Return the element that shows a place: the old one, brought up to date, if it is of that kind.
  update(old, place, notes) {
    const {value, pointer} = place,
      kind = kindOf(value);
    if (pointer === '') [this.#root, this.#columns] = [place, new Columns(place)];
    const shown = old?.dataset.kind === kind ? old : this[kind](place);
    const hasMoved = shown === old && shown.dataset.pointer !== pointer;
    Object.assign(shown.dataset, {kind, pointer});
    if (hasMoved && shown.matches(':focus')) this.actions.at(pointer);
    if (kind === 'object' || kind === 'list') this.members(shown, place, notes);
    else if (kind === 'boolean') shown.checked = value;
    else if (kind === 'string') setText(shown, value);
    else if (kind === 'number') setNumber(shown, value);
    return shown;
  }

  object() {
    return element('fieldset', {className: 'object'});
  }
  list(place) {
    return element('fieldset', {className: 'list'}, this.editable ? this.adder(place) : null);
  }
  null() {
    const shown = element('span', {className: 'null', role: 'group'}, element('code', {}, 'null'));
    const choice = ([name, value]) =>
      element('button', {
        type: 'button',
        textContent: name,
        title: `Set to ${name}`,
        onclick: () => this.replace(shown, value),
      });
    if (this.editable) shown.append('→', ...Object.entries(FOR_NULL).map(choice));
    return shown;
  }
  string() {
    return this.field('textarea', {rows: 1}, text => text);
  }
  number() {
    const field = this.field('input', {inputMode: 'decimal'}, text => typedNumber(field, text));
    field.addEventListener('focus', () => {
      field.beforeTyping = field.number;
    });
    return field;
  }
  boolean() {
    const box = element('input', {type: 'checkbox', disabled: !this.editable});
    box.onchange = () =>
      this.actions.edit({op: 'replace', path: box.dataset.pointer, value: box.checked});
    return box;
  }

  // Give the value in an element another kind, and go on in the element that then shows it.
  replace(shown, value) {
    const parent = shown.parentNode;
    this.actions.edit({op: 'replace', path: shown.dataset.pointer, value});
    focusOn(parent.querySelector('input, textarea, [data-kind] > button'));
  }

  field(tag, properties, read) {
    const field = element(tag, {...properties, disabled: !this.editable, spellcheck: false});
    onTyping(
      field,
      text => this.actions.edit({op: 'replace', path: field.dataset.pointer, value: read(text)}),
      this.actions.hold,
    );
    field.addEventListener('focus', () => this.actions.at(field.dataset.pointer));
    field.addEventListener('blur', () => {
      this.actions.at(null);
      this.actions.save();
    });
    return field;
  }

  members(parent, {members}, notes) {
    const isList = Array.isArray(members);
    const kept = [...members.entries()].map(([key, place]) => {
      if (!this.#rows.has(place)) this.#rows.set(place, this.row(place, isList));
      return this.fill(this.#rows.get(place), isList ? key + 1 : key, place, notes);
    });
    const isKept = new Set(kept);
    for (const row of parent.querySelectorAll(':scope > .member'))
      if (!isKept.has(row)) row.remove();
    kept.forEach((row, n) => {
      if (parent.children[n] !== row) parent.insertBefore(row, parent.children[n] ?? null);
    });
  }

  row(place, isList) {
    const row = element('div', {className: 'member'}),
      tools = element('span', {className: 'tools'});
    const tool = (sign, name, onclick, className = '') =>
      tools.append(
        element('button', {
          type: 'button',
          textContent: sign,
          title: name,
          ariaLabel: name,
          className,
          onclick,
        }),
      );
    if (this.editable)
      tool('∅', 'Set to null again', () => this.replace(row.querySelector('[data-kind]'), null));
    tool('◷', 'Who set this?', () => this.actions.history(place, row));
    if (isList && this.editable) {
      const moveBy = step => () =>
        this.move(place, place.list, place.list.members.indexOf(place) + step);
      tool('↑', 'Move up', moveBy(-1));
      tool('↓', 'Move down', moveBy(1));
      tool('→', 'Move to another list', () => this.offerLists(place, row), 'elsewhere');
      tool('✕', 'Remove', () => this.actions.remove(place, row.parentNode), 'remove');
    }
    row.append(element('label', {className: 'name'}), tools);
    return row;
  }

  // Move an item as one operation, so that what others type in it meanwhile goes with it.
  move(place, list, index) {
    if (list === place.list && !list.members[index]) return; // it is at that end already
    this.actions.edit({op: 'move', from: place.pointer, path: `${list.pointer}/${index}`});
  }

  // Show a button for each list that a card can move to, until you choose one or leave them.
  offerLists(place, row) {
    const opener = row.querySelector(':scope > .tools > .elsewhere'),
      menu = element('span', {className: 'lists', role: 'group', ariaLabel: 'Move to'}, 'Move to');
    const choice = list =>
      element('button', {
        type: 'button',
        textContent: listName(list, this.#root),
        onclick: () => {
          const isStillThere = this.#columns.othersFor(place).includes(list);
          if (isStillThere) this.move(place, list, list.members.length);
          opener.focus();
        },
      });
    menu.append(...this.#columns.othersFor(place).map(choice));
    menu.addEventListener('keydown', ({key}) => key === 'Escape' && opener.focus());
    menu.onmousedown = event => event.preventDefault(); // Safari would take the focus away
    menu.addEventListener('focusout', ({relatedTarget}) => {
      if (!menu.contains(relatedTarget))
        setTimeout(() => menu.matches(':focus-within') || menu.remove());
    });
    opener.parentNode.after(menu);
    menu.querySelector('button').focus();
  }

  fill(row, key, place, notes) {
    const {value, pointer} = place;
    const [name, ...rest] = row.children,
      tools = row.querySelector(':scope > .tools');
    const old = rest.find(child => child.dataset.kind);
    const shown = this.update(old, place, notes);
    const isDeep = value instanceof Object;
    if (old !== shown) {
      // else it stays where it is: a moved field would lose the caret
      old?.refusal?.remove();
      old?.remove();
      if (isDeep) tools.after(shown);
      else tools.before(shown);
    }
    Object.assign(row.dataset, {key, pointer});
    row.classList.toggle('deep', isDeep);
    row.wasNull ||= value === null; // other values may not allow it
    if (this.editable) tools.firstChild.hidden = !row.wasNull || value === null;
    const elsewhere = tools.querySelector('.elsewhere');
    if (elsewhere) elsewhere.hidden = !this.#columns.hasOtherFor(place);
    name.textContent = key;
    shown.id ||= `field-${++fieldCount}`;
    if (isDeep || value === null) shown.ariaLabel = name.textContent;
    else name.htmlFor = shown.id;
    notes(row, pointer);
    return row;
  }

  adder(place) {
    return element('button', {
      type: 'button',
      className: 'add',
      textContent: 'Add',
      onclick: () => {
        const value = this.actions.newItem(place);
        this.actions.save(); // the new item may have to wait
        this.actions.edit({op: 'add', path: `${place.pointer}/-`, value});
        const row = this.#rows.get(place.members.at(-1));
        focusOn(firstField(row));
        if (row?.contains(document.activeElement)) this.actions.added(value, row);
      },
    });
  }
}

function focusOn(field) {
  field?.focus();
  field?.select?.(); // so that typing replaces a generated id or a 0
}

// Return the field of a new item in which you start typing. Its id is filled in already.
function firstField(row) {
  const fields = ['textarea', 'input'].map(tag => `${tag}:not([data-pointer$="/id"])`);
  return [...fields, 'input, textarea'].map(each => row?.querySelector(each)).find(Boolean);
}
