// Lists the collections, and adds new ones from SDL or from a file.

import { ask } from '../api/http.js';
import { openCreation } from '../transfer/creation.js';
import { address, go } from '../ui/address.js';
import { badge, button, element, table } from '../ui/dom.js';
import { shorten } from '../ui/format.js';
import { card, empty, heading } from '../ui/layout.js';

export async function show(page, { collections }) {
  const sdl = element('textarea', { id: 'sdl', class: 'code', 'aria-label': 'Types in SDL', required: true, spellcheck: 'false', placeholder: 'type Book {\n  title: String @index\n}' });
  const onsubmit = async (event) => {
    event.preventDefault();
    await ask('/schema', { method: 'POST', body: sdl.value });
    go();
  };
  page.append(
    heading('Schema', { actions: [button('Create from a file', openCreation, { id: 'from-file' })] }),
    card('Collections', collections.length ? table('Collections', ['name', 'fields', 'indexes', 'version'], collections.map(row)) : empty('This node has no collections yet.')),
    card('Add collections', element('form', { onsubmit }, sdl, element('button', { class: 'main' }, 'Add'))),
  );
}

function row({ name, fields, version, isView }) {
  const marks = [version.IsBranchable && 'branchable', version.Policy && 'policy', isView && 'view'].filter(Boolean);
  return [
    element('span', { class: 'marked' }, element('a', { href: address(['collections', name]) }, name), ...marks.map((mark) => badge(mark))),
    fields.map((field) => field.name).join(', '),
    String(version.Indexes?.length ?? 0),
    element('code', { title: version.VersionID }, shorten(version.VersionID)),
  ];
}
