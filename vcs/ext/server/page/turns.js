// Over HTTP/1.1, a browser opens six connections to a host for all its tabs together, and each
// editor would keep one. So only the visible tabs that you have used last wait for news. Other
// visible ones poll, and a hidden one catches up when you return. Plain HTTP has no Web Locks.

import {newId} from './live.js';

const MAX_STREAMS = 4;
const POLL_INTERVAL = 5000; // twenty tabs must stay well below the server's rate limit

const channel = new BroadcastChannel('pyvcs:streams');
const id = newId();
const ahead = new Set(); // the tabs that want a stream, and were used after this one
let doc;

const wantsStream = () => Boolean(doc) && !document.hidden;

// Make this the tab's only document that may keep a connection. Without one, it gives up its turn.
export function listenTo(next) {
  if (next !== doc) doc?.rest(true);
  doc = next;
  takeTurn();
}

function takeTurn() {
  ahead.clear();
  channel.postMessage({id, wantsStream: wantsStream()});
  update();
}

function update() {
  const mustRest = !wantsStream() || ahead.size >= MAX_STREAMS;
  if (doc && doc.isResting !== mustRest) doc.rest(mustRest);
}

channel.onmessage = ({data}) => {
  if (data.wantsStream) ahead.add(data.id);
  else ahead.delete(data.id);
  update();
};
for (const type of ['focus', 'pointerdown', 'input'])
  addEventListener(type, () => ahead.size && takeTurn(), {capture: true});
addEventListener('visibilitychange', takeTurn);
addEventListener('pagehide', () => channel.postMessage({id, wantsStream: false}));
setInterval(() => wantsStream() && doc.isResting && doc.rest(true), POLL_INTERVAL);
