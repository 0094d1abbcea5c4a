// Shows the dialog that imports a file: a preview with the field of each column, then the progress, then the result.

import { openDialog } from '../ui/dialog.js';
import { button, checkbox, element, fill, labelled, select, table } from '../ui/dom.js';
import { clip, count, counted } from '../ui/format.js';
import { notify } from '../ui/messages.js';
import { findDecimalMark } from './decimals.js';
import { download } from './download.js';
import { readFile } from './files.js';
import { Upload } from './upload.js';

const SKIP = '-';
const REJECTED_SHOWN_MAX = 5;
const collator = new Intl.Collator('en', { numeric: true });

export function openImport(collection, onChanged) {
  const preview = element('div', { class: 'import' });
  const result = element('div', { id: 'result', class: 'import' });
  let chosen = null;
  const onchange = async () => {
    const [file] = input.files;
    chosen = null;
    fill(preview);
    fill(result);
    const read = file && (await readFile(file).catch((error) => fill(preview, element('p', { class: 'problem', role: 'alert' }, error.message))));
    if (read && file === input.files[0]) {
      chosen = { rows: read.rows, options: showPreview(preview, collection, read) };
    }
  };
  const input = element('input', { type: 'file', required: true, accept: '.csv,.tsv,.txt,.json,.ndjson,.jsonl', onchange });
  const submit = async (signal) => {
    if (!chosen) {
      throw new Error('Choose a file that can be read.');
    }
    const { rows, options } = chosen;
    const upload = new Upload(collection, options(), () => showResult(result, upload, rows.length));
    const cancel = dialog.querySelector('.cancel');
    cancel.textContent = 'Stop';
    preview.inert = input.disabled = true;
    try {
      await upload.run(rows, signal);
    } finally {
      cancel.textContent = 'Close';
      preview.inert = input.disabled = false;
      showResult(result, upload, rows.length);
      notify(summary(upload, rows.length));
      onChanged();
    }
    return upload.rejected.length === 0;
  };
  const hint = 'CSV whose first row names the columns, NDJSON, or a JSON array.';
  const dialog = openDialog({ title: `Import into ${collection.name}`, content: [labelled('File', input, hint), preview, result], action: 'Import', submit });
}

/** Returns a function that reads the options. A column without a field of its name needs a choice, so that nothing is lost unnoticed. */
function showPreview(host, collection, { columns, rows, delimiter }) {
  const writable = collection.fields.filter((field) => !field.isAutomatic);
  const choices = [['', 'choose…'], [SKIP, 'do not import'], ...writable.map(({ name, type }) => [name, `${name} (${type})`])];
  const selects = columns.map((column) => {
    const field = collection.fields.find(({ name }) => name === column) ?? writable.find(({ name }) => name.toLowerCase() === column.toLowerCase());
    return select({ required: true, 'aria-label': `Field for ${column}` }, choices, column === '_docID' || field?.isAutomatic ? SKIP : field?.name);
  });
  const example = (column) => {
    const value = rows[0].cells?.find(([name]) => name === column)?.[1] ?? '';
    return clip(typeof value === 'string' ? value : JSON.stringify(value));
  };
  const mark = delimiter && select({ id: 'mark' }, [['', 'as the numbers show'], ['.', 'point: 1234.5'], [',', 'comma: 1234,5']]);
  const upsert = collection.version.Key && checkbox('Update documents that have the same key');
  fill(
    host,
    element('p', {}, `The file has ${counted(rows.length, 'row')}.`),
    table('Columns', ['column', 'first row', 'field'], columns.map((column, i) => [column, example(column), selects[i]])),
    mark && labelled('Decimal mark', mark),
    upsert,
  );
  return () => {
    const pairs = columns.map((column, i) => [column, writable.find(({ name }) => name === selects[i].value)]).filter(([, field]) => field);
    if (new Set(pairs.map(([, field]) => field)).size < pairs.length) {
      throw new Error('Two columns have the same field.');
    }
    const fields = new Map(pairs);
    return { fields, decimalMark: mark ? mark.value || findDecimalMark(rows, fields) : null, isUpsert: Boolean(upsert?.firstChild.checked) };
  };
}

function summary({ stored, existing, rejected }, total) {
  return `Of ${counted(total, 'row')}: ${count(stored)} stored, ${count(existing)} existed already, ${count(rejected.length)} rejected.`;
}

function showResult(host, upload, total) {
  const lines = upload.rejected.map(([place, reason]) => `${place}: ${reason}`).sort(collator.compare);
  fill(
    host,
    element('progress', { max: total, value: upload.stored + upload.existing + lines.length, 'aria-label': 'Progress' }),
    element('p', {}, summary(upload, total)),
    ...lines.slice(0, REJECTED_SHOWN_MAX).map((line) => element('p', { class: 'problem' }, clip(line))),
    lines.length > REJECTED_SHOWN_MAX && button('Download all reasons', () => download('rejected.txt', [lines.join('\n')])),
  );
}
