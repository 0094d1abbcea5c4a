// Shows the dialog that imports a file: a preview with the field of each column, then the progress, then the result.

import { openDialog } from '../ui/dialog.js';
import { button, checkbox, element, fill, labelled } from '../ui/dom.js';
import { clip, count, counted } from '../ui/format.js';
import { notify } from '../ui/messages.js';
import { download } from './download.js';
import { EXTENSIONS, readFile } from './files.js';
import { showPreview } from './preview.js';
import { RepeatQuestion } from './repeats.js';
import { Upload } from './upload.js';

const REJECTED_SHOWN_MAX = 5;
const collator = new Intl.Collator('en', { numeric: true });

/** Returns the dialog. `files` is the value of a file input, if the user has already chosen the file. */
export function openImport(collection, onChanged, files) {
  const preview = element('div', { class: 'import' });
  const result = element('div', { id: 'result', class: 'import' });
  const reading = element('div', { class: 'import' });
  let chosen = null;
  const onchange = async () => {
    const [file] = input.files;
    chosen = null;
    fill(preview);
    fill(result);
    const choices = { isVerbatim: verbatim.firstChild.checked, hasPlainQuotes: quotes.firstChild.checked };
    const read = file && (await readFile(file, choices).catch((error) => fill(preview, element('p', { class: 'problem', role: 'alert' }, error.message))));
    if (read && file === input.files[0]) {
      chosen = { rows: read.rows, doubt: read.doubt, ...showPreview(preview, collection, read) };
    }
    if (file && (!read || read.delimiter) && !reading.firstChild) {
      fill(reading, verbatim, quotes);
    } else if (read && !read.delimiter) {
      fill(reading);
    }
  };
  const verbatim = checkbox('Keep blanks around cells, and apostrophes before formulas', { id: 'verbatim', onchange });
  const quotes = checkbox('Read quotes as text', { id: 'quotes', onchange });
  const input = element('input', { type: 'file', required: true, accept: EXTENSIONS, onchange });
  const submit = async (signal) => {
    if (!chosen) {
      throw new Error('Choose a file that can be read.');
    }
    const { rows, doubt, options, showQuestion } = chosen;
    if (doubt) {
      chosen.doubt = null;
      throw new Error(`${doubt} Nothing was stored. Read quotes as text, or import again if it is one cell.`);
    }
    const upload = new Upload(collection, options(), () => showResult(result, upload, rows.length));
    const cancel = dialog.querySelector('.cancel');
    cancel.textContent = 'Stop';
    preview.inert = reading.inert = input.disabled = true;
    try {
      await upload.run(rows, signal);
    } catch (error) {
      if (error instanceof RepeatQuestion) {
        showQuestion();
      }
      throw error;
    } finally {
      cancel.textContent = 'Close';
      preview.inert = reading.inert = input.disabled = false;
      showResult(result, upload, rows.length);
      notify(summary(upload, rows.length));
      onChanged();
    }
    return upload.rejected.length === 0;
  };
  const hint = 'CSV whose first row names the columns, NDJSON, or a JSON array.';
  const dialog = openDialog({ title: `Import into ${collection.name}`, content: [labelled('File', input, hint), preview, reading, result], action: 'Import', submit });
  if (files) {
    input.files = files;
    onchange();
  }
  return dialog;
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
