// Reads and writes single documents. Changes are pairs of a field and the JSON text of its new value.

import { labelField } from './catalog.js';
import { query, send, transact } from './http.js';
import { areEqual, objectText } from './json.js';

const ATTEMPTS_MAX = 5;

/** Another client has changed fields that were about to be written. `current` is the document as it is now. */
export class ChangedMeanwhile extends Error {
  constructor(fields, current) {
    super(`Nothing was saved, because another client has changed ${fields.map(({ name }) => name).join(', ')} meanwhile.`);
    Object.assign(this, { fields, current });
  }
}

/** Returns a document, also a deleted one; undefined if it is unknown or hidden. */
export async function readDocument({ name, fields }, docID, options) {
  const text = `query ($id: [String!]) { rows: ${name}(docID: $id, showDeleted: true) { _docID _deleted ${fields.map((field) => field.name).join(' ')} } }`;
  return (await query(text, { id: [docID] }, options)).rows[0];
}

/** Returns a map from DocIDs to the texts that name their documents. */
export async function readLabels(collection, docIDs, options) {
  const label = labelField(collection);
  if (!label || !docIDs.length) {
    return new Map();
  }
  const { rows } = await query(`query ($ids: [String!]) { rows: ${collection.name}(docID: $ids) { _docID ${label.name} } }`, { ids: docIDs }, options);
  return new Map(rows.map((row) => [row._docID, row[label.name]]));
}

/** Returns the new DocID; undefined if the caller may write the collection but not read it. */
export async function createDocument({ name }, changes) {
  const text = `mutation ($input: [${name}MutationInputArg!]) { rows: create_${name}(input: $input) { _docID } }`;
  return (await query(text, `{"input":[${textOf(changes)}]}`)).rows[0]?._docID;
}

/** Writes only the changed fields, unless one of them no longer has its value of `seen`. The values of counters are added. */
export async function updateDocument(collection, seen, changes) {
  const work = async (transaction) => {
    const current = await readDocument(collection, seen._docID, { transaction });
    const overtaken = changes.map(([field]) => field).filter(({ name, counter }) => current && !counter && !areEqual(current[name], seen[name]));
    if (overtaken.length) {
      throw new ChangedMeanwhile(overtaken, current);
    }
    await send(`/collections/${collection.name}/${seen._docID}`, { method: 'PATCH', body: textOf(changes), transaction });
  };
  for (let attempt = 1; ; attempt++) {
    try {
      return await transact(false, work);
    } catch (error) {
      if (attempt === ATTEMPTS_MAX || !error.message.startsWith('transaction conflict')) {
        throw error;
      }
    }
  }
}

/** Returns the number of documents that were deleted. */
export async function deleteDocuments({ name }, docIDs) {
  return (await query(`mutation ($ids: [ID!]) { rows: delete_${name}(docID: $ids) { _docID } }`, { ids: docIDs })).rows.length;
}

function textOf(changes) {
  return objectText(changes.map(([field, json]) => [field.name, json]));
}
