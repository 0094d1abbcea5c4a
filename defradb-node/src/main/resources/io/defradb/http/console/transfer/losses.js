// Finds the rows that would lose stored data: integers that a program has rounded, and protected values that an export has hidden.
// The roundings are those of RoundedDigits in the command line.

import { valueOf } from '../api/json.js';
import { keyFields } from './relations.js';
import { fingerprint, plainNumber, readStored } from './stored.js';

const LONG_INTEGER = /^-?[1-9]\d{11,99}$/;
const ZERO_FILLED = /^-?[1-9]\d{14}0+$/;
const ABBREVIATED = /^\d([.,]\d{1,5})?E\+(1[1-9]|2\d)$/;

/** Each has a test of the notation of its results, and the function that rounds a text. */
const ROUNDINGS = [
  [(text) => ZERO_FILLED.test(text), (text) => toDigits(text, 15, 0n)],
  [(text) => ZERO_FILLED.test(text), (text) => toDigits(text, 15, 5n)],
  [isInexactDouble, Number],
  ...[1, 2, 3, 4, 5, 6].map((digits) => [(text) => ABBREVIATED.test(text) && Math.max(1, text.indexOf('E') - 1) === digits, (text) => toDigits(text, digits, 5n)]),
];

/** Returns whether a text is written as a double, and is too large for one to keep its digits. */
export function isInexactDouble(text) {
  return /^-?\d+(\.0+|(\.\d+)?[eE]\+?\d\d?)$/.test(text) && Math.abs(Number(text)) > Number.MAX_SAFE_INTEGER;
}

/** Gives the drafts with a rounded form of a stored integer a `problem`. Throws once for each protected field that a row would clear. */
export async function checkLosses(collection, drafts, { fields, decimalMark, match, repeats, isUpsert, warnedFields }, signal) {
  const open = drafts.filter(({ problem, isStored }) => !problem && !isStored);
  const columns = [...fields.values()];
  const rounded = columns.filter(({ name }) => decimalMark && open.some(({ values }) => ROUNDINGS.some(([isWritten]) => isWritten(textOf(values, name)))));
  const hidable = columns.filter(({ name, isProtected }) => isProtected && !warnedFields.has(`null ${name}`));
  if (!rounded.length && !hidable.length) {
    return;
  }
  const keys = keyFields(collection);
  const idFields = match.length ? match : keys;
  const creations = open.filter(({ updates }) => !updates);
  const byDocID = Map.groupBy(open, ({ updates }) => updates);
  const byKey = Map.groupBy(keys.length ? creations : [], ({ values }) => fingerprint(keys, values));
  const namedIds = new Set(drafts.map(({ values }) => fingerprint(idFields, values)));
  const [found, roundedIds, cleared] = [new Set(), new Map(), new Map()];
  await readStored(collection, signal, (docID, stored) => {
    for (const draft of byDocID.get(docID) ?? byKey.get(fingerprint(keys, stored)) ?? []) {
      found.add(draft);
      if (draft.updates || isUpsert || repeats === 'update') {
        draft.problem = rounded.map((field) => findRounded(field, draft.values, stored)).find(Boolean);
        const emptied = hidable.filter(({ name }) => valueOf(stored, name) !== null && draft.pairs.some(([given, json]) => given === name && json === 'null'));
        emptied.forEach(({ name }) => cleared.set(name, draft.place));
      }
    }
    if (rounded.length && !namedIds.has(fingerprint(idFields, stored))) {
      roundedForms(idFields, stored, true).forEach((form) => roundedIds.set(form, docID));
    }
  }).catch((error) => {
    if (!(error.status >= 400 && error.status < 500)) { // a user who may only write can still import
      throw error;
    }
  });
  for (const draft of creations.filter((it) => !found.has(it))) {
    const docID = roundedForms(idFields, draft.values, false).map((form) => roundedIds.get(form)).find(Boolean);
    draft.problem = docID && `${idFields.map(({ name }) => name).join(' and ')} is that of the document ${docID} with lost digits. Restore them, or import the row as NDJSON if it is a new one.`;
  }
  if (cleared.size) {
    cleared.forEach((place, name) => warnedFields.add(`null ${name}`));
    const findings = [...cleared].map(([name, place]) => `${name} has no value in ${place}, but is protected, so an export may have hidden it.`);
    throw new Error(`${findings.join(' ')} Nothing was stored. Leave out the column, or import again to remove the stored values.`);
  }
}

/** Returns the reason to reject a row if it has the rounded form of a stored value. */
function findRounded(field, values, stored) {
  const [given, exact] = [textOf(values, field.name), textOf(stored, field.name)];
  const forms = roundedForms([field], stored, true);
  const isRounded = fingerprint([field], values) !== fingerprint([field], stored) && roundedForms([field], values, false).some((form) => forms.includes(form));
  return isRounded && `${field.name}: ${given} is the stored ${exact} with lost digits. Restore them, or import the row as NDJSON if the value is meant.`;
}

/** Returns a string for each rounding that applies. A row and a document share one if the row has the document's rounded values. */
function roundedForms(fields, values, isStored) {
  return ROUNDINGS.flatMap(([isWritten, round], index) => {
    const parts = fields.map(({ name }) => textOf(values, name)).map((text) => (isStored ? LONG_INTEGER.test(text) : isWritten(text)) && round(text));
    return parts.some(Boolean) ? [JSON.stringify([index, ...parts.map((part, i) => part || fingerprint([fields[i]], values))])] : [];
  });
}

/** Keeps some digits of an integer, after adding `half` to the next one. Other notations are already rounded. */
function toDigits(text, digits, half) {
  const [, sign, whole] = /^(-?)(\d+)$/.exec(text) ?? [];
  if (!whole || whole.length <= digits) {
    return plainNumber(text);
  }
  return plainNumber(`${sign}${(BigInt(whole.slice(0, digits + 1)) + half) / 10n}e${whole.length - digits}`);
}

function textOf(values, name) {
  const value = valueOf(values, name);
  return typeof value === 'string' ? value : JSON.stringify(value);
}
