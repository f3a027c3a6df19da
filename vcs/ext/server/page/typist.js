// What you are typing in a live document right now.
//
// If you type "done" into a field while somebody else types "blocked", their letters must not replace
// yours in mid-word, or you would go on in their word. So such news waits until you leave the field,
// or pause. Your edits stay on your own line of commits meanwhile, and a conflict gets whole values.

import {applied, followed, splice, valueAt} from './live.js';
import {selectionOf} from './text_field.js';

const PAUSE = 3000;

export class Typist {
  #doc;
  #field;
  #pause;

  constructor(doc, parent) {
    this.#doc = doc;
    parent.addEventListener('input', ({target}) => this.#type(target), {capture: true});
    parent.addEventListener('focusout', () => this.#stop());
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

  // Return whether news would change the word at the caret, or bring a conflict about its field.
  isDisturbedBy(news) {
    if (!this.#field?.isConnected || news.error) return false;
    const doc = this.#doc,
      {pointer} = this.#field.dataset,
      text = valueAt(doc.value, pointer);
    const isNew = conflict => doc.conflicts.every(old => old.fingerprint !== conflict.fingerprint);
    const isHere = conflict => (doc.text ? !conflict.about_file : conflict.pointer === pointer);
    if (news.conflicts.some(conflict => isNew(conflict) && isHere(conflict))) return true;
    if (news.from !== doc.rev || typeof text !== 'string') return false;
    const caret = selectionOf(this.#field).end,
      after = followed({pointer, start: caret}, doc.value, news.ops);
    const now = after && valueAt(news.ops.reduce(applied, doc.value), after.pointer);
    return typeof now === 'string' && wordAt(text, caret) !== wordAt(now, after.end);
  }

  #type(field) {
    if (!field.selectionDirection) return; // a checkbox
    this.#field = field;
    clearTimeout(this.#pause);
    this.#pause = setTimeout(() => this.#stop(), PAUSE);
  }

  #stop() {
    clearTimeout(this.#pause);
    this.#field = undefined;
    setTimeout(() => this.#doc.showMissed()); // a field also loses the focus during an update
  }
}

const wordAt = (text, caret) =>
  text.slice(0, caret).split(/\s/).at(-1) + text.slice(caret).split(/\s/, 1)[0];
