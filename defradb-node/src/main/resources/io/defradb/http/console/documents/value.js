// Shows the value of a field as text, or as a link to a related document.

import { readLabels } from '../api/documents.js';
import { isStructured, toText } from '../api/values.js';
import { address } from '../ui/address.js';
import { element } from '../ui/dom.js';
import { clip, shorten } from '../ui/format.js';

export function valueView(field, value) {
  if (value === null || value === '') {
    return element('span', { class: 'null' }, value === '' ? 'empty' : field.isProtected ? 'null or hidden' : 'null');
  }
  if (field.target) {
    return element('a', { class: 'related id', href: address(['documents', field.target.name, value]), title: value, 'data-target': field.target.name }, shorten(value));
  }
  return element(isStructured(field) || field.type === 'Blob' ? 'code' : 'bdi', {}, clip(toText(field, value)));
}

/** Replaces the DocIDs in the links below `host` by the names of their documents. A link keeps its DocID if that fails. */
export function nameLinks(host, { collections, caller, signal }) {
  const named = collections.filter(({ name }) => caller.read.includes(name)).map(async (target) => {
    const links = [...host.querySelectorAll(`a.related.id[data-target="${target.name}"]`)];
    const labels = await readLabels(target, [...new Set(links.map(({ title }) => title))], { signal });
    for (const link of links.filter(({ title }) => labels.get(title)?.trim())) {
      link.textContent = clip(labels.get(link.title));
      link.classList.remove('id');
    }
  });
  return Promise.allSettled(named);
}
