// Says who has made a change, from its entry in the change feed.

import { element } from '../ui/dom.js';
import { principalName, shorten } from '../ui/format.js';

export function authorView({ origin, user, signer }) {
  const name = (text, title) => element('b', { title }, text);
  const signed = signer && `signed by ${signer}`;
  if (origin.kind === 'remote') {
    return element('span', { title: signed }, ...(signer ? ['by ', name(principalName(signer), signer), ' '] : []), 'from peer ', name(shorten(origin.peer), origin.peer));
  }
  if (origin.kind === 'ingest') {
    return element('span', { title: signed }, 'by connector ', name(origin.sink));
  }
  return user ? element('span', { title: signed }, 'by ', name(principalName(user), user)) : element('span', { title: signed }, 'on this node');
}
