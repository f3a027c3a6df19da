// Remove items of a list in the form, so that Ctrl+Z can bring them back, the last one first.

import {commandOf} from './undo.js';

const removals = new WeakMap(); // by the fieldset of a list

// Remove the item at a place. The `fieldset` of its list gets the focus, and the key works there.
export function removeItem(doc, place, fieldset) {
  const {list, pointer, value} = place,
    above = list.members.slice(0, list.members.indexOf(place));
  doc.edit({op: 'remove', path: pointer});
  const stack = removals.get(fieldset) ?? [];
  removals.set(fieldset, stack);
  stack.push({place, above, namesakes: countId(doc.value, value?.id)});
  fieldset.tabIndex = -1;
  fieldset.focus({preventScroll: true});
  fieldset.onkeydown = event => {
    if (event.target !== fieldset || commandOf(event) !== 'undo' || !stack.length) return;
    event.preventDefault();
    bringBack(doc, stack);
  };
}

function bringBack(doc, stack) {
  const {place, above, namesakes} = stack.pop(),
    {list, value} = place;
  if (countId(doc.value, value?.id) > namesakes) return; // somebody has brought it back
  const position = list.members.findLastIndex(member => above.includes(member)) + 1;
  doc.edit({op: 'add', path: `${list.pointer}/${position}`, value});
  // It has a new place now, which earlier removals may belong below.
  for (const earlier of stack)
    if (earlier.above.includes(place)) earlier.above.push(list.members[position]);
}

// Count the records with an id, at any depth.
function countId(value, id) {
  if (id === undefined || !(value instanceof Object)) return 0;
  const own = JSON.stringify(value.id) === JSON.stringify(id) ? 1 : 0;
  return Object.values(value).reduce((sum, inner) => sum + countId(inner, id), own);
}
