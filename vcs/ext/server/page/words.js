// Find and mark the words in which texts differ.

import {element} from './form.js';

// With more pairs of words to compare, everything between the common start and end is marked.
const MAX_PAIRS = 1_000_000;

// Split a text into words, and single characters between them. A number like 3.90 is one word.
export const splitWords = text => text.match(/\d+\.\d+|[\p{L}\p{M}\p{N}]+|./gsu) ?? [];

// Count the words that two lists share at their `start`, and at their `end`.
export function commonEnds(one, other) {
  const most = Math.min(one.length, other.length);
  let start = 0;
  let end = 0;
  while (start < most && one[start] === other[start]) start++;
  while (end < most - start && one.at(-1 - end) === other.at(-1 - end)) end++;
  return {start, end};
}

// Mark the words of each version that another one lacks. A version is a list of elements with text.
export function markDifferences(versions) {
  const words = versions.map(parts => parts.flatMap(part => splitWords(part.textContent)));
  for (const [n, parts] of versions.entries()) {
    const differing = new Set(words.flatMap(other => differingIndices(words[n], other)));
    let index = 0;
    for (const part of parts) {
      const runs = [];
      for (const word of splitWords(part.textContent)) {
        const differs = differing.has(index++);
        if (runs.at(-1)?.differs === differs) runs.at(-1).text += word;
        else runs.push({differs, text: word});
      }
      part.replaceChildren(
        ...runs.map(({differs, text}) => (differs ? element('mark', {}, text) : text)),
      );
    }
  }
}

// Return the indices of the words of `one` that `other` lacks.
function differingIndices(one, other) {
  const {start, end} = commonEnds(one, other);
  const [middle, otherMiddle] = [one, other].map(words => words.slice(start, words.length - end));
  const isTooLong = middle.length * otherMiddle.length > MAX_PAIRS;
  const common = isTooLong ? new Set() : commonIndices(middle, otherMiddle);
  return [...middle.keys()].filter(index => !common.has(index)).map(index => start + index);
}

// Return the indices in `one` of a longest common subsequence (Wagner and Fischer, 1974).
function commonIndices(one, other) {
  // lengths[i][j] is its length for the words from one[i] and other[j] on.
  const lengths = Array.from({length: one.length + 1}, () => new Uint16Array(other.length + 1));
  for (let i = one.length - 1; i >= 0; i--) {
    for (let j = other.length - 1; j >= 0; j--) {
      if (one[i] === other[j]) lengths[i][j] = lengths[i + 1][j + 1] + 1;
      else lengths[i][j] = Math.max(lengths[i + 1][j], lengths[i][j + 1]);
    }
  }
  const common = new Set();
  for (let i = 0, j = 0; i < one.length && j < other.length;) {
    if (one[i] === other[j]) {
      common.add(i);
      i++;
      j++;
    } else if (lengths[i + 1][j] >= lengths[i][j + 1]) i++;
    else j++;
  }
  return common;
}
