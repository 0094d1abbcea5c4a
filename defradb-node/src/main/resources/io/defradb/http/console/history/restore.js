// Restores earlier values by writing them as a new change.

import { updateDocument } from '../api/documents.js';
import { areEqual } from '../api/json.js';
import { mayWrite } from '../documents/headings.js';
import { nameLinks, valueView } from '../documents/value.js';
import { go } from '../ui/address.js';
import { openDialog } from '../ui/dialog.js';
import { button, element, table } from '../ui/dom.js';
import { notify } from '../ui/messages.js';

/** Takes pairs of a field and its earlier value. Returns null if there is nothing to restore. Counters are sums of all changes, so they stay. */
export function restoreButton(label, values, context) {
  const { collection, found, caller } = context;
  const differing = values.filter(([field, value]) => !field.counter && !field.isKey && !field.isAutomatic && !areEqual(value, found[field.name]));
  if (!differing.length || found._deleted || !mayWrite(collection, caller)) {
    return null;
  }
  const names = differing.map(([field]) => field.name).join(', ');
  const open = () => {
    const dialog = openDialog({
      title: 'Restore earlier values?',
      content: [
        table('Values to restore', ['field', 'now', 'restored'], differing.map(([field, value]) => [field.name, valueView(field, found[field.name]), valueView(field, value)])),
        element('p', { class: 'faint' }, 'This adds a change to the history. Other fields and counters keep their values.'),
      ],
      action: 'Restore',
      submit: async () => {
        await updateDocument(collection, found, differing.map(([field, value]) => [field, JSON.stringify(value)]));
        notify(`Restored ${names}.`);
        go();
      },
    });
    nameLinks(dialog, context);
  };
  return button(label, open, { class: 'small restore', title: `Restores ${names}` });
}
