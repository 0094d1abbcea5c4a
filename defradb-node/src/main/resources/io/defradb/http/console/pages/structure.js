// Shows the fields of a collection, and creates and drops its indexes.

import { findCollection } from '../api/catalog.js';
import { ask } from '../api/http.js';
import { collectionHeading } from '../documents/headings.js';
import { address, go } from '../ui/address.js';
import { openDialog } from '../ui/dialog.js';
import { badge, button, checkbox, element, faint, forScreenReaders, labelled, select, table } from '../ui/dom.js';
import { icon } from '../ui/icons.js';
import { card, empty } from '../ui/layout.js';
import { notify } from '../ui/messages.js';

export async function show(page, { path, parameters, collections }) {
  const collection = findCollection(collections, path[0]);
  const indexes = collection.version.Indexes ?? [];
  const create = button([icon('plus'), 'Create index'], () => openCreation(collection), { id: 'create-index' });
  const rows = [
    ...collection.fields.map(fieldRow),
    ...collection.referrers.map(({ name, source, link }) => [name, linkTo(source), faint(`stored in ${source.name}.${link.name}`)]),
  ];
  page.append(...collectionHeading(collection, 'Fields and indexes'), card('Fields', table('Fields', ['name', 'type', 'details'], rows)));
  if (!collection.isView) {
    const heads = ['name', 'fields', 'unique', forScreenReaders('actions')];
    page.append(card(['Indexes', create], indexes.length ? table('Indexes', heads, indexes.map((index) => indexRow(collection, index))) : empty('This collection has no indexes.')));
  }
  if (parameters.has('index')) {
    openCreation(collection, parameters.get('index'));
  }
}

function linkTo({ name }) {
  return element('a', { href: address(['collections', name]) }, name);
}

function fieldRow({ name, type, target, counter, isKey, isGenerated, isProtected, defaultValue }) {
  const marks = [isKey && 'key', isGenerated && 'generated', counter, isProtected && 'protected', defaultValue !== null && `default ${JSON.stringify(defaultValue)}`];
  return [name, target ? linkTo(target) : element('code', {}, type), element('span', { class: 'marked' }, ...marks.filter(Boolean).map((mark) => badge(mark)))];
}

function indexRow(collection, { Name, Fields, Unique }) {
  const drop = () => openDialog({
    title: `Drop the index ${Name}?`,
    content: [element('p', {}, Unique ? 'The node will then accept duplicate values, and queries may become slower.' : 'The documents stay. Queries may become slower.')],
    action: 'Drop',
    isDangerous: true,
    submit: () => change(collection, `/${encodeURIComponent(Name)}`, { method: 'DELETE' }, 'Dropped the index.'),
  });
  const fields = Fields.map((field) => field.Name + (field.Descending ? ' (descending)' : '')).join(', ');
  return [Name, fields, Unique ? 'yes' : 'no', button('Drop', drop, { class: 'small danger', 'aria-label': `Drop ${Name}` })];
}

function openCreation(collection, first) {
  const part = (chosen) => element(
    'div',
    { class: 'condition' },
    select({ 'aria-label': 'Field' }, collection.fields.map(({ name }) => [name, name]), chosen),
    select({ 'aria-label': 'Direction' }, [['', 'ascending'], ['descending', 'descending']]),
    button(icon('close'), ({ currentTarget }) => parts.children.length > 1 && currentTarget.parentNode.remove(), { class: 'quiet', 'aria-label': 'Remove this field' }),
  );
  const parts = element('div', { class: 'conditions' }, part(first));
  const unique = checkbox('Unique: reject documents with the same values');
  const name = element('input', { placeholder: 'derived from the fields' });
  const submit = () => {
    const Fields = [...parts.children].map(({ children: [field, direction] }) => ({ Name: field.value, Descending: direction.value !== '' }));
    const body = JSON.stringify({ Name: name.value.trim(), Fields, Unique: unique.firstChild.checked });
    return change(collection, '', { method: 'POST', body }, 'Created the index.');
  };
  const more = button([icon('plus'), 'Add a field'], () => parts.appendChild(part()).firstChild.focus(), { class: 'small' });
  openDialog({ title: `Create an index on ${collection.name}`, content: [parts, more, unique, labelled('Name', name)], action: 'Create', submit });
}

async function change({ name }, path, options, confirmation) {
  await ask(`/collections/${name}/indexes${path}`, options);
  notify(confirmation);
  if (location.hash.startsWith(address(['collections', name]))) { // a large index takes time, and the user may have left
    go(address(['collections', name]));
  }
}
