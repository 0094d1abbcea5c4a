// Exports the documents that match the filter, from one snapshot. The file is saved only when it is complete.

import { transact } from '../api/http.js';
import { cursorOf, readPage, readRows } from '../api/paging.js';
import { toText } from '../api/values.js';
import { openDialog } from '../ui/dialog.js';
import { checkbox, element, labelled, select } from '../ui/dom.js';
import { counted } from '../ui/format.js';
import { loadLibraries } from '../ui/libraries.js';
import { notify } from '../ui/messages.js';
import { download } from './download.js';
import { addGuards } from './formulas.js';

const FIRST_PAGE_ROWS = 50;
const PAGE_ROWS_MAX = 5000;
const PAGE_BYTES = 4_000_000;
const FILE_BYTES_MAX = 1_000_000_000;
const BYTE_ORDER_MARK = '\ufeff'; // tells Excel that the file is UTF-8

const FORMATS = {
  csv: { label: 'CSV, for spreadsheets', begin: (fields) => BYTE_ORDER_MARK + csvLine(fields.map(({ name }) => name)), row: (row, fields, isFirst, guard) => csvLine(fields.map((field) => (row[field.name] === null ? null : guard(toText(field, row[field.name]))))) },
  ndjson: { label: 'NDJSON, one document per line', row: (row) => `${JSON.stringify(row)}\n` },
  json: { label: 'JSON array', begin: () => '[', row: (row, fields, isFirst) => `${isFirst ? '' : ','}\n${JSON.stringify(row)}`, end: '\n]\n' },
};

export function openExport({ collection, fields, conditions }) {
  const format = select({ id: 'format', onchange: () => (verbatim.firstChild.disabled = format.value !== 'csv') }, Object.entries(FORMATS).map(([name, { label }]) => [name, label]));
  const verbatim = checkbox('Write CSV without apostrophes before formulas', { id: 'verbatim' });
  const progress = element('p', { role: 'status' });
  const scope = `${conditions.length ? 'the documents that match the filter' : 'all documents'}, with ${fields.length < collection.fields.length ? 'the shown' : 'all'} columns`;
  const submit = async (signal) => {
    const extension = format.value;
    await loadLibraries('papaparse.js');
    const report = (rows) => (progress.textContent = `${counted(rows, 'document')} read…`);
    let guardedCells = 0;
    const guard = (text) => {
      const cell = verbatim.firstChild.checked ? text : addGuards(text);
      guardedCells += cell === text ? 0 : 1;
      return cell;
    };
    const { parts, rows, hidable } = await transact(true, (transaction) => write({ collection, fields, conditions }, { ...FORMATS[extension], guard }, { transaction, signal }, report));
    download(`${collection.name}.${extension}`, parts);
    const guards = guardedCells ? ` ${counted(guardedCells, 'cell')} got an apostrophe, so that spreadsheets run no formula.` : '';
    const hidden = [...hidable].map((name) => ` ${name} is protected, and its empty values may be hidden from you.`).join('');
    notify(`Exported ${counted(rows, 'document')}.${guards}${hidden}`);
  };
  openDialog({ title: `Export ${collection.name}`, content: [element('p', {}, `The file will have ${scope}.`), labelled('Format', format), verbatim, progress], action: 'Export', submit });
}

/** Reads in the order of the DocIDs, which needs neither an index nor a sort. Each page becomes a blob, which the browser can move to disk. */
async function write(selection, format, options, report) {
  const { isView } = selection.collection;
  const fields = [...(isView ? [] : [{ name: '_docID', type: 'ID' }]), ...selection.fields];
  const parts = [format.begin?.(fields) ?? ''];
  const hidable = new Set();
  let [cursor, limit, rows, bytes] = [null, FIRST_PAGE_ROWS, 0, 0];
  for (;;) {
    const page = await (isView ? readRows(selection, rows, limit, options) : readPage(selection, cursor, limit, options));
    const blob = new Blob([page.map((row, i) => format.row(row, fields, rows + i === 0, format.guard)).join('')]);
    parts.push(blob);
    fields.filter(({ name, isProtected }) => isProtected && page.some((row) => row[name] === null)).forEach(({ name }) => hidable.add(name));
    rows += page.length;
    bytes += blob.size;
    if (page.length < limit) {
      return { parts: [...parts, format.end ?? ''], rows, hidable };
    }
    if (bytes > FILE_BYTES_MAX) {
      throw new Error('The file would exceed 1 GB. Use defradb client export instead.');
    }
    report(rows);
    cursor = cursorOf(selection, page.at(-1));
    limit = Math.min(PAGE_ROWS_MAX, Math.ceil((limit * PAGE_BYTES) / blob.size));
  }
}

/** Null is an empty cell, and an empty text is `""`. Quotes also keep the blanks that an import removes around a cell. */
function csvLine(cells) {
  return `${Papa.unparse([cells], { quotes: (text) => text === '' || /[;\t]|^[\s\x1c-\x1f]|[\s\x1c-\x1f]$/.test(text) })}\n`;
}
