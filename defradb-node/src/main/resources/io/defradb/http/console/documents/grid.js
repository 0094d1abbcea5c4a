// Shows one page of documents as a table with sortable columns and selectable rows.

import { isSortable } from '../api/paging.js';
import { isNumeric } from '../api/values.js';
import { address, go } from '../ui/address.js';
import { button, element } from '../ui/dom.js';
import { valueView } from './value.js';

/** `onSelect` receives the selected DocIDs. Without it, rows cannot be selected. */
export function grid({ collection, fields, sort, isDescending }, rows, onSort, onSelect) {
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
      href && element('td', {}, element('a', { class: 'id open', href, title: row._docID }, row._docID.slice(0, 12))),
      ...fields.map((field) => element('td', { class: isNumeric(field) && 'number', 'data-field': field.name }, valueView(field, row[field.name]))),
    );
  };
  return element(
    'table',
    { class: 'grid' },
    element('thead', {}, element('tr', {}, onSelect && element('td', { class: 'select' }, all), !collection.isView && element('th', { scope: 'col' }, 'DocID'), ...fields.map(head))),
    element('tbody', {}, ...rows.map(line)),
  );
}
