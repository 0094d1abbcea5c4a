// Shows the dialog that creates a type from a file, and then opens the import of that file.

import { findCollection, loadCollections } from '../api/catalog.js';
import { ask } from '../api/http.js';
import { address, go } from '../ui/address.js';
import { openDialog } from '../ui/dialog.js';
import { element, labelled } from '../ui/dom.js';
import { EXTENSIONS, readFile } from './files.js';
import { openImport } from './import.js';
import { proposeType } from './types.js';

export function openCreation() {
  const sdl = element('textarea', { id: 'proposal', class: 'code', rows: 10, required: true, spellcheck: 'false' });
  const problem = element('p', { class: 'problem', role: 'alert' });
  const onchange = async () => {
    const [file] = input.files;
    sdl.value = problem.textContent = '';
    try {
      const read = file && (await readFile(file));
      if (read && file === input.files[0]) {
        sdl.value = proposeType(file.name, read);
      }
    } catch (error) {
      problem.textContent = error.message;
    }
  };
  const input = element('input', { type: 'file', required: true, accept: EXTENSIONS, onchange });
  const submit = async () => {
    const [{ Name }] = await ask('/schema', { method: 'POST', body: sdl.value });
    const collection = findCollection(await loadCollections(), Name);
    const list = address(['documents', Name]);
    go(list);
    openImport(collection, () => {}, input.files).addEventListener('close', () => location.hash === list && go());
  };
  const hint = 'If a field identifies a row, add @key to it and remove rowID. Later files can then update the rows.';
  openDialog({ title: 'Create a type from a file', content: [labelled('File', input), problem, labelled('Type', sdl, hint)], action: 'Create', submit });
}
