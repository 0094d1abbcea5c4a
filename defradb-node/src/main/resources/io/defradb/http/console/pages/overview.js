// Shows the node's health, its load and disk, the lag of peers and connectors, and the sizes of collections.

import { countDocuments } from '../api/paging.js';
import { metric, rates, series, takeSample } from '../api/samples.js';
import { address } from '../ui/address.js';
import { chart } from '../ui/chart.js';
import { badge, element, faint, fill, table, update } from '../ui/dom.js';
import { age, bytes, count, counted, principalName, shorten } from '../ui/format.js';
import { icon } from '../ui/icons.js';
import { card, empty, heading, note } from '../ui/layout.js';
import { poll } from '../ui/poll.js';
import { stateBadge } from './replicators.js';

const AGAIN_MILLIS = 2000;
const ROWS_MAX = 12;

export async function show(page, context) {
  const denied = new Set();
  const health = element('span', { id: 'health', role: 'status' });
  const uptime = faint();
  const [problem, figures] = [element('div'), element('div')];
  const drawHealth = (label, failure) => {
    update(health, badge(label, failure ? 'bad' : 'good'));
    update(problem, failure && element('p', { class: 'note bad' }, failure));
  };
  const draw = async () => {
    const now = await takeSample(denied, context.signal);
    drawHealth(now.failure ? 'Failing' : 'Healthy', now.failure);
    uptime.textContent = now.metrics.size ? `running for ${age(metric(now, 'uptime_seconds'))}` : '';
    figures.inert = false;
    fill(
      figures,
      element('div', { class: 'tiles' }, ...tiles(now)),
      denied.has('metrics') ? note('Disk, memory and lag need the permission metrics-read.') : element('div', { class: 'halves' }, peersCard(now), connectorsCard(now, denied)),
      connectedCard(now),
    );
  };
  const fail = (error) => {
    drawHealth(error.status ? 'Unknown' : 'Unreachable', error.message);
    uptime.textContent = '';
    figures.inert = true;
  };
  page.append(heading('Overview', { beside: [health, uptime] }), problem, figures);
  await draw().catch(fail);
  page.append(collectionsCard(context));
  await poll(AGAIN_MILLIS, context.signal, draw, fail);
}

function perSecond(rate) {
  return `${count(rate < 10 ? Math.round(rate * 10) / 10 : Math.round(rate))}/s`;
}

function latest(points, format) {
  return points.length ? format(points.at(-1).value) : '…';
}

function tiles(now) {
  const tile = (label, points, format, detail) =>
    element('section', { class: 'card tile' }, element('h2', {}, label), element('b', {}, latest(points, format)), faint(detail), chart(label, points, format));
  const of = (name) => (sample) => metric(sample, name);
  const free = metric(now, 'store_free_bytes');
  const writes = tile('Writes', rates((sample) => sample.feed?.newestSeq), perSecond, now.feed && `${counted(now.feed.newestSeq, 'change')} in all`);
  if (!now.metrics.size) {
    return [writes];
  }
  return [
    writes,
    tile('Requests', rates(of('http_requests_total')), perSecond, counted(metric(now, 'http_connections'), 'open connection')),
    tile(free === undefined ? 'Store' : 'Disk', series(of('store_bytes')), bytes, free === undefined ? 'in memory' : `${bytes(free)} free`),
    tile('Memory', series(of('heap_used_bytes')), bytes, 'of the Java heap in use'),
  ];
}

function lagRow(name, state, label, points, format) {
  return element('div', { class: 'lag' }, element('div', {}, name, state), chart(label, points, format), element('b', {}, latest(points, format)));
}

function behind(lag) {
  return `${count(lag)} behind`;
}

/** Returns pairs of a label and its lag. If there are too many, those with the greatest lag are kept. */
function laggards(now, name) {
  return [...(now.metrics.get(name) ?? [])].sort((a, b) => b[1] - a[1]).slice(0, ROWS_MAX).sort((a, b) => a[0].localeCompare(b[0]));
}

function omitted(now, name) {
  const more = (now.metrics.get(name)?.size ?? 0) - ROWS_MAX;
  return more > 0 && faint(`${count(more)} more have no greater lag.`);
}

function peersCard(now) {
  const rows = laggards(now, 'replicator_lag').map(([peer, lag]) => {
    const name = element('a', { class: 'id', href: '#peers', title: peer, 'data-key': peer }, shorten(peer));
    return lagRow(name, stateBadge(metric(now, 'replicator_connected', peer), lag), 'Lag', series((sample) => metric(sample, 'replicator_lag', peer)), behind);
  });
  return card('Peers', ...rows, rows.length ? omitted(now, 'replicator_lag') : empty('No replicator pushes to a peer.'));
}

/** A browser in the client mode waits for changes most of the time. A browser peer has a WebSocket. */
function connectedCard({ connections, requests }) {
  const readers = (requests ?? []).filter(({ path }) => path.endsWith('/changes')).map(({ user, address: from }) => [user ? principalName(user) : 'anonymous', 'follows changes', from]);
  const peers = connections.map(({ ID, Addr }) => [element('a', { class: 'id', href: '#peers', title: ID }, shorten(ID)), /\/wss?(\/|$)/.test(Addr) ? 'peer by WebSocket' : 'peer', Addr]);
  const rows = [...readers, ...peers];
  const more = rows.length > ROWS_MAX && faint(`There are ${count(rows.length - ROWS_MAX)} more.`);
  return rows.length > 0 && card('Connected browsers, readers and peers', table('Connections', ['who', 'how', 'from'], rows.slice(0, ROWS_MAX)), more);
}

/** The node does not know where a sink's topic ends, so a sink is shown with its rate and the time of its last batch. */
function connectorsCard(now, denied) {
  const sources = laggards(now, 'consumer_lag').map(([name]) =>
    lagRow(element('span', { title: name }, name), faint('source'), 'Lag', series((sample) => metric(sample, 'consumer_lag', name)), behind));
  const sinks = [...now.sinks].slice(0, ROWS_MAX).map(([name, { time }]) => {
    const state = faint(`sink, last batch ${age((Date.parse(now.feed?.time) - time) / 1000)} ago`);
    return lagRow(element('span', { title: name }, name), state, 'Records', rates((sample) => sample.sinks.get(name)?.records), perSecond);
  });
  const missing = denied.has('sinks') ? faint('Sinks need the permission feed-ingest.') : !sources.length && !sinks.length && empty('No connector reads or writes this node.');
  return card('Connectors', ...sources, omitted(now, 'consumer_lag'), ...sinks, now.sinks.size > ROWS_MAX && faint(`There are ${count(now.sinks.size - ROWS_MAX)} more sinks.`), missing);
}

/** Counts one collection after the other, so that the overview uses at most one core of the node. */
function collectionsCard({ collections, caller, signal }) {
  let counting = Promise.resolve();
  const links = collections.filter(({ isView }) => !isView).map((collection) => {
    const isReadable = caller.read.includes(collection.name);
    const total = faint(isReadable ? '…' : 'hidden by your roles');
    const suffix = collection.version.Policy && !caller.isNode ? ' that you may read' : '';
    if (isReadable) {
      const describe = () => countDocuments({ collection }, { signal }).then((number) => counted(number, 'document') + suffix, () => 'not counted');
      counting = counting.then(async () => (total.textContent = await describe()));
    }
    return element('a', { href: address(['documents', collection.name]) }, icon(isReadable ? 'table' : 'lock'), element('b', {}, collection.name), total);
  });
  return card('Collections', links.length ? element('div', { class: 'sizes' }, ...links) : empty('This node has no collections yet. ', element('a', { href: '#collections' }, 'Add the first one.')));
}
