// A live document for any page, without dependencies.
//
//   import {LiveDocument} from 'http://127.0.0.1:8080/live.js';
//   const board = new LiveDocument('board.json', {token: 'pyvcs_...'});
//   board.addEventListener('change', () => show(board.value));
//   board.set('/title', 'Harbour');
//
// The page merges nothing. Each edit names the commit that it was made in (`rev`), so the server
// merges it, even if it was made offline a thousand commits ago.

const WINDOW = 300;        // edits within this time are one commit
const RETRY = 1000;
const SILENCE = 40_000;    // the server sends a sign of life every 15 seconds

export class LiveDocument extends EventTarget {
  value; rev = ''; branch = ''; text = false; conflicts = []; people = []; online = false; error = ''; status;
  refused;   // the edits that the server refused last: `ops`, and why: `message`
  #ops = []; #resolved = []; #request; #busy = false; #timer; #stream; #closed = false; #missed = '';

  // With `text`, the value is the text of the file, also if it is JSON.
  constructor(path, {server = new URL('.', import.meta.url), token = '', text = false} = {}) {
    super();
    Object.assign(this, {path, server, token, id: newId()});
    this.query = text ? 'text=1&' : '';
    this.key = `pyvcs:${path}?${this.query}`;
    const left = JSON.parse(sessionStorage.getItem(this.key));       // not saved before a reload
    if (left) [this.rev, this.branch, this.#request, this.#ops, this.#resolved] = left;
    addEventListener('online', this.#wake);
    addEventListener('offline', this.#wake);
    this.#run();
  }

  get unsaved() { return Boolean(this.#request || this.#ops.length || this.#resolved.length); }

  // Edit with operations of JSON Patch (RFC 6902): shown at once, saved shortly after.
  edit(...ops) {
    for (const op of structuredClone(ops)) {
      apply(this, op);
      const last = this.#ops.at(-1);
      if (op.op === 'replace' && last?.op === 'replace' && last.path === op.path) this.#ops.pop();
      this.#ops.push(structuredClone(op));
    }
    this.#timer ??= setTimeout(() => this.save(), WINDOW);
    this.#tell();
  }

  set(pointer, value) { this.edit({op: has(this, pointer) ? 'replace' : 'add', path: pointer, value}); }

  // Resolve a conflict for everybody; without a value, remove what is there.
  resolve(pointer, value) {
    this.#resolved.push(pointer);
    this.conflicts = this.conflicts.filter(conflict => conflict.pointer !== pointer);
    if (value !== undefined) this.set(pointer, value);
    else if (has(this, pointer)) this.edit({op: 'remove', path: pointer});
    return this.save();
  }

  // Tell the others which value is being edited here.
  at(pointer) { this.ask('people', `id=${this.id}`, {at: pointer}).catch(() => {}); }

  // Ask the server about this document: 'history' or 'blame', with 'pointer=/title'.
  async ask(what, query = '', body) { return (await this.#fetch(what, query, body)).json(); }

  // While held, the page shows the version that it has: for a text that can't be saved as it is yet.
  hold(held) {
    if (this.held && !held) this.#stream?.abort();                     // then it catches up
    this.held = held;
  }

  // Edits that are not saved yet then wait for the next LiveDocument of this file in this tab.
  close() {
    this.#closed = true;
    removeEventListener('online', this.#wake);
    removeEventListener('offline', this.#wake);
    this.#stream?.abort();
    return this.save();
  }

  async save() {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    if (this.#busy || !this.unsaved) return;
    this.#busy = true;
    if (!this.#request) {
      this.#request = {id: newId(), time: Date.now(), rev: this.rev, branch: this.branch, ops: this.#ops, resolved: this.#resolved};
      this.#ops = []; this.#resolved = [];
      this.#tell();                                                    // after a reload: the same id, too
    }
    let delay = 0;
    try {
      const answer = await this.ask('documents', '', this.#request);   // after a lost answer: the same id
      this.#request = undefined;
      if (this.unsaved || this.held) this.rev = answer.mine;           // typed on meanwhile
      else if (this.value === undefined) this.rev = '';                // after a reload: load it all
      else this.#take(answer);
      if (this.#missed && this.#missed !== this.rev) this.#stream?.abort();   // catch up
      this.#missed = '';
    } catch (error) {
      if ([400, 403, 404].includes(error.status)) {
        this.refused = {message: error.message, ops: [...this.#request.ops, ...this.#ops]};
        this.#request = undefined; this.#ops = []; this.#resolved = []; this.rev = '';
        this.#stream?.abort();                                         // show what is there
      } else delay = RETRY;
    }
    this.#busy = false;
    this.#tell();
    if (this.unsaved && !this.#closed) this.#timer ??= setTimeout(() => this.save(), delay);
  }

  #wake = () => { this.#stream?.abort(); if (navigator.onLine) this.save(); };

  async #run() {
    await this.save();                                               // what a reload left
    while (!this.#closed) {
      this.#stream = new AbortController();
      let alive = setTimeout(() => this.#stream.abort(), SILENCE);
      try {
        const response = await this.#fetch('events', `id=${this.id}&rev=${this.error ? '' : this.rev}`, undefined, this.#stream.signal);
        this.status = undefined;
        const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
        for (let rest = '', part; !(part = await reader.read()).done;) {
          clearTimeout(alive);
          alive = setTimeout(() => this.#stream.abort(), SILENCE);
          const events = (rest + part.value).split('\n\n');
          rest = events.pop();
          this.online = true;
          for (const event of events) if (event.startsWith('data: ')) this.#hear(JSON.parse(event.slice(6)));
        }
      } catch (error) { this.status = error.status; }
      clearTimeout(alive);
      this.online = false;
      this.#tell();
      if (!this.#closed) await new Promise(done => setTimeout(done, navigator.onLine ? RETRY / 4 : RETRY));
    }
  }

  #hear(news) {
    if (news.people) this.people = news.people.filter(person => person.id !== this.id);
    else if ((news.rev === this.rev && !this.error) || this.held) return;
    else if (this.unsaved) { this.#missed = news.rev; return; }        // the answer to our edit tells
    else if (news.from !== undefined && news.from !== this.rev) return this.#stream.abort();
    else this.#take(news);
    this.#tell();
  }

  #take({rev, branch, text, ops = [], conflicts = [], error = '', ...rest}) {
    if (error) { this.error = error; return; }                         // edits go on from what is shown
    if ('value' in rest) this.value = rest.value;
    for (const op of ops) apply(this, op);
    Object.assign(this, {rev, branch, text, conflicts, error});
  }

  #fetch(what, query, body, signal) {
    const path = this.path.split('/').map(encodeURIComponent).join('/');
    return request(this, `${what}/${path}?${this.query}${query}`, body, signal);
  }

  #tell() {
    try {
      if (this.unsaved) sessionStorage.setItem(this.key, JSON.stringify([this.rev, this.branch, this.#request, this.#ops, this.#resolved]));
      else sessionStorage.removeItem(this.key);
    } catch { /* more than the browser keeps: it is safe as long as the page is open */ }
    this.dispatchEvent(new Event('change'));
  }
}

export const newId = () => crypto.getRandomValues(new Uint32Array(4)).join('-');

// Let another function than `fetch` respond, for example a replica in this browser.
let send = (url, options) => fetch(url, options);
export function answerWith(other) { send = other; }

// Ask the server, with a body to change something. An error has its `status`.
export async function request({server, token}, url, body, signal) {
  const headers = token ? {authorization: `Bearer ${token}`} : {};
  if (body) headers['content-type'] = 'application/json';
  const method = body ? 'POST' : 'GET';
  const response = await send(new URL(`api/${url}`, server), {method, headers, signal, body: body && JSON.stringify(body)});
  if (response.ok) return response;
  const {error = response.statusText, hint = ''} = await response.json().catch(() => ({}));
  throw Object.assign(new Error(hint ? `${error} (${hint})` : error), {status: response.status});
}

// The pointer "" is the document itself, which is the member `value` of its holder.
const steps = pointer => ['value', ...pointer.split('/').slice(1).map(step => step.replaceAll('~1', '/').replaceAll('~0', '~'))];

function find(holder, pointer) {
  const path = steps(pointer), key = path.pop();
  return [path.reduce((place, step) => Object.hasOwn(place, step) ? place[step] : undefined, holder), key];
}

function has(holder, pointer) {
  const [place, key] = find(holder, pointer);
  return Boolean(place) && Object.hasOwn(place, key);
}

function take(holder, pointer) {
  const [place, key] = find(holder, pointer), value = place[key];
  if (Array.isArray(place)) place.splice(key, 1); else delete place[key];
  return value;
}

function put(holder, pointer, value) {
  const [place, key] = find(holder, pointer);
  if (Array.isArray(place)) place.splice(key === '-' ? place.length : key, 0, value);
  else Object.defineProperty(place, key, {value, writable: true, enumerable: true, configurable: true});   // __proto__ too
}

function apply(holder, {op, path, from, value}) {
  if (op === 'add') put(holder, path, value);
  else if (op === 'remove') take(holder, path);
  else if (op === 'move') put(holder, path, take(holder, from));
  else if (op === 'replace') {
    const [place, key] = find(holder, path);
    Object.defineProperty(place, key, {value, writable: true, enumerable: true, configurable: true});
  }
}
