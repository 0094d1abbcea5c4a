// Draws the navigation. On a narrow screen it is a bar whose button opens the menu.

import { address, go } from '../ui/address.js';
import { button, element, fill } from '../ui/dom.js';
import { icon } from '../ui/icons.js';
import { loginButton } from './login.js';
import { toggleTheme } from './theme.js';

const SECTIONS = { overview: 'Overview', query: 'Query', collections: 'Schema', feed: 'Changes', peers: 'Peers', fleet: 'Fleet', logins: 'Roles and keys' };

export function drawSidebar({ section, path, caller, collections }) {
  const open = ['documents', 'collections'].includes(section) ? path[0] : undefined;
  const link = (href, picture, label, isCurrent) => element('a', { href, 'aria-current': isCurrent && 'page', 'data-key': href }, icon(picture), element('span', {}, label));
  const menu = button(icon('menu'), () => (menu.ariaExpanded = String(menu.ariaExpanded !== 'true')), { id: 'menu', class: 'quiet', 'aria-label': 'Menu', 'aria-expanded': 'false' });
  fill(
    document.getElementById('sidebar'),
    element('div', { class: 'brand' }, icon('logo'), element('div', {}, element('b', {}, 'DefraDB'), element('small', {}, location.host)), menu),
    finder(collections),
    element(
      'nav',
      { 'aria-label': 'Pages' },
      ...Object.entries(SECTIONS).map(([name, label]) => link(`#${name}`, name, label, name === section && !open)),
      collections.length > 0 && element('p', {}, 'Collections'),
      ...collections.map(({ name }) => link(address(['documents', name]), caller.read.includes(name) ? 'table' : 'lock', name, name === open)),
    ),
    element('div', { class: 'foot' }, loginButton(caller), button(icon('theme'), toggleTheme, { id: 'theme', class: 'quiet', 'aria-label': 'Switch between light and dark' })),
  );
}

/** Creates the field that opens a collection by a part of its name, or a document by its DocID. */
function finder(collections) {
  const input = element('input', { id: 'find', list: 'names', placeholder: 'Collection or DocID', 'aria-label': 'Go to a collection or DocID', 'aria-keyshortcuts': 'Control+K', autocomplete: 'off', required: true, 'data-key': 'find' });
  const onsubmit = (event) => {
    event.preventDefault();
    const text = input.value.trim();
    const found = collections.find(({ name }) => name === text) ?? collections.find(({ name }) => name.toLowerCase().includes(text.toLowerCase()));
    go(address(text.startsWith('bae-') ? ['history', text] : ['documents', found?.name ?? text]));
  };
  return element('form', { role: 'search', onsubmit }, input, element('datalist', { id: 'names' }, ...collections.map(({ name }) => element('option', { value: name }))));
}
