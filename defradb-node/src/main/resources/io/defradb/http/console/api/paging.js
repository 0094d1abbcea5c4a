// Reads documents in pages. A page continues after the sort value and DocID of a row, so a late page costs as much as the first.
// A selection is { collection, fields, conditions, sort, isDescending }. Without `sort`, the order is that of the DocIDs.

import { query } from './http.js';

export function isSortable({ type }) {
  return ['ID', 'Boolean', 'Int', 'Float64', 'Float32', 'Decimal', 'DateTime', 'String'].includes(type);
}

/** Returns up to `limit` rows that follow `cursor`, or the first rows if it is null. */
export async function readPage(selection, cursor, limit, options) {
  const rows = [];
  for (const range of rangesAfter(selection, cursor)) {
    if (rows.length < limit) {
      rows.push(...(await read(selection, range, `limit: ${limit - rows.length}`, options)));
    }
  }
  return rows;
}

/** Returns the rows of a view. They have no DocIDs to continue after. */
export function readRows(selection, offset, limit, options) {
  return read(selection, [], `limit: ${limit}, offset: ${offset}`, options);
}

export function cursorOf({ sort }, row) {
  return { docID: row._docID, value: sort ? row[sort.name] : null };
}

export async function countDocuments({ collection: { name }, conditions = [] }, options) {
  const data = conditions.length
    ? await query(`query ($filter: ${name}FilterArg) { _count(${name}: {filter: $filter}) }`, { filter: { _and: conditions } }, options)
    : await query(`{ _count(${name}: {}) }`, {}, options);
  return data._count;
}

async function read({ collection: { name, isView }, fields, conditions, sort, isDescending }, range, bounds, options) {
  const keys = [sort?.name, !isView && '_docID'].filter(Boolean);
  const order = keys.map((key) => `{${key}: ${isDescending ? 'DESC' : 'ASC'}}`);
  const names = new Set([...keys, ...fields.map((field) => field.name)]);
  const all = [...conditions, ...range];
  const text = `query ($filter: ${name}FilterArg) { rows: ${name}(filter: $filter, order: [${order}], ${bounds}) { ${[...names].join(' ')} } }`;
  return (await query(text, { filter: all.length ? { _and: all } : null }, options)).rows;
}

/**
 * Returns the conditions of the ranges that follow a cursor, in order. Nulls sort before all values, but are a range of their own,
 * because an index cannot serve a condition with `_or` alone. Booleans have no `_gt`, so each value is a range.
 */
function rangesAfter({ sort, isDescending }, cursor) {
  if (!cursor) {
    return [[]];
  }
  const [beyond, from] = isDescending ? ['_lt', '_le'] : ['_gt', '_ge'];
  const later = { _docID: { [beyond]: cursor.docID } };
  if (!sort) {
    return [[later]];
  }
  const is = (operator, value) => ({ [sort.name]: { [operator]: value } });
  if (sort.type === 'Boolean') {
    const values = isDescending ? [true, false, null] : [null, false, true];
    return [[is('_eq', cursor.value), later], ...values.slice(values.indexOf(cursor.value) + 1).map((value) => [is('_eq', value)])];
  }
  if (cursor.value === null) {
    return [[is('_eq', null), later], ...(isDescending ? [] : [[is('_ne', null)]])];
  }
  const rest = [is(from, cursor.value), is('_ne', null), { _or: [is(beyond, cursor.value), later] }];
  if (isDescending) {
    return [rest, [is('_eq', null)]];
  }
  // A peer can store a decimal that is no number. It sorts last, and matches no comparison.
  return sort.type === 'Decimal' ? [rest, [is('_ne', null), { _not: { _or: [is('_ge', 0), is('_lt', 0)] } }]] : [rest];
}
