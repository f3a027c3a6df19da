// Ctrl+Z in the fields of a live document. A browser forgets what you have typed as soon as a script
// changes the field, so we keep the history ourselves, and move it past the edits of others.
//
// A change replaces the range from `start` to `end` by `text`. A stack has the changes that undo
// your keys, the newest last. `isFirst` marks where one Ctrl+Z stops.

import {difference, units} from './live.js';
import {select, selectionOf, setText, textOf} from './text_field.js';

const MAX_KEYS = 5000;
const TYPING = /^(insert(Text|LineBreak|CompositionText)|deleteContent)/;
const COMMANDS = {historyUndo: 'undo', historyRedo: 'redo'};

export class Undo {
  #histories = new Map(); // by field: its last known `text`, and the stacks `undo` and `redo`

  constructor(parent) {
    parent.addEventListener('keydown', event => this.#run(event, commandOf(event)));
    parent.addEventListener('beforeinput', event => {
      if (event.inputType in COMMANDS) this.#run(event, COMMANDS[event.inputType]);
      else if (!this.#histories.has(event.target))
        this.#histories.set(event.target, {text: textOf(event.target), undo: [], redo: []});
    });
    // Before the field saves the key, and the page shows the result.
    parent.addEventListener('input', event => this.#record(event), {capture: true});
  }

  // Call this after the fields were updated with the operations of others.
  follow(ops) {
    for (const [field, history] of this.#histories) {
      if (!field.isConnected) this.#histories.delete(field);
      else if (textOf(field) !== history.text) {
        const splices = ops.filter(op => op.op === 'splice' && op.path === field.dataset.pointer);
        for (const change of changesBetween(history.text, textOf(field), splices))
          for (const stack of [history.undo, history.redo]) movePast(stack, change);
        history.text = textOf(field);
      }
    }
  }

  #record({target: field, inputType = ''}) {
    const history = this.#histories.get(field);
    if (!history || textOf(field) === history.text) return;
    const [start, end, text] = difference(history.text, textOf(field), selectionOf(field).end);
    const last = history.undo.at(-1),
      isTyped = TYPING.test(inputType),
      isFirst = !(isTyped && last?.isTyped && last.end === end);
    history.undo.push({...inverse(history.text, {start, end, text}), isTyped, isFirst});
    if (history.undo.length > MAX_KEYS) history.undo.shift();
    [history.text, history.redo] = [textOf(field), []];
  }

  #run(event, command) {
    const field = event.target,
      history = this.#histories.get(field);
    if (!command || !history || event.isComposing) return;
    event.preventDefault();
    const from = history[command],
      to = history[command === 'undo' ? 'redo' : 'undo'];
    for (let isFirst = true, isDone = false; from.length && !isDone; isFirst = false) {
      const change = from.pop(),
        back = inverse(history.text, change);
      to.push({...back, isFirst});
      history.text = changed(history.text, change);
      setText(field, history.text);
      select(field, {start: back.end, end: back.end});
      // One by one, or the edit would span what others have typed in between.
      field.dispatchEvent(new Event('input', {bubbles: true}));
      isDone = change.isFirst;
    }
  }
}

export function commandOf({key = '', ctrlKey, metaKey, altKey, shiftKey}) {
  if (!(ctrlKey || metaKey) || altKey) return undefined;
  if (key.toLowerCase() === 'z') return shiftKey ? 'redo' : 'undo';
  return ctrlKey && key === 'y' ? 'redo' : undefined;
}

const changed = (old, {start, end, text}) => old.slice(0, start) + text + old.slice(end);
const growth = ({start, end, text}) => text.length - (end - start);
const shifted = (change, by) => ({...change, start: change.start + by, end: change.end + by});
const inverse = (old, {start, end, text}) => ({
  start,
  end: start + text.length,
  text: old.slice(start, end),
});

// Return the changes from one text to another: those of the splices if they fit, or else a guess.
function changesBetween(old, now, splices) {
  let result = old;
  const changes = splices.map(({at, remove, value}) => {
    const change = {start: units(result, at), end: units(result, at + remove), text: value};
    const wide = withWholeWords(result, change);
    result = changed(result, change);
    return wide;
  });
  if (result === now) return changes;
  const [start, end, text] = difference(old, now);
  return [withWholeWords(old, {start, end, text})];
}

// Let a change that removes letters replace their words. If somebody has made "blocked" of your
// "done", its o and e are no longer yours.
function withWholeWords(old, change) {
  const isLetter = at => /[\p{L}\p{N}]/u.test(old[at] ?? '');
  let {start, end, text} = change;
  if (start === end) return change;
  if (isLetter(start)) while (isLetter(start - 1)) text = old[--start] + text;
  if (isLetter(change.end - 1)) while (isLetter(end)) text += old[end++];
  return {start, end, text};
}

// Let a stack apply to the text after somebody else's change.
function movePast(stack, change) {
  let theirs = change; // as it would be after the changes above the current one are undone
  for (let n = stack.length - 1; n >= 0; n--) {
    const ours = stack[n];
    if (ours.end <= theirs.start) theirs = shifted(theirs, growth(ours));
    else if (theirs.end <= ours.start) stack[n] = shifted(ours, growth(theirs));
    else if (theirs.start <= ours.start && ours.end <= theirs.end) {
      stack[n] = {...ours, start: theirs.start, end: theirs.start, text: ''}; // they removed it
      theirs = {...theirs, end: theirs.end + growth(ours)};
    } else return void stack.splice(0, n + 1); // undoing this would remove their text, too
  }
}
