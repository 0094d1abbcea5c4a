// Deletes documents after a confirmation.

import { deleteDocuments } from '../api/documents.js';
import { openDialog } from '../ui/dialog.js';
import { element } from '../ui/dom.js';
import { counted } from '../ui/format.js';
import { notify } from '../ui/messages.js';

export function confirmDeletion(collection, docIDs, onDeleted) {
  openDialog({
    title: `Delete ${counted(docIDs.length, 'document')} of ${collection.name}?`,
    content: [element('p', {}, 'A deletion cannot be undone, and reaches the peers of this node. The history stays readable.')],
    action: 'Delete',
    isDangerous: true,
    submit: async () => {
      notify(`Deleted ${counted(await deleteDocuments(collection, docIDs), 'document')}.`);
      onDeleted();
    },
  });
}
