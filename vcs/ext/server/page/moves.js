// Where the form can move a card.

import {parent, steps} from './live.js';
import {listsIn, withoutIndices} from './new_item.js';

const isCard = value => value instanceof Object && !Array.isArray(value);
const groupOf = list => withoutIndices(parent(list.pointer));

// The lists of a document that can take cards. Those side by side are the columns of a board, as are
// the lists in the records of another list.
export class Columns {
  #groups;

  constructor(root) {
    const lists = [...listsIn(root)].filter(list => list.pointer && list.value.every(isCard));
    this.#groups = Map.groupBy(lists, groupOf);
  }

  // Return whether the item at a place is a card that another list could take.
  hasOtherFor({list}) {
    return this.#besides(list).some(other => other !== list);
  }

  othersFor({list}) {
    return this.#besides(list).filter(other => other !== list);
  }

  #besides(list) {
    const group = this.#groups.get(groupOf(list));
    return group?.includes(list) ? group : [];
  }
}

// Return what people call a record, if it has a field for that.
export function labelOfRecord(record) {
  const labels = [record?.title, record?.name, record?.text, record?.id];
  return labels.find(label => label && typeof label === 'string');
}

// Return what people call a list: its key, after the names of the records around it.
export function listName({pointer}, root) {
  let value = root.value;
  const names = steps(pointer).map(step => {
    const isItem = Array.isArray(value);
    value = value[step];
    if (!isItem) return step;
    return labelOfRecord(value) ?? Number(step) + 1;
  });
  return names.slice(-2).join(' / ');
}
