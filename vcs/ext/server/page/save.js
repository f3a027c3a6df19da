// The bar above a draft, with a message, Save and Cancel.

import {failureText} from './commit.js';
import {$, button, counted, link, session, span} from './common.js';
import {element} from './form.js';

const UNDONE =
  'Not saved: the version that you are editing was undone, or its branch is gone. ' +
  'Copy your changes, reload this page, and make them again.';

// Commit a draft, or show why that fails. The arguments are those of `saveBar`.
export async function saveDraft(draft, body, failure) {
  const invalid = body.querySelector('input:invalid');
  if (invalid) return invalid.reportValidity();
  failure.textContent = '';
  try {
    await draft.commit();
  } catch (error) {
    const kept = `${failureText('saved', error)}. Your changes are still here.`;
    failure.textContent = error.status === 404 ? UNDONE : kept;
    if (error.status === 401) session.dispatchEvent(new Event('login'));
  }
}

// Return the bar for a draft whose fields are in `body`. Errors go into the element `failure`.
export function saveBar(draft, body, failure) {
  const note = span('soft'),
    count = span('');
  const save = button('Save', () => saveDraft(draft, body, failure), {
    id: 'save',
    className: 'primary',
    title: 'Ctrl-S or Cmd-S',
  });
  const message = element('input', {
    ariaLabel: 'Commit message',
    placeholder: 'Message (optional)',
    oninput: () => {
      draft.message = message.value;
    },
    onkeydown: event => {
      if (event.key === 'Enter' && !event.isComposing) save.click();
    },
  });
  const cancel = button('Cancel', () => {
    location.hash = link('tree', draft.path); // the page then asks, as it does for any link
  });
  // In a long file, the card of a conflict is out of sight.
  const conflicts = element(
    'p',
    {className: 'said warn', role: 'status'},
    count,
    button('Show', () => document.querySelector('.conflict')?.scrollIntoView({block: 'center'})),
  );
  const update = () => {
    const also = session.status.worktree ? ', and updates your files' : '';
    note.textContent = `Saving makes a commit on ${draft.branch || session.status.branch}${also}.`;
    if (message.value !== draft.message) message.value = draft.message;
    save.disabled = !draft.isChanged || draft.isCommitting;
    conflicts.hidden = !draft.conflicts.length;
    count.textContent = `This file has ${counted(draft.conflicts.length, 'conflict')}.`;
  };
  draft.addEventListener('change', update);
  update();
  return element(
    'div',
    {className: 'save'},
    message,
    span('actions', cancel, save),
    note,
    failure,
    conflicts,
  );
}

addEventListener('keydown', event => {
  const hasModifier = (event.ctrlKey || event.metaKey) && !event.shiftKey && !event.altKey;
  if (!hasModifier || event.key.toLowerCase() !== 's' || !$('save')) return;
  event.preventDefault(); // the browser would offer to save the page
  $('save').click();
});
