// Shows a document as a form, which creates it or writes its changed fields.

import { findCollection } from '../api/catalog.js';
import { ChangedMeanwhile, createDocument, readDocument, updateDocument } from '../api/documents.js';
import { UnknownOutcome } from '../api/http.js';
import { toText } from '../api/values.js';
import { address, go, guard } from '../ui/address.js';
import { button, element, faint, fill } from '../ui/dom.js';
import { clip, counted } from '../ui/format.js';
import { card, heading } from '../ui/layout.js';
import { notify } from '../ui/messages.js';
import { confirmDeletion } from './deletion.js';
import { documentHeading, linkToCollection, mayWrite, rightsNote } from './headings.js';
import { fieldInput } from './inputs.js';
import { relatedCard } from './related.js';
import { nameLinks, valueView } from './value.js';

export async function show(page, context) {
  const { path: [name, docID], caller, signal } = context;
  const collection = findCollection(context.collections, name);
  if (docID === 'new') {
    fill(page, heading('New document', { above: linkToCollection(collection) }), element('div', { class: 'document' }, form(collection, null, true)));
    page.querySelector('input, textarea, select')?.focus();
    return;
  }
  const found = await readDocument(collection, docID, { signal });
  if (!found) {
    throw new Error(`${name} has no document ${docID} that you may read.`);
  }
  const isWritable = mayWrite(collection, caller) && !found._deleted;
  const remove = () => confirmDeletion(collection, [docID], () => leaveTo(address(['documents', name])));
  const json = element('pre', {}, JSON.stringify({ ...found, _deleted: undefined }, (key, value) => (typeof value === 'string' ? clip(value) : value), 2));
  const copy = navigator.clipboard && button('Copy', () => navigator.clipboard.writeText(JSON.stringify({ ...found, _deleted: undefined }, null, 2)).then(() => notify('Copied.')), { class: 'small' });
  fill(
    page,
    ...documentHeading(collection, found, 'Fields', [isWritable && button('Delete', remove, { id: 'delete', class: 'danger' })]),
    rightsNote(collection, caller),
    element('div', { class: 'document' }, form(collection, found, isWritable), element('div', {}, relatedCard(collection, found), card(['JSON', copy], json))),
  );
  await nameLinks(page, context);
}

function leaveTo(target) {
  guard(() => false);
  go(target);
}

/** Creates the form. `found` is null for a new document. */
function form(collection, found, isWritable) {
  const seen = found && { ...found };
  const rows = collection.fields.filter((field) => found || !field.isAutomatic).map((field) => fieldRow(field, found, isWritable));
  const changed = () => rows.filter(({ input }) => input?.isChanged());
  const summary = faint();
  const problem = element('p', { class: 'problem', role: 'alert' });
  const save = element('button', { id: 'save', class: 'main' }, found ? 'Save' : 'Create');
  const mark = () => {
    rows.forEach(({ row, input }) => row.classList.toggle('changed', Boolean(found && input?.isChanged())));
    summary.textContent = found && changed().length ? `${counted(changed().length, 'field')} changed` : '';
  };
  const onsubmit = async (event) => {
    event.preventDefault();
    if (save.ariaDisabled) {
      return;
    }
    save.ariaDisabled = 'true';
    problem.textContent = '';
    try {
      await write(collection, seen, changed().map(({ field, input }) => [field, input.read()]), save);
    } catch (error) {
      problem.textContent = error.message;
      if (error instanceof ChangedMeanwhile) {
        error.fields.forEach(({ name }) => (seen[name] = error.current[name]));
        problem.append(...error.fields.map((field) => ` ${field.name} is now ${clip(toText(field, seen[field.name])) || 'empty'}.`), ' Save again to overwrite that.');
      } else if (error instanceof UnknownOutcome) {
        const amounts = changed().filter(({ field }) => field.counter);
        amounts.forEach(({ input }) => input.clear()); // saving again must not add them twice
        mark();
        problem.append('. The changes may have been saved.', amounts.length ? ' Reload the page to see the totals before you add an amount again.' : '');
      }
    } finally {
      save.ariaDisabled = null;
    }
  };
  guard(() => changed().length > 0);
  const cancel = button(found ? 'Reset' : 'Cancel', () => leaveTo(found ? location.hash : address(['documents', collection.name])));
  return element(
    'form',
    { class: 'card fields', 'aria-label': 'Fields', onsubmit, oninput: mark },
    ...rows.map(({ row }) => row),
    isWritable && element('div', { class: 'saving' }, problem, element('div', { class: 'actions' }, save, cancel, summary)),
  );
}

/** Writes the changes, and shows the result unless the user has left the page of `control` meanwhile. */
async function write(collection, seen, changes, control) {
  if (seen && !changes.length) {
    notify('No field has changed.');
    return;
  }
  const docID = seen ? await updateDocument(collection, seen, changes).then(() => seen._docID) : await createDocument(collection, changes);
  notify(seen ? `Saved ${changes.map(([field]) => field.name).join(', ')}.` : 'Created the document.');
  if (control.isConnected) {
    leaveTo(address(['documents', collection.name, docID].filter(Boolean)));
  }
}

function fieldRow(field, found, isWritable) {
  const value = found ? found[field.name] : null;
  const input = isWritable && !(found && (field.isKey || field.isAutomatic)) ? fieldInput(field, value, !found) : null;
  const marks = [
    field.target?.name ?? field.type,
    field.counter,
    field.isKey && 'key',
    field.isProtected && 'may be hidden',
    !found && field.isGenerated && 'generated if null',
    !found && field.defaultValue !== null && `default ${clip(JSON.stringify(field.defaultValue))}`,
  ];
  const name = element(input ? 'label' : 'span', { for: input && `field-${field.name}` }, field.name, element('small', {}, marks.filter(Boolean).join(' · ')));
  const shown = input?.parts ?? [element('span', { class: 'fixed' }, value === null || field.target ? valueView(field, value) : toText(field, value))];
  return { field, input, row: element('div', { class: 'field' }, name, element('div', {}, ...shown)) };
}
