// Shows a collection's documents page by page. The total is requested after the rows, so they never wait for it.

import { findCollection, isIndexed } from '../api/catalog.js';
import { countDocuments, isSortable } from '../api/paging.js';
import { openExport } from '../transfer/export.js';
import { openImport } from '../transfer/import.js';
import { address, remember } from '../ui/address.js';
import { openDialog } from '../ui/dialog.js';
import { button, checkbox, element, faint, fill, scroller } from '../ui/dom.js';
import { count, counted } from '../ui/format.js';
import { icon } from '../ui/icons.js';
import { empty } from '../ui/layout.js';
import { clearFault, showFault } from '../ui/messages.js';
import { conditionOf } from './conditions.js';
import { confirmDeletion } from './deletion.js';
import { filterForm } from './filters.js';
import { grid } from './grid.js';
import { collectionHeading, mayWrite, rightsNote } from './headings.js';
import { FIRST_PAGE, readPosition } from './position.js';
import { nameLinks } from './value.js';

/** From this size on, a scan is slow enough to suggest an index. */
const LARGE_DOCUMENTS = 10_000;

export async function show(page, context) {
  await new List(page, findCollection(context.collections, context.path[0]), context).load();
}

/** The page. Its state is the parameters of the address: `where`, `sort`, `hide`, and the position. */
class List {
  loading = new AbortController();
  size = faint();
  hint = element('span', { class: 'faint hint' });
  range = element('span', { id: 'range', role: 'status' });
  pager = element('div', { class: 'actions' });
  chosen = element('span');
  rows = scroller('Documents');
  /** The totals by the `where` of the state; null if the node could not count. */
  totals = new Map();

  constructor(page, collection, context) {
    Object.assign(this, { collection, context, state: Object.fromEntries(context.parameters), isWritable: mayWrite(collection, context.caller) });
    this.isReadable = context.caller.read.includes(collection.name);
    const filters = filterForm(collection, this.where(), (rows) => this.change({ ...FIRST_PAGE, where: rows.length ? JSON.stringify(rows) : '' }));
    const actions = [
      this.isWritable && button('Import', () => openImport(collection, () => this.refresh()), { id: 'import' }),
      this.isReadable && button('Export', () => openExport(this.selection()), { id: 'export' }),
      this.isWritable && element('a', { id: 'create', class: 'button main', href: address(['documents', collection.name, 'new']) }, icon('plus'), 'New document'),
    ];
    const tools = [filters.add, button('Columns', () => this.chooseColumns(), { id: 'columns' }), button(icon('refresh'), () => this.refresh(), { 'aria-label': 'Refresh' })];
    const body = [
      element('div', { class: 'bar' }, ...tools, this.chosen, this.hint),
      filters.form,
      element('div', { class: 'card sheet' }, this.rows, element('div', { class: 'pager' }, this.range, this.pager)),
    ];
    page.classList.add('list');
    fill(page, ...collectionHeading(collection, 'Documents', { beside: [this.size], actions }), rightsNote(collection, context.caller), ...(this.isReadable ? body : []));
  }

  where() {
    return JSON.parse(this.state.where || '[]');
  }

  selection() {
    const { collection, state: { sort = '', hide = '' } } = this;
    return {
      collection,
      fields: collection.fields.filter(({ name }) => !hide.split(',').includes(name)),
      conditions: this.where().map((row) => conditionOf(collection, row)),
      sort: collection.fields.find((field) => field.name === sort.replace(/^-/, '') && isSortable(field)),
      isDescending: sort.startsWith('-'),
    };
  }

  change(state) {
    Object.assign(this.state, state);
    remember(address(['documents', this.collection.name], this.state));
    this.load();
  }

  refresh() {
    this.totals.clear();
    this.load();
  }

  /** Reads the rows. It cancels the previous requests, which also ends them on the node. */
  async load() {
    if (!this.isReadable) {
      return;
    }
    this.loading.abort();
    this.loading = new AbortController();
    const signal = AbortSignal.any([this.loading.signal, this.context.signal]);
    clearFault();
    this.rows.ariaBusy = 'true';
    this.range.textContent = 'Loading…';
    fill(this.chosen);
    try {
      const selection = this.selection();
      this.suggestIndex(selection);
      this.draw(selection, await readPosition(selection, this.state, signal));
      await this.count(selection, signal);
    } catch (error) {
      if (!signal.aborted) {
        showFault(error);
        [this.rows, this.range, this.pager].forEach((part) => fill(part));
        this.rows.ariaBusy = null;
      }
    }
  }

  draw(selection, position) {
    const { rows, previous, next } = position;
    const onSort = ({ name }) => this.change({ ...FIRST_PAGE, sort: this.state.sort === name ? `-${name}` : this.state.sort === `-${name}` ? '' : name });
    const nothing = selection.conditions.length ? 'No document matches the filter.' : 'There are no documents to show.';
    const turn = (label, state) => button(label, () => state && this.change(state), { id: label.toLowerCase(), 'data-key': label, 'aria-disabled': !state && 'true' });
    fill(this.rows, rows.length ? grid(selection, rows, onSort, this.isWritable && ((docIDs) => this.offerDeletion(docIDs))) : empty(nothing));
    fill(this.pager, turn('First', previous && FIRST_PAGE), turn('Previous', previous), turn('Next', next));
    this.rows.ariaBusy = null;
    this.rows.scrollTop = 0;
    this.position = position;
    if (!previous && !next) {
      this.totals.set(this.state.where || '', rows.length);
    }
    this.drawTotals();
    nameLinks(this.rows, this.context);
  }

  /** Requests the totals that are not known yet: that of the collection, then that of the filter. */
  async count(selection, signal) {
    for (const [where, conditions] of [['', []], [this.state.where || '', selection.conditions]]) {
      if (!this.totals.has(where)) {
        const total = await countDocuments({ ...selection, conditions }, { signal }).catch(() => null);
        signal.throwIfAborted();
        this.totals.set(where, total);
        this.drawTotals();
        this.suggestIndex(selection);
      }
    }
  }

  drawTotals() {
    const { rows, offset } = this.position;
    const total = this.totals.get(this.state.where || '');
    const end = total === undefined ? ' of …' : total === null ? '' : ` of ${count(total)}`;
    this.range.textContent = rows.length ? `${count(offset + 1)} to ${count(offset + rows.length)}${end}` : '0 documents';
    this.size.textContent = Number.isFinite(this.totals.get('')) ? counted(this.totals.get(''), this.collection.isView ? 'row' : 'document') : '';
  }

  suggestIndex({ collection, sort }) {
    const compared = this.where().filter(([, operator]) => ['eq', 'gt', 'ge', 'lt', 'le'].includes(operator)).map(([name]) => name);
    const isServed = (name) => isIndexed(collection, name) || String(collection.version.Key) === name;
    const name = compared.some(isServed) ? null : sort && !isIndexed(collection, sort.name) ? sort.name : compared[0];
    const link = element('a', { href: address(['collections', collection.name], { index: name }) }, 'Create an index');
    fill(this.hint, ...(name && !collection.isView && this.totals.get('') >= LARGE_DOCUMENTS ? [`${name} has no index, so this can read every document. `, link] : []));
  }

  offerDeletion(docIDs) {
    const ask = () => confirmDeletion(this.collection, docIDs, () => this.refresh());
    fill(this.chosen, docIDs.length > 0 && button(`Delete ${counted(docIDs.length, 'document')}`, ask, { id: 'delete', class: 'danger' }));
  }

  chooseColumns() {
    const hidden = (this.state.hide ?? '').split(',');
    const boxes = element('div', { class: 'choices' }, ...this.collection.fields.map(({ name }) => checkbox(name, { value: name, checked: !hidden.includes(name) })));
    const submit = () => this.change({ hide: [...boxes.querySelectorAll('input:not(:checked)')].map(({ value }) => value).join(',') });
    openDialog({ title: 'Columns', content: [boxes], action: 'Show', submit });
  }
}
