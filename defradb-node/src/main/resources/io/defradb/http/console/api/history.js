// Reads the changes of a document with their values.

import { ask, query } from './http.js';
import { valueOf } from './json.js';

/** Returns `{ results, next, cut }`. `from` is the `next` of the previous page. */
export function readHistory(docID, from, limit, signal) {
  return ask(`/changes/documents/${encodeURIComponent(docID)}?limit=${limit}&from=${from.join(',')}`, { signal });
}

/**
 * The change feed keeps values for some days only. This completes an older entry with the document as of its commit and as of its parent.
 * After a merge there are several parents, so `before` becomes undefined, which stands for unknown.
 */
export async function withValues(entry, collection, signal) {
  if (entry.before || entry.after || entry.deleted || entry.waitingForKey) {
    return entry;
  }
  const text = `query ($cid: String, $id: [String!]) { rows: ${collection.name}(cid: $cid, docID: $id) { ${collection.fields.map(({ name }) => name).join(' ')} } }`;
  const asOf = async (cid) => (await query(text, { cid, id: [entry.docID] }, { signal })).rows[0];
  const [after, before, ...kept] = await Promise.all([
    entry.op === 'delete' ? null : asOf(entry.cid),
    entry.heads.length === 1 ? asOf(entry.heads[0]).catch(() => undefined) : undefined, // retention may have removed the parent
    ...(entry.conflicts ?? []).map((conflict) => asOf(conflict.kept.cid)),
  ]);
  const conflicts = entry.conflicts?.map((conflict, i) => ({ ...conflict, kept: { ...conflict.kept, value: valueOf(kept[i], conflict.field) } }));
  return { ...entry, after, before, conflicts };
}

/** A document with a key is created by several commits of one transaction. This joins those that only set further fields to the creation. */
export function withWholeCreation(entries) {
  const [later, first] = entries.slice(-2);
  const isPart = first?.op === 'create' && later.op === 'update' && later.txn.id === first.txn.id && later.before && !later.conflicts?.length;
  if (!isPart || later.fields.some((name) => valueOf(later.before, name) !== null)) {
    return entries;
  }
  return withWholeCreation([...entries.slice(0, -2), { ...later, op: 'create', fields: [...first.fields, ...later.fields] }]);
}
