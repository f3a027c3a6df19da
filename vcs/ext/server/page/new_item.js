// What "Add" puts into a list.

import {newId, parent} from './live.js';

export const withoutIndices = path => path.replaceAll(/\/\d+(?=\/|$)/g, '/-');

// Return a new item for the list at a place in a document: an empty one like its last item. An
// empty list takes after its former items, or after other lists. If nothing shows what it holds, a
// live document gets a card, because without ids, the blank items of two people would become one.
export function newItem(list, root, {isLive}) {
  const model = 'lastItem' in list ? list.lastItem : modelFor(list, root);
  if (model !== undefined) return blank(model);
  return isLive ? {id: newId(), text: ''} : '';
}

// Return an item of the same list in another record, or else a card of a neighbouring list.
function modelFor({pointer}, root) {
  const lists = [...listsIn(root)].filter(list => list.value.length);
  const isTwin = list => withoutIndices(list.pointer) === withoutIndices(pointer);
  const isColumn = list =>
    parent(list.pointer) === parent(pointer) && list.value.at(-1)?.id !== undefined;
  return (lists.find(isTwin) ?? lists.find(isColumn))?.value.at(-1);
}

export function* listsIn(place) {
  if (Array.isArray(place.value)) yield place;
  for (const member of place.members.values()) yield* listsIn(member);
}

// A new item has the members of its model, empty, and an id of its own.
function blank(like, key) {
  if (Array.isArray(like)) return [];
  if (like === null && key !== 'id') return null;
  if (like instanceof Object)
    return Object.fromEntries(
      Object.entries(like).map(([name, value]) => [name, blank(value, name)]),
    );
  if (typeof like === 'number' || JSON.isRawJSON(like)) return key === 'id' ? Date.now() : 0;
  return typeof like === 'boolean' ? false : key === 'id' ? newId() : '';
}
