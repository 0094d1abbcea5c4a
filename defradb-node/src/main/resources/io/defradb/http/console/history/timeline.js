// Lists the changes of a document, the newest first, and loads older ones on request.

import { readHistory, withValues, withWholeCreation } from '../api/history.js';
import { nameLinks } from '../documents/value.js';
import { button, element, faint, fill } from '../ui/dom.js';
import { entryView } from './entry.js';

export const PAGE_ENTRIES = 20;

/** The context also has the `collection`, and the current document as `found`. */
export async function showTimeline(page, first, context) {
  const { collection, found, signal } = context;
  const list = element('ol', { class: 'timeline' });
  const end = element('div', { class: 'bar' });
  page.append(list, end);

  async function add({ results, next, cut }) {
    fill(end, faint('Loading…'));
    const entries = [];
    for (const entry of results) {
      entries.push(await withValues(entry, collection, signal).catch((error) => ({ ...entry, failure: error.message })));
      signal.throwIfAborted();
    }
    list.append(...withWholeCreation(entries).map((entry) => entryView(entry, { ...context, entries })));
    const more = async ({ currentTarget }) => {
      currentTarget.disabled = true;
      const shown = list.children.length;
      await add(await readHistory(found._docID, next, PAGE_ENTRIES, signal).finally(() => (currentTarget.disabled = false)));
      list.children[shown]?.focus();
    };
    fill(end, next.length ? button('Show older changes', more, { id: 'older' }) : cut && faint('Retention has removed older changes from this node.'));
    await nameLinks(list, context);
  }

  await add(first);
}
