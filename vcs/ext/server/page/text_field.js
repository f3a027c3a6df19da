// A text in a field. A field turns every line end into \n, so it remembers the text that it shows,
// and takes from your edits only the part that they change. All screens use `setText` and `textOf`.

import {difference} from './live.js';

const LINE_END = /\r\n?|\n/g;
const withLf = text => text.replaceAll(LINE_END, '\n');

// Put a text into a field by replacing only its changed middle, so that it doesn't scroll.
// A text with line ends needs a <textarea>.
export function setText(field, text) {
  if (field.composing) return;
  const [start, end, middle] = difference(field.value, withLf(text));
  if (start < end || middle) field.setRangeText(middle, start, end);
  field.exactText = text;
  field.addEventListener('input', noteEdit); // one by one, so that all between two edits stays
}

const noteEdit = ({target}) => textOf(target);

// Return the text of a field, with the line ends that it was given.
export function textOf(field) {
  field.exactText = edited(field.exactText ?? '', field.value, field.selectionEnd);
  return field.exactText;
}

// Return the selection of a field as positions in its text, where \r\n counts twice.
export function selectionOf(field) {
  const text = textOf(field);
  return {start: inText(text, field.selectionStart), end: inText(text, field.selectionEnd)};
}

export function select(field, {start, end}, direction) {
  const text = textOf(field);
  const inField = position => withLf(text.slice(0, position)).length;
  field.setSelectionRange(inField(start), inField(end), direction);
}

// Call `edit` with the text of a field after each key. Until an input method is done, the field
// can't show what others change, so `hold` keeps that back. If `edit` returns false, the text is
// not finished either.
export function onTyping(field, edit, hold) {
  const typed = () => hold(edit(textOf(field)) === false);
  field.addEventListener('compositionstart', () => {
    field.composing = true;
    hold(true);
  });
  field.addEventListener('compositionend', () => {
    field.composing = false;
    typed();
  });
  field.addEventListener('input', () => field.composing || typed());
}

// Return the position in a text for a position in its field.
function inText(text, position) {
  for (const {index} of text.matchAll(/\r\n/g)) {
    if (index >= position) break;
    position++;
  }
  return position;
}

// Return a text after the edit that has left `typed` in its field. An edit ends at the caret, which
// tells which of two neighbouring line ends was removed.
function edited(text, typed, caret) {
  const old = withLf(text);
  if (old === typed) return text;
  const [from, to, inserted] = difference(old, typed, caret);
  const [start, end] = [inText(text, from), inText(text, to)];
  const lines = withLineEnds(inserted, text.slice(start, end), lineEndAt(text, start));
  return joined([text.slice(0, start), ...lines, text.slice(end)]);
}

// Return the end of the line at a position. The last line may have none, and takes the one before.
function lineEndAt(text, position) {
  return text.slice(position).match(LINE_END)?.[0] ?? text.match(LINE_END)?.at(-1) ?? '\n';
}

// Return the lines of an inserted text. If you paste a text over an older version of it, the lines
// that both have keep their ends. So do all lines, if their number stays.
function withLineEnds(inserted, removed, usual) {
  const lines = inserted.split('\n'),
    oldLines = removed.split(LINE_END),
    oldEnds = removed.match(LINE_END) ?? [];
  const endsOf = Map.groupBy(oldEnds, (_, n) => oldLines[n]);
  const endOf = (line, n) =>
    lines.length === oldLines.length ? oldEnds[n] : (endsOf.get(line)?.shift() ?? usual);
  return lines.map((line, n) => (n < lines.length - 1 ? line + endOf(line, n) : line));
}

// Join the parts of a text. Where \r meets \n, two line ends would become one.
function joined(allParts) {
  const parts = allParts.filter(Boolean);
  const meets = (part, n) => part.endsWith('\r') && parts[n + 1]?.startsWith('\n');
  return parts.map((part, n) => (meets(part, n) ? `${part}\n` : part)).join('');
}
