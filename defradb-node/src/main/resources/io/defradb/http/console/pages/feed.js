// Shows the latest changes, and further ones as soon as the node stores them.

import { ask, follow } from '../api/http.js';
import { valueOf } from '../api/json.js';
import { authorView } from '../history/author.js';
import { address } from '../ui/address.js';
import { badge, button, element, table } from '../ui/dom.js';
import { clip, count, moment, shorten } from '../ui/format.js';
import { empty, heading } from '../ui/layout.js';

const SHOWN_MAX = 200;
const EARLIER = 50;
const DRAW_MILLIS = 200;
const TONES = { create: 'good', update: 'info', delete: 'bad' };

export async function show(page, { signal }) {
  const list = table('Changes', ['change', 'collection', 'new values', 'time', 'author', 'DocID', 'number'], []);
  const rows = list.querySelector('tbody');
  const state = element('span', { id: 'position', class: 'faint' }, 'connecting');
  const waiting = empty('Changes appear here as the node applies them.');
  const pause = button('Pause', () => (pause.ariaPressed = String(pause.ariaPressed !== 'true')), { 'aria-pressed': 'false' });
  page.append(heading('Changes', { beside: [state], actions: [pause] }), element('div', { class: 'card' }, list, waiting));

  // Draws in batches, so that a busy node cannot make the page unresponsive.
  const arrived = [];
  const timer = setInterval(() => {
    if (arrived.length && pause.ariaPressed !== 'true') {
      waiting.remove();
      rows.prepend(...arrived.splice(0).reverse().map(row));
      [...rows.children].slice(SHOWN_MAX).forEach((old) => old.remove());
    }
  }, DRAW_MILLIS);
  signal.addEventListener('abort', () => clearInterval(timer));
  const { newestSeq, oldestSeq } = await ask('/changes/info', { signal });
  const since = Math.max(0, oldestSeq - 1, newestSeq - EARLIER);
  await follow(`/changes?feed=continuous&since=${since}&include=after&heartbeat=1000`, signal, (entry) => {
    state.textContent = `up to ${count(entry.seq ?? entry.lastSeq)}`;
    if (!entry.heartbeat && arrived.push(entry) > SHOWN_MAX) {
      arrived.shift();
    }
  });
}

function row(entry) {
  const values = entry.after ? entry.fields.map((name) => `${name}: ${clip(JSON.stringify(valueOf(entry.after, name)))}`) : [];
  const cells = [
    badge(entry.op, TONES[entry.op]),
    entry.collection,
    element('code', {}, clip(values.join(', '))),
    element('time', { datetime: entry.time, title: entry.time }, moment(entry.time)),
    authorView(entry),
    element('a', { class: 'id', href: address(['history', entry.docID]) }, shorten(entry.docID)),
    count(entry.seq),
  ];
  return element('tr', {}, ...cells.map((cell) => element('td', {}, cell)));
}
