// Deletes documents after a confirmation, which names the documents that refer to them.

import { labelField } from '../api/catalog.js';
import { deleteDocuments } from '../api/documents.js';
import { countDocuments, readPage } from '../api/paging.js';
import { address } from '../ui/address.js';
import { openDialog } from '../ui/dialog.js';
import { element, fill } from '../ui/dom.js';
import { clip, counted, shorten } from '../ui/format.js';
import { notify } from '../ui/messages.js';

const REFERRERS_SHOWN_MAX = 5;

export function confirmDeletion(collection, docIDs, onDeleted) {
  const referrers = element('div', { id: 'referrers', role: 'status' }, collection.referrers.length > 0 && element('p', {}, 'Searching for references…'));
  Promise.all(collection.referrers.map((relation) => referrersView(relation, docIDs))).then((views) => fill(referrers, ...views));
  openDialog({
    title: `Delete ${counted(docIDs.length, 'document')} of ${collection.name}?`,
    content: [element('p', {}, 'A deletion cannot be undone, and reaches the peers of this node. The history stays readable.'), referrers],
    action: 'Delete',
    isDangerous: true,
    submit: async () => {
      notify(`Deleted ${counted(await deleteDocuments(collection, docIDs), 'document')}.`);
      onDeleted();
    },
  });
}

/** Returns null if no remaining document refers to the DocIDs by this relation. */
async function referrersView({ source, link }, docIDs) {
  const label = labelField(source);
  const selection = { collection: source, fields: label ? [label] : [], conditions: [{ [link.name]: { _in: docIDs } }, { _docID: { _nin: docIDs } }] };
  try {
    const rows = await readPage(selection, null, REFERRERS_SHOWN_MAX);
    const total = rows.length < REFERRERS_SHOWN_MAX ? rows.length : await countDocuments(selection);
    const links = rows.flatMap((row, i) => [i > 0 && ', ', element('a', { href: address(['documents', source.name, row._docID]) }, clip((label && row[label.name]) || shorten(row._docID)))]);
    const finding = `${counted(total, 'document')} of ${source.name} will refer to a deleted ${link.name.replace(/_id$/, '')}: `;
    return total ? element('p', {}, finding, ...links, total > rows.length && ', …') : null;
  } catch (error) {
    return element('p', { class: 'problem' }, `${source.name} could not be searched for references: ${error.message}`);
  }
}
