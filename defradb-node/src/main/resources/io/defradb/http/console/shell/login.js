// Shows who is logged in, and takes a token or an API key.

import { ask, token } from '../api/http.js';
import { go } from '../ui/address.js';
import { openDialog } from '../ui/dialog.js';
import { button, element, labelled } from '../ui/dom.js';
import { moment, principalName } from '../ui/format.js';
import { icon } from '../ui/icons.js';

/** Creates the button that names the caller, who is null if the node has rejected the login. */
export function loginButton(caller) {
  const name = caller?.principal ? principalName(caller.principal) : 'Not logged in';
  const expiry = caller?.validForMillis && Date.now() + caller.validForMillis;
  return button([icon('user'), element('span', {}, name)], () => openLogin(caller, expiry), { id: 'caller', class: 'quiet', title: caller?.principal || null });
}

function openLogin(caller, expiry) {
  const input = element('input', { id: 'token', type: 'password', autocomplete: 'off', required: true, autofocus: true });
  const logOut = () => {
    token.write('');
    go();
  };
  openDialog({
    title: 'Login',
    content: [
      caller?.principal ? describe(caller, expiry) : element('p', {}, 'Without a login, you see what everybody may read.'),
      labelled('Token or API key', input, `It stays in this browser tab. To create a token: defradb identity token FILE --url ${location.host}`),
      token.read() !== '' && button('Log out', logOut),
    ],
    action: 'Log in',
    submit: () => logIn(input.value.trim()),
  });
}

function describe({ principal, login }, expiry) {
  return element('p', {}, 'Logged in as ', element('code', {}, principal), ` (${login})${expiry ? ` until ${moment(expiry)}` : ''}.`);
}

/** Keeps the previous login if the node rejects the new one. */
async function logIn(text) {
  const previous = token.read();
  token.write(text);
  try {
    await ask('/node/caller');
  } catch (error) {
    token.write(previous);
    throw error;
  }
  go();
}
