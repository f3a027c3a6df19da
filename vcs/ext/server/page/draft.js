// A file that isn't live: its edits stay in this window until you commit them.

import {address, ask} from './common.js';
import {LiveDocument, append, applied, newId, splice} from './live.js';

// A draft follows the server as a live document does, until its first edit. From then on, it holds
// back the changes of others. So `rev` stays the version that you edit, and the server merges.
// Its edits never reach the outbox, which is all that `save` and `unsaved` are about.
export class Draft extends LiveDocument {
  #ops = [];
  #sending; // the operations of a commit that waits for its response
  #stamp; // the id and time of the commit, which a retry must repeat to be recognized
  #isComposing = false;

  get isChanged() {
    return this.#ops.length > 0 || this.isCommitting;
  }

  get isCommitting() {
    return Boolean(this.#sending);
  }

  edit(...ops) {
    for (const op of ops) {
      const before = this.value;
      this.value = applied(before, op);
      append(this.#ops, this.text ? splice('', before, this.value) : op);
    }
    this.#stamp = undefined;
    this.#changed();
  }

  hold(held) {
    this.#isComposing = held;
    super.hold(held || this.isChanged);
  }

  // Make one commit of all edits, unless you say no to a question. If it throws, the draft stays.
  // What you type meanwhile is a new draft on top of that commit.
  async commit() {
    this.#stamp ??= {id: newId(), time: Date.now()};
    const edit = {...this.#stamp, rev: this.rev, message: `update ${this.path}`, ops: this.#ops};
    [this.#sending, this.#ops] = [this.#ops, []];
    this.#changed();
    try {
      const {branch} = await ask('status');
      const post = name =>
        ask(address(name, this.path, {text: Number(this.text)}), {...edit, branch});
      const isSwitched = branch && branch !== this.branch;
      if (isSwitched && !confirm(`The current branch is now ${branch}. Save to ${branch}?`)) return;
      const {warning} = this.text ? await post('syntax') : {};
      if (warning && !confirm(`${this.path} doesn't parse: ${warning}\n\nSave it anyway?`)) return;
      const {mine} = await post('documents');
      [this.rev, this.branch, this.#sending] = [mine, branch, []];
    } finally {
      [this.#ops, this.#sending] = [[...this.#sending, ...this.#ops], undefined];
      this.#changed();
    }
  }

  #changed() {
    this.hold(this.#isComposing);
    this.dispatchEvent(Object.assign(new Event('change'), {ops: []}));
  }
}
