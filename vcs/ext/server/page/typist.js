// What you are typing in a live document right now.
//
// If you type "done" into a field while somebody else types "blocked", their letters must not replace
// yours in mid-word, or you would go on in their word. So such news waits until you leave the field,
// or pause. Your edits stay on your own line of commits meanwhile, and a conflict gets whole values.
//
// If you both begin between blanks, the server puts a separator behind your text, which your own
// line break replaces. It can do so only while you haven't seen it, so that news waits, too.
//
// A new item without an id is known only by its content, so the blank ones of two people would become
// one. It isn't sent until you leave it, or pause in your typing.

import {applied, followed, splice, units, valueAt} from './live.js';
import {selectionOf} from './text_field.js';

const PAUSE = 3000;
const MAX_UNSEEN = 100; // operations that wait because of a separator

export class Typist {
  #doc;
  #field;
  #newItem; // its row
  #pause;

  constructor(doc, parent) {
    this.#doc = doc;
    for (const type of ['input', 'compositionend'])
      parent.addEventListener(type, ({target}) => this.#type(target), {capture: true});
    parent.addEventListener('focusout', ({relatedTarget}) => this.#stop(relatedTarget));
  }

  // Call this with the row of a new item without an id.
  begin(row) {
    clearTimeout(this.#pause);
    this.#newItem = row;
  }

  get isInNewItem() {
    return Boolean(this.#newItem?.isConnected);
  }

  // Return an edit of the field as a splice that ends at the caret. Without the caret, a space or a
  // line break could seem to be typed behind the next one, and so behind what others type there.
  atCaret(op) {
    const old = valueAt(this.#doc.value, op.path),
      isTyped = op.op === 'replace' && op.path === this.#field?.dataset.pointer;
    if (!isTyped || typeof old !== 'string' || typeof op.value !== 'string' || old === op.value)
      return op;
    return splice(op.path, old, op.value, selectionOf(this.#field).end);
  }

  // Return whether news would remove the key before the caret, change a number there, fill your
  // empty line, or bring a conflict about the field.
  isDisturbedBy(news) {
    if (!this.#field?.isConnected || news.error) return false;
    const doc = this.#doc,
      {pointer} = this.#field.dataset,
      text = valueAt(doc.value, pointer);
    const isNew = conflict => doc.conflicts.every(old => old.fingerprint !== conflict.fingerprint);
    const isHere = conflict => (doc.text ? !conflict.about_file : conflict.pointer === pointer);
    if (news.conflicts.some(conflict => isNew(conflict) && isHere(conflict))) return true;
    if (news.from !== doc.rev) return false;
    const caret = selectionOf(this.#field).end,
      after = followed({pointer, start: caret}, doc.value, news.ops);
    const now = after && valueAt(news.ops.reduce(applied, doc.value), after.pointer);
    if (typeof text !== 'string')
      return now !== undefined && JSON.stringify(now) !== JSON.stringify(text);
    if (typeof now !== 'string') return false;
    const last = followed(
      {pointer, start: Math.max(caret - 1, 0), end: caret},
      doc.value,
      news.ops,
    );
    return (
      now.slice(last.start, last.end) !== text.slice(0, caret).slice(-1) ||
      numberAt(text, caret) !== numberAt(now, after.end) ||
      (isInEmptyLine(text, caret) && !isInEmptyLine(now, after.end)) ||
      separatesAt(news.ops, pointer, text, caret)
    );
  }

  #type(field) {
    if (!field.selectionDirection) return; // a checkbox
    this.#field = field;
    clearTimeout(this.#pause);
    this.#pause = setTimeout(() => this.#stop(), PAUSE);
  }

  #stop(nextFocus = null) {
    if (!this.#newItem?.contains(nextFocus)) this.#newItem = undefined;
    this.#field = undefined;
    setTimeout(() => this.#doc.showMissed()); // a field also loses the focus during an update
  }
}

function separatesAt(ops, pointer, text, caret) {
  const {op, path, at, value} = ops[0] ?? {};
  const isSeparator = op === 'splice' && path === pointer && /^( |\r?\n)$/.test(value);
  return isSeparator && units(text, at) === caret && ops.length < MAX_UNSEEN;
}

const isInEmptyLine = (text, caret) =>
  !/[^\r\n]/.test(text.slice(Math.max(caret - 1, 0), caret + 1));

// Return the digits at a caret, with the groups next to them, as in `5 000` or `9:30`.
function numberAt(text, caret) {
  const before = [...text.slice(0, caret).split('\n').at(-1)].reverse().join(''),
    digits = side => side.match(/^(?:[ ,.:/-]*\d)*/)[0];
  return `${digits(before)}\n${digits(text.slice(caret))}`;
}
