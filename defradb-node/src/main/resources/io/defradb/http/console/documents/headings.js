// Creates the headings and tabs of collections and documents, and the note about the caller's rights.

import { labelField } from '../api/catalog.js';
import { address } from '../ui/address.js';
import { badge, element } from '../ui/dom.js';
import { clip, principalName, shorten } from '../ui/format.js';
import { icon } from '../ui/icons.js';
import { heading, tabs } from '../ui/layout.js';

export function mayWrite(collection, caller) {
  return !collection.isView && caller.write.includes(collection.name);
}

export function collectionHeading({ name }, view, parts) {
  return [heading(name, parts), tabs(view, ['Documents', address(['documents', name])], ['Fields and indexes', address(['collections', name])])];
}

export function linkToCollection({ name }) {
  return element('a', { class: 'above', href: address(['documents', name]) }, name);
}

export function documentHeading(collection, found, view, actions) {
  const { _docID: docID } = found;
  const label = found[labelField(collection)?.name];
  return [
    heading(label?.trim() ? clip(label) : shorten(docID), {
      above: linkToCollection(collection),
      beside: [found._deleted && badge('deleted', 'bad'), element('code', { class: 'faint' }, docID)],
      actions,
    }),
    tabs(view, ['Fields', address(['documents', collection.name, docID])], ['History', address(['history', docID])], ['Graph', address(['history', docID], { view: 'graph' })]),
  ];
}

/** Says that rights limit what is shown. The note depends only on the schema and the caller, so it reveals nothing about hidden documents. */
export function rightsNote({ name, version, fields, isView }, caller) {
  const who = caller.principal ? principalName(caller.principal) : 'anonymous callers';
  const hidable = fields.filter((field) => field.isProtected).map((field) => field.name);
  const hasPolicy = version.Policy && !caller.isNode;
  const sentences = caller.read.includes(name)
    ? [
        hasPolicy && `${name} has an access policy. You see only the documents that ${who} may read, and totals count only these.`,
        hasPolicy && hidable.length && `Values of ${hidable.join(', ')} may be hidden.`,
        !isView && !caller.write.includes(name) && 'Your roles do not allow changes.',
      ]
    : [`The documents are hidden, because no role of ${who} may read ${name}.`];
  const text = sentences.filter(Boolean).join(' ');
  return text ? element('p', { class: 'note rights' }, icon('lock'), text) : null;
}
