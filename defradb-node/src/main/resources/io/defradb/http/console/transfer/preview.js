// Shows the columns of a file with their fields, and the options of its import.

import { checkbox, element, fill, labelled, select, table } from '../ui/dom.js';
import { clip, counted } from '../ui/format.js';
import { findDecimalMark } from './decimals.js';
import { describeNotation, isCode } from './notation.js';
import { fieldName } from './types.js';

const SKIP = '-';

/** Returns functions that read the options, and that offer the choices for stored rows. A column without a field of its name needs a choice, so that nothing is lost unnoticed. */
export function showPreview(host, collection, { columns, rows, delimiter, index, notes: fileNotes }) {
  const writable = collection.fields.filter((field) => !field.isAutomatic);
  const choices = [['', 'choose…'], [SKIP, 'do not import'], ...writable.map(({ name, type }) => [name, `${name} (${type})`])];
  const selects = columns.map((column) => {
    const names = [fieldName(column).toLowerCase(), `${fieldName(column).toLowerCase()}_id`];
    const field = collection.fields.find(({ name }) => name === column) ?? writable.find(({ name, target }) => name.toLowerCase() === names[0] || (target && name.toLowerCase() === names[1]));
    const isSkipped = column === '_docID' || field?.isAutomatic || (!field && column === index);
    return select({ required: true, 'aria-label': `Field for ${column}` }, choices, isSkipped ? SKIP : field?.name);
  });
  const example = (column) => {
    const value = rows[0].cells?.find(([name]) => name === column)?.[1] ?? '';
    return clip(typeof value === 'string' ? value : JSON.stringify(value));
  };
  const mark = delimiter && select({ id: 'mark' }, [['', 'as the numbers show'], ['.', 'point: 1234.5'], [',', 'comma: 1234,5']]);
  const upsert = collection.version.Key && checkbox('Update documents that have the same key');
  const codes = checkbox('Read codes such as 007 as numbers', { id: 'codes' });
  const notes = element('div', { id: 'notes', class: 'import' });
  const question = element('div', { class: 'import' });
  const canDouble = collection.fields.some(({ isKey, isGenerated }) => isKey && isGenerated) || !upsert;
  const repeats = select({ id: 'repeats' }, [['', 'choose…'], ['skip', 'skip them, and add the other rows'], ['update', 'update them, and add the other rows'], ...(canDouble ? [['append', 'add all rows as new documents']] : [])]);
  const match = select({ id: 'match', multiple: true }, columns.filter((column) => column !== '_docID').map((column) => [column, column]));
  const readFields = () => new Map(columns.map((column, i) => [column, writable.find(({ name }) => name === selects[i].value)]).filter(([, field]) => field));
  const readMark = (fields) => (mark ? mark.value || findDecimalMark(rows, fields) : null);
  const showNotes = () => {
    const fields = readFields();
    const hasCodes = rows.some(({ cells }) => cells?.some(([column, cell]) => fields.has(column) && isCode(fields.get(column), cell)));
    let lines;
    try {
      lines = describeNotation(rows, fields, readMark(fields));
    } catch (error) {
      lines = [error.message];
    }
    fill(notes, ...[...fileNotes, ...lines].map((line) => element('p', {}, clip(line))), hasCodes && codes);
  };
  [...selects, mark].forEach((control) => control?.addEventListener('change', showNotes));
  showNotes();
  fill(
    host,
    element('p', {}, `The file has ${counted(rows.length, 'row')}.`),
    table('Columns', ['column', 'first row', 'field'], columns.map((column, i) => [column, example(column), selects[i]])),
    mark && labelled('Decimal mark', mark),
    upsert,
    notes,
    question,
  );
  const warnedFields = new Set();
  const options = () => {
    const fields = readFields();
    if (new Set(fields.values()).size < fields.size) {
      throw new Error('Two columns have the same field.');
    }
    const identifying = [...match.selectedOptions].map(({ value }) => fields.get(value));
    if (identifying.includes(undefined)) {
      throw new Error('A column that identifies a row must be imported.');
    }
    const [isUpsert, readsCodes] = [Boolean(upsert?.firstChild.checked), codes.firstChild.checked];
    // A named field has values, such as years. So has a column without a 0 or 1, with which pandas and R begin to count.
    const isCount = /^(column1|Unnamed0)$/.test(fields.get(index)?.name) && rows.some(({ cells }) => /^[01]$/.test(cells?.[0][1]));
    const indexField = isCount ? fields.get(index) : null;
    const chosen = { fields, indexField, decimalMark: readMark(fields), isUpsert, readsCodes, warnedFields, repeats: repeats.value, match: identifying };
    if (repeats.value === 'append') {
      repeats.value = ''; // a second attempt must not add the rows again without a question
    }
    return chosen;
  };
  const hint = 'Without them, a row finds its document by the IDs of an export, or by equal values.';
  return { options, showQuestion: () => fill(question, labelled('Stored rows', repeats), canDouble && labelled('Columns that identify a row', match, hint)) };
}
