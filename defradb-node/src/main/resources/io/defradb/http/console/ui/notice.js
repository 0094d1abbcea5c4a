// Shows a notice of the node, with its commands as code and its documents as links.

import { address } from './address.js';
import { element } from './dom.js';
import { shorten } from './format.js';

const MARKED = /(`[^`]+`|bae-[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12})/;

/** Returns the parts of a text, for the content of an element. */
export function noticeParts(text) {
  return text.split(MARKED).map((part, i) => {
    if (i % 2 === 0) {
      return part;
    }
    return part.startsWith('`') ? element('code', {}, part.slice(1, -1)) : element('a', { class: 'id', href: address(['history', part]), title: part }, shorten(part));
  });
}
