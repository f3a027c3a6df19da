// Signing in and out. A token is stored only after the server has accepted it.

import {$, session} from './common.js';
import {
  closeDocument,
  discardRefused,
  discardUnsent,
  mayLeave,
  saveEverything,
  useToken,
} from './editor.js';
import {request} from './live.js';

// One origin may have many repositories, each below its own path and with its own tokens.
const KEY = `pyvcs:token${new URL('.', location).pathname.slice(0, -1)}`;

// A browser refuses to send other characters in a header.
const canBeSent = token => /^[ -~]*$/.test(token);

// Sign in with the token in the page's address, or else with the stored one.
export async function resumeSession() {
  const stored = localStorage.getItem(KEY) ?? '';
  session.token = canBeSent(stored) ? stored : '';
  const given = new URLSearchParams(location.hash.slice(1)).get('token');
  if (!given) return;
  history.replaceState(null, '', '#/');
  await signIn(given).catch(askForToken);
}

async function signIn(token) {
  if (!canBeSent(token))
    throw new Error('this is not a token; paste it without quotes or other text around it');
  await request({server: session.server, token}, 'status').catch(error => {
    if (error.status !== 503) throw error; // That isn't the fault of the token, as during a rebase.
  });
  localStorage.setItem(KEY, token);
  use(token);
}

function use(token) {
  session.token = token;
  useToken(token);
}

// Open the dialog, with the `error` that a token has met, if any.
export function askForToken(error, {isWanted = false} = {}) {
  if ($('login').open) return;
  showProblem(error);
  $('login').showModal();
  // If the page was in use, you may still be typing. Neither your words nor Tab must reach the box.
  if (session.status && !isWanted) $('login-help').focus();
}

// Correct the menu after the server has refused a token that it used to accept.
export function showRefusedToken() {
  if (session.token) $('who').textContent = 'Your token is no longer valid.';
}

function showProblem(error) {
  const reason = error instanceof TypeError ? 'the server does not respond' : error?.message;
  $('login-problem').textContent = error ? `Not signed in: ${reason}.` : '';
}

// Say who you are, and why you can't edit.
export function showAccount({owner, name, branch, may_edit: mayEdit}) {
  const isSignedIn = Boolean(session.token);
  const who = isSignedIn ? `Signed in as ${name}.` : 'You are not signed in, so you can only read.';
  const limit = isSignedIn && branch && !mayEdit;
  $('account').hidden = owner;
  $('who').textContent = limit ? `${who} Your token may read ${branch}, but not edit it.` : who;
  $('sign').textContent = isSignedIn ? 'Sign out' : 'Sign in';
}

async function signOut() {
  const paths = (await saveEverything()).join(', ');
  if (paths && !confirm(`Your last edits of ${paths} are not saved. Discard them, and sign out?`))
    return;
  if (!mayLeave()) return;
  discardUnsent();
  discardRefused();
  closeDocument();
  localStorage.removeItem(KEY);
  location.reload();
}

$('sign').onclick = () =>
  session.token && session.status ? signOut() : askForToken(undefined, {isWanted: true});
$('login').querySelector('form').onsubmit = async event => {
  event.preventDefault();
  try {
    await signIn($('token').value.trim());
  } catch (error) {
    showProblem(error);
    return $('token').select();
  }
  $('token').value = '';
  $('login').close();
  session.dispatchEvent(new Event('account'));
};
// You have signed out in another tab. This one may have a draft, so it isn't loaded again.
addEventListener('storage', ({key, newValue}) => {
  if (key !== KEY || newValue !== null) return;
  use('');
  discardUnsent();
  showAccount(session.status ?? {});
  session.dispatchEvent(new Event('account'));
});
