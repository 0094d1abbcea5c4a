// Shows the documents that a document links to, and links to those that refer to it.

import { address } from '../ui/address.js';
import { element } from '../ui/dom.js';
import { card } from '../ui/layout.js';
import { valueView } from './value.js';

/** Returns null if the collection has no relations. */
export function relatedCard({ fields, referrers }, found) {
  const entries = [
    ...fields.filter(({ target }) => target).map((field) => [field.name.replace(/_id$/, ''), valueView(field, found[field.name])]),
    ...referrers.map(({ name, source, link }) => {
      const href = address(['documents', source.name], { where: JSON.stringify([[link.name, 'eq', found._docID]]) });
      return [name, element('a', { class: 'referrers', href }, `Show in ${source.name}`)];
    }),
  ];
  return entries.length ? card('Relations', element('dl', {}, ...entries.flatMap(([name, link]) => [element('dt', {}, name), element('dd', {}, link)]))) : null;
}
