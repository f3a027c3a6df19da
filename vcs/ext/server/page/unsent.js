// The edits that this browser has stored for all live documents. Only our own pages need this, so
// it stays out of live.js, which other people's pages load.

import {isLeased, storageKey, stored} from './live.js';

const unsentKeys = server =>
  (stored(Object.keys) ?? []).filter(key => key.startsWith(storageKey(server, '')));
const pathOfKey = (server, key) =>
  decodeURIComponent(key.slice(storageKey(server, '').length).split(' ')[0]);

// Return the paths of the files whose edits this browser has stored.
export const unsentPaths = server => unsentKeys(server).map(key => pathOfKey(server, key));

// Return those of them whose edits no tab is sending.
export function strandedPaths(server) {
  return unsentKeys(server)
    .filter(key => stored(storage => !isLeased(JSON.parse(storage.getItem(key)).time)))
    .map(key => pathOfKey(server, key));
}

// Remove all stored edits. An open document stores its own again, unless you `discard` them.
export function forgetUnsent(server) {
  for (const key of unsentKeys(server)) stored(storage => storage.removeItem(key));
}
