// Shows the roles and API keys to an administrator, sets roles, and creates and revokes keys.

import { ask } from '../api/http.js';
import { go } from '../ui/address.js';
import { openDialog } from '../ui/dialog.js';
import { button, checkbox, element, labelled, table } from '../ui/dom.js';
import { moment, principalName } from '../ui/format.js';
import { icon } from '../ui/icons.js';
import { card, empty, heading } from '../ui/layout.js';
import { notify } from '../ui/messages.js';

export async function show(page, { collections, signal }) {
  page.append(heading('Roles and keys'));
  const [roles, keys] = await Promise.all([ask('/roles', { signal }), ask('/api-keys', { signal })]);
  page.append(rolesCard(roles, collections), keysCard(keys, roles));
}

function rolesCard(roles, collections) {
  const add = button([icon('plus'), 'New role'], () => openRole(collections), { id: 'add-role' });
  const row = (role) => [
    role.name,
    role.read.join(', '),
    role.write.join(', '),
    role.principals.map(principalName).join(', '),
    role.fleet ? 'in fleet.yaml' : button('Edit', () => openRole(collections, role), { class: 'small', 'aria-label': `Edit the role ${role.name}` }),
  ];
  return card(['Roles', add], roles.length ? table('Roles', ['role', 'reads', 'writes', 'granted to', 'action'], roles.map(row)) : empty('The node has no roles.'));
}

function keysCard(keys, roles) {
  const add = button([icon('plus'), 'New key'], () => openKey(roles), { id: 'add-key' });
  const row = (key) => [
    key.name,
    [...key.roles, ...(key.granted ?? [])].join(', '),
    moment(key.created),
    key.expires ? moment(key.expires) : 'never',
    button('Revoke', () => confirmRevocation(key), { class: 'small danger', 'aria-label': `Revoke the key ${key.id} of ${key.name}` }),
  ];
  return card(['API keys', add], keys.length ? table('API keys', ['name', 'rights', 'created', 'expires', 'action'], keys.map(row)) : empty('The node has no API keys.'));
}

/** Returns a group of checkboxes, and a function that returns the chosen values. */
function choices(legend, values, chosen = []) {
  const boxes = [...new Set([...values, ...chosen])].map((value) => checkbox(value === '*' ? 'all collections' : value, { value, name: legend, checked: chosen.includes(value) }));
  const read = () => boxes.map((box) => box.firstChild).filter(({ checked }) => checked).map(({ value }) => value);
  return [element('fieldset', { class: 'choices' }, element('legend', {}, legend), ...boxes), read];
}

function openRole(collections, role) {
  const name = element('input', { id: 'name', required: true, value: role?.name, readonly: Boolean(role) });
  const names = ['*', ...collections.map((collection) => collection.name)];
  const [reads, read] = choices('Reads', names, role?.read);
  const [writes, write] = choices('Writes', names, role?.write);
  const submit = async () => {
    const wanted = name.value.trim();
    if (!role && (await ask('/roles')).some((other) => other.name === wanted)) {
      throw new Error('A role has this name. Edit that role, or choose another name.');
    }
    await change('PUT', `/roles/${encodeURIComponent(wanted)}`, { read: read(), write: write() }, 'Saved the role.');
  };
  openDialog({ title: role ? 'Edit the role' : 'New role', content: [labelled('Name', name), reads, writes], action: 'Save', submit });
}

function openKey(roles) {
  const name = element('input', { id: 'name', required: true });
  const lifetime = element('input', { placeholder: '90d' });
  const [boxes, chosen] = choices('Roles', roles.map((role) => role.name));
  const submit = async () => {
    const { key, warning } = await change('POST', '/api-keys', { name: name.value.trim(), roles: chosen(), expiresIn: lifetime.value.trim() || undefined }, 'Created the key.');
    openDialog({ title: 'The new key', content: [element('p', {}, 'Copy it now, because the node does not store it.'), element('pre', { id: 'new-key' }, key), warning && element('p', {}, warning)] });
  };
  openDialog({ title: 'New API key', content: [labelled('Name', name), boxes, labelled('Lifetime (optional)', lifetime)], action: 'Create', submit });
}

function confirmRevocation({ id, name }) {
  openDialog({
    title: `Revoke the key of ${name}?`,
    content: [element('p', {}, 'Programs with this key lose their access at once.')],
    action: 'Revoke',
    isDangerous: true,
    submit: () => change('DELETE', `/api-keys/${encodeURIComponent(id)}`, undefined, 'Revoked the key.'),
  });
}

async function change(method, path, body, confirmation) {
  const result = await ask(path, { method, body: JSON.stringify(body) });
  notify(result.warning ? `${confirmation} Warning: ${result.warning}.` : confirmation);
  go();
  return result;
}
