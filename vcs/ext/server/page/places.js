// The identity of each value in a document. A pointer such as /cards/2 means another card as soon
// as the list shifts, but a place stays with its value through all changes.

import {join, steps} from './live.js';

// A place has the `value` and the `pointer` that it had in the last update, and the places of its
// `members`: an array for a list, and otherwise a map. If it was ever saved, `saved` has a `rev` and
// the `pointer` in that commit. An item has its `list`, which keeps its `lastItem` once it is empty.
export class Places {
  root;
  #loose = new Map(); // by `keyOf`: the items whose new position the operations don't tell

  // Follow a change that has led to `value`. Pass `rev` if a commit has exactly that value.
  update(value, {ops = [], own = []} = {}, rev = '') {
    if (this.root) {
      for (const op of own) this.#apply(op);
      for (const op of ops) this.#applyTheirs(op);
    }
    this.root = this.#fit(this.root ?? {}, value, '', rev);
    this.#loose.clear();
  }

  #applyTheirs(op) {
    const [item, key] = this.#parentOf(op.path);
    const isOtherRecord = key === 'id' && item?.list;
    if (!isOtherRecord) return this.#apply(op);
    item.list.members[item.list.members.indexOf(item)] = undefined;
    this.#loosen(item);
  }

  #apply({op, path, from}) {
    if (op === 'remove') this.#loosen(this.#take(path));
    else if (op === 'move') this.#put(path, this.#take(from));
    else if (op === 'add' && path) this.#put(path, undefined);
    else if (op !== 'splice') this.#loosenInside(steps(path).reduce(memberOf, this.root));
  }

  #parentOf(pointer) {
    const keys = steps(pointer);
    return [keys.slice(0, -1).reduce(memberOf, this.root), keys.at(-1)];
  }

  #take(pointer) {
    const [parent, key] = this.#parentOf(pointer),
      place = memberOf(parent, key);
    if (Array.isArray(parent?.members)) parent.members.splice(Number(key), 1);
    else parent?.members.delete(key);
    return place;
  }

  #put(pointer, place) {
    const [parent, key] = this.#parentOf(pointer);
    if (!Array.isArray(parent?.members)) parent?.members.set(key, place);
    else parent.members.splice(key === '-' ? parent.members.length : Number(key), 0, place);
  }

  // A card that moves to another list is removed and added, and a whole list can be replaced.
  #loosen(place) {
    if (place?.list) {
      const key = keyOf(place.value);
      this.#loose.set(key, [...(this.#loose.get(key) ?? []), place]);
    }
    this.#loosenInside(place);
  }

  #loosenInside(place) {
    if (Array.isArray(place?.members))
      for (const item of place.members.splice(0)) this.#loosen(item);
    else for (const member of place?.members.values() ?? []) this.#loosenInside(member);
  }

  // Return the loose place of an item: one from the same list, or else the only one.
  #claim(item, list) {
    const found = this.#loose.get(keyOf(item)) ?? [];
    const n = found.length === 1 ? 0 : found.findIndex(place => place.list === list);
    return n < 0 ? undefined : found.splice(n, 1)[0];
  }

  #fit(place, value, pointer, rev) {
    const fit = (old, key) => this.#fit(old ?? {}, value[key], join(pointer, key), rev);
    const fitItem = (item, n) =>
      Object.assign(fit(memberOf(place, n) ?? this.#claim(item, place), n), {list: place});
    if (Array.isArray(value) !== Array.isArray(place.members)) place.members = undefined;
    const keys = value instanceof Object ? Object.keys(value) : [];
    place.members = Array.isArray(value)
      ? value.map(fitItem)
      : new Map(keys.map(key => [key, fit(memberOf(place, key), key)]));
    if (Array.isArray(value) && value.length) place.lastItem = value.at(-1);
    if (rev) place.saved = {rev, pointer};
    return Object.assign(place, {value, pointer});
  }
}

const memberOf = (place, key) =>
  Array.isArray(place?.members) ? place.members[key] : place?.members?.get(key);

// An item is known by its id, or else by its content.
const keyOf = item => JSON.stringify(item?.id === undefined ? [item] : {id: item.id});
