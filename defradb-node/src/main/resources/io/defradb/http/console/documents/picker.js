// Lets the user find the document that a relation should link to.

import { labelField } from '../api/catalog.js';
import { readPage } from '../api/paging.js';
import { openDialog } from '../ui/dialog.js';
import { button, element, faint, fill, labelled } from '../ui/dom.js';
import { clip, shorten } from '../ui/format.js';
import { empty } from '../ui/layout.js';
import { conditionOf } from './conditions.js';

const SHOWN_MAX = 8;

export function openPicker(collection, choose) {
  const label = labelField(collection);
  const input = element('input', { type: 'search', oninput: () => search() });
  const results = element('div', { class: 'results' });
  const dialog = openDialog({ title: `Choose a document of ${collection.name}`, content: [label && labelled(`${label.name} contains`, input), results] });
  let searching = new AbortController();
  dialog.addEventListener('close', () => searching.abort());

  const result = (row) => {
    const pick = () => {
      dialog.close();
      choose(row._docID);
    };
    return button([element('span', {}, clip(row[label?.name] ?? '')), faint(element('code', {}, shorten(row._docID)))], pick, { class: 'quiet' });
  };

  async function search() {
    searching.abort();
    const { signal } = (searching = new AbortController());
    const conditions = input.value ? [conditionOf(collection, [label.name, 'contains', input.value])] : [];
    try {
      const rows = await readPage({ collection, fields: label ? [label] : [], conditions }, null, SHOWN_MAX + 1, { signal });
      fill(results, ...rows.slice(0, SHOWN_MAX).map(result), rows.length > SHOWN_MAX ? faint('More documents match.') : !rows.length && empty('No document matches.'));
    } catch (error) {
      if (!signal.aborted) {
        fill(results, element('p', { class: 'problem' }, error.message));
      }
    }
  }

  search();
}
