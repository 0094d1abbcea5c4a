// Shows the replicators, the undelivered writes, how peers reach the node and are connected, and its subscriptions.

import { ask } from '../api/http.js';
import { element, table, update } from '../ui/dom.js';
import { shorten } from '../ui/format.js';
import { card, empty, heading } from '../ui/layout.js';
import { poll } from '../ui/poll.js';
import { accountCard } from './account.js';
import { replicatorsCard } from './replicators.js';

const AGAIN_MILLIS = 2000;

export async function show(page, { collections, signal }) {
  const outdated = element('span', { class: 'problem', role: 'alert' });
  const hosts = Array.from({ length: 5 }, () => element('div'));
  const draw = async () => {
    const paths = ['info', 'reach', 'status', 'account', 'replicators', 'collections', 'documents'];
    const [info, reach, status, account, replicators, ...subscribed] = await Promise.all(paths.map((path) => ask(`/p2p/${path}`, { signal })));
    const cards = [replicatorsCard(replicators, status, collections), accountCard(account), ownCard(info, reach), connectionsCard(reach.Connections), subscriptionsCard(subscribed.flat(), collections)];
    cards.forEach((made, i) => update(hosts[i], made));
    outdated.textContent = '';
  };
  page.append(heading('Peers', { beside: [outdated] }), ...hosts);
  await draw();
  await poll(AGAIN_MILLIS, signal, draw, (error) => (outdated.textContent = `This page is outdated. ${error.message}`));
}

function ownCard({ ID, Addrs }, { Notes }) {
  const addresses = Addrs.length ? Addrs.map((address) => (address.endsWith(ID) ? address : `${address}/p2p/${ID}`)) : [ID];
  return card('This node', ...addresses.map((address) => element('p', {}, element('code', {}, address))), ...Notes.map((text) => element('p', { class: 'faint' }, text)));
}

function connectionsCard(connections) {
  const row = ({ ID, Relayed, Addr }) => [element('code', { title: ID }, shorten(ID)), Relayed ? 'through a relay' : 'direct', element('code', {}, Addr)];
  return card('Connected peers', connections.length ? table('Connected peers', ['peer', 'way', 'address'], connections.map(row)) : empty('No peer is connected.'));
}

function subscriptionsCard(ids, collections) {
  const names = ids.map((id) => collections.find(({ version }) => version.CollectionID === id)?.name ?? id);
  return card('Subscriptions', names.length ? element('pre', {}, names.join('\n')) : empty('This node subscribes to no collection or document of its peers.'));
}
