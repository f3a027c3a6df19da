// Remove an item of a list in the form, so that Ctrl+Z can bring it back.

import {commandOf} from './undo.js';

// Remove the item at a place. The `fieldset` of its list gets the focus, and the key works there.
export function removeItem(doc, {list, pointer, value}, fieldset) {
  const index = list.members.findIndex(member => member.pointer === pointer),
    above = list.members.slice(0, index);
  doc.edit({op: 'remove', path: pointer});
  const namesakes = countId(doc.value, value?.id);
  fieldset.tabIndex = -1;
  fieldset.focus({preventScroll: true});
  fieldset.onkeydown = event => {
    if (event.target !== fieldset || commandOf(event) !== 'undo') return;
    event.preventDefault();
    fieldset.onkeydown = null;
    if (countId(doc.value, value?.id) > namesakes) return; // somebody has brought it back
    const position = list.members.findLastIndex(member => above.includes(member)) + 1;
    doc.edit({op: 'add', path: `${list.pointer}/${position}`, value});
  };
}

// Count the records with an id, at any depth.
function countId(value, id) {
  if (id === undefined || !(value instanceof Object)) return 0;
  const own = JSON.stringify(value.id) === JSON.stringify(id) ? 1 : 0;
  return Object.values(value).reduce((sum, inner) => sum + countId(inner, id), own);
}
