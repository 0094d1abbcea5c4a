// Shows one page of documents as a table with sortable columns and selectable rows.

import { labelField } from '../api/catalog.js';
import { isSortable } from '../api/paging.js';
import { isNumeric } from '../api/values.js';
import { address, go } from '../ui/address.js';
import { button, element } from '../ui/dom.js';
import { valueView } from './value.js';

/** `onSelect` receives the selected DocIDs. Without it, rows cannot be selected. */
export function grid({ collection, fields: shown, sort, isDescending }, rows, onSort, onSelect) {
  // A phone shows only the first columns, so the field that names a document leads.
  const title = labelField(collection);
  const fields = [...shown.filter((field) => field === title), ...shown.filter((field) => field !== title)];
  const boxes = rows.map((row) => element('input', { type: 'checkbox', value: row._docID, 'aria-label': `Select ${row._docID}`, onchange: () => report() }));
  const all = element('input', { type: 'checkbox', 'aria-label': 'Select all on this page', onchange: () => selectAll(all.checked) });
  const selectAll = (isChecked) => {
    boxes.forEach((box) => (box.checked = isChecked));
    report();
  };
  const report = () => {
    const docIDs = boxes.filter((box) => box.checked).map((box) => box.value);
    all.checked = docIDs.length === boxes.length;
    all.indeterminate = docIDs.length > 0 && !all.checked;
    onSelect(docIDs);
  };
  const head = (field) => {
    const label = [field.name, element('small', {}, field.target?.name ?? (field.counter ? 'counter' : field.type))];
    return element(
      'th',
      { scope: 'col', class: isNumeric(field) && 'number', 'aria-sort': field === sort && (isDescending ? 'descending' : 'ascending') },
      isSortable(field) ? button(label, () => onSort(field), { 'data-key': `sort ${field.name}` }) : element('span', {}, ...label),
    );
  };
  const line = (row, i) => {
    const href = !collection.isView && address(['documents', collection.name, row._docID]);
    const open = (event) => href && !event.target.closest('a, .select') && getSelection().isCollapsed && go(href);
    return element(
      'tr',
      { class: href && 'opens', onclick: open },
      onSelect && element('td', { class: 'select' }, boxes[i]),
      ...fields.map((field) => element('td', { class: isNumeric(field) && 'number', 'data-field': field.name }, valueView(field, row[field.name]))),
      href && element('td', {}, element('a', { class: 'id open', href, title: row._docID }, row._docID.slice(0, 12))),
    );
  };
  return element(
    'table',
    { class: 'grid' },
    element('thead', {}, element('tr', {}, onSelect && element('td', { class: 'select' }, all), ...fields.map(head), !collection.isView && element('th', { scope: 'col' }, 'DocID'))),
    element('tbody', {}, ...rows.map(line)),
  );
}
