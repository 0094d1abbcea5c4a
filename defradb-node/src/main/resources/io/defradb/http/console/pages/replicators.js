// Shows the progress of the replicators, and adds and removes them.

import { ask } from '../api/http.js';
import { wholeFilter } from '../documents/conditions.js';
import { go } from '../ui/address.js';
import { openDialog } from '../ui/dialog.js';
import { badge, button, checkbox, element, faint, labelled } from '../ui/dom.js';
import { count, counted, moment } from '../ui/format.js';
import { icon } from '../ui/icons.js';
import { card, empty } from '../ui/layout.js';
import { notify } from '../ui/messages.js';
import { noticeParts } from '../ui/notice.js';

const PROBLEMS_SHOWN_MAX = 10;

export function replicatorsCard(replicators, statuses, collections) {
  const add = button([icon('plus'), 'Add replicator'], () => openAddition(collections), { id: 'add-replicator', 'data-key': 'add' });
  const views = replicators.map((replicator) => replicatorView(replicator, statuses.find(({ ID }) => ID === replicator.Info.ID), collections));
  return card(['Replicators', add], ...(views.length ? views : [empty('No replicator pushes the changes of this node to a peer.')]));
}

function replicatorView({ Info, CollectionIDs, DocIDs, Filter, Trusted }, status, collections) {
  const names = CollectionIDs.map((id) => collections.find(({ version }) => version.CollectionID === id)?.name ?? id);
  const facts = [
    ['pushes', [...names, DocIDs && counted(DocIDs.length, 'single document')].filter(Boolean).join(', ')],
    ['address', element('code', {}, Info.Addrs.join(' '))],
    Filter && ['filter', element('code', {}, JSON.stringify(Filter))],
    status && ['progress', `${count(status.AcknowledgedSeq)} of ${count(status.LastSeq)} acknowledged, ${counted(status.Pending, 'document')} pending, ${count(status.RefusedDocuments)} rejected`],
    status?.LastSuccess && ['last success', moment(status.LastSuccess)],
  ];
  const problems = (status?.Problems ?? []).map((problem) => [problem.Cause, problem.Collection, problem.DocID, problem.Field, problem.Detail].filter(Boolean).join(' · '));
  const remove = button('Remove', () => confirmRemoval(Info), { class: 'small danger', 'aria-label': `Remove the replicator to ${Info.ID}`, 'data-key': Info.ID });
  return element(
    'div',
    { class: 'replicator' },
    element('div', { class: 'summary' }, element('code', {}, Info.ID), status && stateBadge(status.Connected, status.Lag), Trusted && badge('trusted'), remove),
    element('dl', {}, ...facts.filter(Boolean).flatMap(([name, value]) => [element('dt', {}, name), element('dd', {}, value)])),
    ...(problems.length ? problems : [status?.LastFailure]).slice(0, PROBLEMS_SHOWN_MAX).map((problem) => problem && element('p', { class: 'problem' }, ...noticeParts(problem))),
    problems.length > PROBLEMS_SHOWN_MAX && faint('defradb client p2p status lists more problems.'),
  );
}

export function stateBadge(isConnected, lag) {
  if (!lag) {
    return badge('up to date', 'good');
  }
  return isConnected ? badge('catching up', 'warn') : badge('not connected', 'bad');
}

function confirmRemoval(Info) {
  openDialog({
    title: 'Remove the replicator?',
    content: [element('p', {}, 'This node stops pushing changes to ', element('code', {}, Info.ID), '. The peer keeps what it has.')],
    action: 'Remove',
    isDangerous: true,
    submit: () => change('DELETE', { Info }, 'Removed the replicator.'),
  });
}

function openAddition(collections) {
  const peer = element('input', { id: 'peer', class: 'code', required: true, spellcheck: 'false', placeholder: '/ip4/192.0.2.1/tcp/9171/p2p/12D3KooW…' });
  const boxes = collections.filter(({ isView }) => !isView).map(({ name }) => checkbox(name, { value: name }));
  const filter = element('input', { class: 'code', spellcheck: 'false', placeholder: '{Order: {status: {_eq: "paid"}}}' });
  const trusted = checkbox('Trusted: also push protected documents that the peer may not read');
  const submit = () => {
    const Collections = boxes.map((box) => box.firstChild).filter(({ checked }) => checked).map(({ value }) => value);
    if (!Collections.length) {
      throw new Error('Choose at least one collection.');
    }
    // The node extends an existing replicator, which keeps its filter and trust if they are not given.
    const optional = { Filter: filter.value.trim() ? wholeFilter(filter.value) : undefined, Trusted: trusted.firstChild.checked || undefined };
    return change('POST', { Info: peerOf(peer.value.trim()), Collections, ...optional }, 'Added the replicator.');
  };
  openDialog({
    title: 'Add a replicator',
    content: [
      labelled('Peer', peer, 'An address from the Peers page of the other node.'),
      element('fieldset', { class: 'choices' }, element('legend', {}, 'Collections'), ...boxes),
      labelled('Filter by collection (optional)', filter),
      trusted,
    ],
    action: 'Add',
    submit,
  });
}

/** Takes the output of `p2p info`, a peer ID, or an address. */
function peerOf(text) {
  if (text.startsWith('{')) {
    return JSON.parse(text);
  }
  return text.startsWith('/') ? { ID: /\/p2p\/(\w+)$/.exec(text)?.[1] ?? '', Addrs: [text] } : { ID: text, Addrs: [] };
}

async function change(method, body, confirmation) {
  await ask('/p2p/replicators', { method, body: JSON.stringify(body) });
  notify(confirmation);
  go();
}
