// Send a request that makes a commit. If its response is lost, the commit may exist all the same.
// So the request has an id, by which the server recognizes it, and we send it again.

import {ask} from './common.js';
import {newId} from './live.js';

const PATIENCE = 40_000; // milliseconds, for all attempts together
const PAUSES = [300, 1000]; // before each further attempt

const ids = new Map(); // of the requests without a response, in case you repeat them yourself
addEventListener('hashchange', () => ids.clear()); // later, the same request is a new wish

// Return whether the server may have done what a request asked, although it failed. A proxy
// responds with 502 or 504 if it has lost the response of the server.
const isUnanswered = ({status}) => [undefined, 502, 504].includes(status);

// Return a signal that ends a request when the server has been silent for too long.
export function deadline() {
  const controller = new AbortController();
  setTimeout(() => controller.abort(), PATIENCE);
  return controller.signal;
}

// Return the response. An error `isUncertain` if the commit may have been made.
export async function sendCommit(url, body) {
  const key = JSON.stringify([url, body]);
  if (!ids.has(key)) ids.set(key, newId());
  try {
    const response = await askPersistently(url, {id: ids.get(key), ...body});
    ids.delete(key);
    return response;
  } catch (error) {
    if (!isUnanswered(error)) throw error;
    throw Object.assign(new Error('the server does not respond'), {isUncertain: true});
  }
}

async function askPersistently(url, body) {
  const signal = deadline();
  for (const pause of PAUSES) {
    try {
      return await ask(url, body, {signal});
    } catch (error) {
      if (!isUnanswered(error) || signal.aborted) throw error;
    }
    await new Promise(done => setTimeout(done, pause));
  }
  return ask(url, body, {signal});
}

// Say why something was not `done`, such as 'saved', or that we don't know whether it was.
export function failureText(done, error) {
  if (error.isUncertain)
    return `The server does not respond, so this may or may not be ${done}. It is safe to try again`;
  return `Not ${done}: ${error.status ? error.message : 'the server does not respond'}`;
}
