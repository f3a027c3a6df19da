// A file that isn't live: its edits stay in this window until you commit them.

import {deadline, sendCommit} from './commit.js';
import {address, ask} from './common.js';
import {
  LiveDocument,
  append,
  applied,
  followedConflicts,
  newId,
  serverTime,
  splice,
} from './live.js';

// A draft follows the server as a live document does, until its first edit. From then on, it holds
// back the changes of others. So `rev` stays the version that you edit, and the server merges.
// Its edits never reach the outbox, which is all that `save` and `unsaved` are about.
export class Draft extends LiveDocument {
  isCommitting = false;
  message = ''; // of the next commit, if you have typed one
  #ops = [];
  #unconfirmed; // a request that the server may have committed, although we have no response
  #isComposing = false;

  get isChanged() {
    return this.#ops.length > 0 || Boolean(this.#unconfirmed) || this.isCommitting;
  }

  edit(...ops) {
    this.keepText();
    this.conflicts = followedConflicts(this.conflicts, this.value, ops);
    for (const op of ops) {
      const before = this.value;
      this.value = applied(before, op);
      append(this.#ops, this.text ? splice('', before, this.value) : op);
    }
    this.#changed(ops);
  }

  hold(held) {
    this.#isComposing = held;
    super.hold(held || this.isChanged);
  }

  // Make one commit of all edits, unless you say no to a question. If it throws, the draft stays.
  // What you type meanwhile is a new draft on top of that commit.
  async commit() {
    let ops = this.#ops;
    [this.#ops, this.isCommitting] = [[], true];
    this.#changed();
    try {
      // Repeat it as it was, so that the server recognizes it, and applies no edit twice.
      if (this.#unconfirmed) await this.#send();
      const request = ops.length > 0 && (await this.#approvedRequest(ops));
      if (!request) return;
      [this.#unconfirmed, ops] = [request, []];
      await this.#send();
    } catch (error) {
      if (this.#unconfirmed && isRejection(error))
        [ops, this.#unconfirmed] = [[...this.#unconfirmed.ops, ...ops], undefined];
      throw error;
    } finally {
      [this.#ops, this.isCommitting] = [[...ops, ...this.#ops], false];
      this.#changed();
    }
  }

  // Return the request that commits some edits, or nothing if you say no to a question.
  async #approvedRequest(ops) {
    const {branch} = await ask('status', undefined, {signal: deadline()});
    const isSwitched = branch && branch !== this.branch;
    if (isSwitched && !confirm(`The current branch is now ${branch}. Save to ${branch}?`)) return;
    const message = this.message.trim() || `update ${this.path}`;
    const request = {id: newId(), time: serverTime(), rev: this.rev, message, ops, branch};
    const {warning} = this.text
      ? await ask(this.#address('syntax'), request, {signal: deadline()})
      : {};
    if (warning && !confirm(`${this.path} doesn't parse: ${warning}\n\nSave it anyway?`)) return;
    return request;
  }

  async #send() {
    const response = await sendCommit(this.#address('documents'), this.#unconfirmed);
    if (this.message.trim() === this.#unconfirmed.message) this.message = '';
    [this.branch, this.#unconfirmed] = [this.#unconfirmed.branch, undefined];
    this.continueFrom(response);
  }

  #address(name) {
    return address(name, this.path, {text: Number(this.text)});
  }

  #changed(own = []) {
    this.dispatchEvent(Object.assign(new Event('change'), {ops: [], own}));
    this.hold(this.#isComposing); // afterwards, because that also reports a change
  }
}

// Return whether the server has looked at a request, and has not committed it.
const isRejection = ({status}) => status < 500 && ![401, 408, 429].includes(status);
