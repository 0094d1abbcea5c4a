// Compares the rows of a file with the stored documents before anything is written.
// A row finds its document by an ID, or else by equal values. Equal values prove nothing, because two sales can be equal, so the user decides.

import { valueOf } from '../api/json.js';
import { count, counted } from '../ui/format.js';
import { keyFields } from './relations.js';
import { fingerprint, readStored } from './stored.js';

/** The import needs the user's choice for rows that the collection has. */
export class RepeatQuestion extends Error {}

/**
 * Gives the drafts that have a document the property `isStored`, `updates` (a DocID) or `problem`.
 * `repeats` is the user's choice: empty, `skip`, `update` or `append`. `match` has the fields that identify a row instead of its IDs.
 */
export async function findRepeats(collection, drafts, { fields, indexField, repeats, match, isUpsert }, signal) {
  const keys = keyFields(collection);
  const idFields = match.length ? match : keys.length ? keys : collection.fields.filter(({ isGenerated }) => isGenerated);
  const hasId = ({ values }) => idFields.length > 0 && idFields.every(({ name, isGenerated }) => !isGenerated || valueOf(values, name) !== null);
  const isLeftToNode = (draft) => keys.length > 0 && !match.length && hasId(draft);
  const open = drafts.filter((draft) => draft.docID || !isLeftToNode(draft));
  if (repeats === 'append' || !open.length) {
    return;
  }
  const compared = [...fields.values()].filter((field) => !field.isGenerated && field !== indexField);
  const byDocID = Map.groupBy(match.length ? [] : open, ({ docID }) => docID);
  const byId = Map.groupBy(open.filter(hasId), ({ values }) => fingerprint(idFields, values));
  if (match.length) {
    byId.forEach((rows) => rejectUnclear(rows, match));
  }
  const byValues = Map.groupBy(open.filter((draft) => !hasId(draft)), ({ values }) => fingerprint(compared, values));
  const equalDocuments = new Map();
  let unnamedDocuments = 0;
  await readStored(collection, signal, (docID, values) => {
    const [id, content] = [fingerprint(idFields, values), fingerprint(compared, values)];
    const named = byDocID.get(docID) ?? byId.get(id) ?? [];
    for (const draft of named.filter(({ problem }) => !problem)) {
      if (isLeftToNode(draft)) {
        draft.problem = named.length === 1 && id !== fingerprint(keys, draft.values) && 'The document with this _docID has another key, which cannot be changed.';
      } else if (named.length > 1 || isFound(draft)) {
        draft.problem = `Several ${named.length > 1 ? 'rows' : 'documents'} have this ${byDocID.has(docID) ? '_docID' : idFields.map(({ name }) => name).join(' and ')}.`;
      } else {
        Object.assign(draft, content === fingerprint(compared, draft.values) ? { isStored: true } : { updates: docID });
      }
    }
    unnamedDocuments += named.length ? 0 : 1;
    if (!named.length && byValues.has(content)) {
      equalDocuments.set(content, (equalDocuments.get(content) ?? 0) + 1);
    }
  }).catch((error) => {
    throw error.status >= 400 && error.status < 500 ? new RepeatQuestion(`The stored rows cannot be read, so the file can only be added: ${error.message}`) : error;
  });
  const anonymous = open.filter((draft) => !hasId(draft) && !isFound(draft));
  const equal = [...equalDocuments].flatMap(([content, documents]) => byValues.get(content).filter((draft) => !isFound(draft)).slice(0, documents));
  const changed = open.filter(({ updates, problem }) => updates && !problem);
  const ask = (finding) => {
    throw new RepeatQuestion(`${collection.name} already has ${finding} Nothing was stored. Choose what to do with stored rows.`);
  };
  if (!repeats && !isUpsert && changed.length) {
    ask(`${counted(changed.length, 'row')} of this file with other values.`);
  }
  if (!repeats && equal.length && (idFields.length || compared.length < collection.fields.length || equal.length < anonymous.length)) {
    ask(`${count(equal.length)} of the ${counted(drafts.length, 'row')}.${indexField ? ' The unnamed first column is not compared.' : ''}`);
  }
  if (equal.length < Math.min(unnamedDocuments, anonymous.length)) {
    if (!repeats) {
      ask(`${counted(unnamedDocuments, 'document')}, and the file does not say whether it corrects them.`);
    }
    if (repeats === 'update' && anonymous.length === drafts.length) {
      throw new RepeatQuestion('The rows have no IDs of stored documents. Choose the columns that identify a row.');
    }
  }
  [...equal, ...(repeats === 'skip' ? changed : [])].forEach((draft) => (draft.isStored = true));
}

/** Rejects the rows with the same values for `match` if there are several, or if a value is missing. */
function rejectUnclear(rows, match) {
  const empty = match.find(({ name }) => (valueOf(rows[0].values, name) ?? '') === '');
  if (empty || rows.length > 1) {
    const problem = empty ? `${empty.name} identifies the row, but has no value.` : `Several rows have this ${match.map(({ name }) => name).join(' and ')}.`;
    rows.forEach((draft) => (draft.problem = problem));
  }
}

function isFound({ isStored, updates, problem }) {
  return Boolean(isStored || updates || problem);
}
