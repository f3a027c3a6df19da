// Keep a caret in the text of a JSON file with its card. To a diff of the text, a card that has moved
// was deleted, or was rewritten into its neighbour.

import {followed, join, parent, parseJson, valueAt} from './live.js';

const TOKEN = /"(?:[^"\\]|\\.)*"|[[\]{}]|[^\s,:[\]{}"]+/g;

// Return where a selection in the text `old` is in `now`. `guess` is what the changes of the text say.
export function followedInJson(selection, old, now, guess) {
  let before, after;
  try {
    [before, after] = [old, now].map(text => parseJson(text));
  } catch {
    return guess;
  }
  const oldTokens = tokensOf(old),
    from = oldTokens.findLast(token => token.at < selection.start);
  if (!from || selection.end > from.next) return guess;
  const to = isInCard(before, from.pointer)
    ? inSameCard(from, before, after, tokensOf(now))
    : onlyEqual(from, oldTokens) && onlyEqual(from, tokensOf(now));
  if (!to || (to.at < guess.start && guess.end <= to.next)) return guess;
  const inToken = {pointer: '', start: selection.start - from.at, end: selection.end - from.at};
  const {start, end} = followed(inToken, old.slice(from.at, from.next), [
    {op: 'replace', path: '', value: now.slice(to.at, to.next)},
  ]);
  return {pointer: '', start: to.at + start, end: to.at + end};
}

const isInCard = (root, pointer) =>
  pointer !== '' &&
  (valueAt(root, `${pointer}/id`) !== undefined || isInCard(root, parent(pointer)));

// Return a token as it is in the card with the same id.
function inSameCard({pointer, role}, before, after, tokens) {
  const moved = followed({pointer}, before, [{op: 'replace', path: '', value: after}]);
  return tokens.find(token => token.role === role && token.pointer === moved?.pointer);
}

// Without an id, a token is known by its text.
function onlyEqual({text, role}, tokens) {
  const found = tokens.filter(token => token.role === role && token.text === text);
  return found.length === 1 ? found[0] : undefined;
}

// Return the keys, values and closing brackets of valid JSON. Each reaches from `at` to the `next`.
function tokensOf(json) {
  const tokens = [],
    open = []; // the objects and lists around a token, each with the key or index that is next
  for (const {0: text, index: at} of json.matchAll(TOKEN)) {
    const around = open.at(-1);
    let role = 'value',
      pointer = '';
    if (text === '}' || text === ']') [role, pointer] = ['end', open.pop().pointer];
    else if (around?.isList) pointer = join(around.pointer, around.index++);
    else if (tokens.at(-1)?.role === 'key') pointer = tokens.at(-1).pointer;
    else if (around) [role, pointer] = ['key', join(around.pointer, JSON.parse(text))];
    if (text === '{' || text === '[') open.push({pointer, isList: text === '[', index: 0});
    if (tokens.length) tokens.at(-1).next = at;
    tokens.push({text, role, pointer, at, next: json.length});
  }
  return tokens;
}
