// Shows the node's pending, withheld and lost writes and its warnings, and acknowledges them.

import { ask } from '../api/http.js';
import { go } from '../ui/address.js';
import { openDialog } from '../ui/dialog.js';
import { badge, button, element } from '../ui/dom.js';
import { count } from '../ui/format.js';
import { card } from '../ui/layout.js';
import { notify } from '../ui/messages.js';
import { noticeParts } from '../ui/notice.js';

export function accountCard({ pending, withheld, lost, entries, warnings }) {
  const figure = (number, state, tone) => badge(`${count(number)} ${state}`, number ? tone : 'good');
  return card(
    'Delivery of changes',
    element('div', { class: 'bar', id: 'account' }, figure(pending, 'pending', 'warn'), figure(withheld, 'withheld', 'bad'), figure(lost, 'lost', 'bad')),
    ...entries.map((entry) => entryView(entry, 'problem')),
    ...(warnings.length ? [element('h3', {}, 'Notes on delivered changes')] : []),
    ...warnings.map((warning) => entryView(warning, 'faint')),
  );
}

function entryView(entry, style) {
  const acknowledge = button('Acknowledge', () => confirm(entry), { class: 'small', 'aria-label': `Acknowledge ${entry.id}`, 'data-key': entry.id });
  return element('p', { class: style }, ...noticeParts(entry.text), ' ', acknowledge);
}

function confirm({ id, text }) {
  openDialog({
    title: 'Acknowledge this entry?',
    content: [element('p', {}, ...noticeParts(text)), element('p', {}, 'No document changes. The entry is hidden until it has further documents.')],
    action: 'Acknowledge',
    submit: async () => {
      await ask('/p2p/acknowledge', { method: 'POST', body: JSON.stringify({ entries: [id] }) });
      notify('Acknowledged the entry.');
      go();
    },
  });
}
