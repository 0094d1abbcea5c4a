// Finds the stored strings that a file has only in another notation, such as 1 for 001. They can be different codes, so the user decides.

import { valueOf } from '../api/json.js';
import { plainNumber, readStored } from './stored.js';

const OBJECT_ID = /^ObjectId\("?([\da-f]{24})"?\)$/i;

/** Throws once for each such field. `warnedFields` has the names of the fields that earlier attempts have reported. */
export async function checkCodes(collection, drafts, { fields, warnedFields }, signal) {
  const columns = [...fields.values()]
    .filter(({ name, type }) => type === 'String' && !warnedFields.has(name))
    .map(({ name }) => {
      const cells = drafts.map(({ place, values }) => ({ place, text: valueOf(values, name) })).filter(({ text }) => isCode(text));
      return { name, written: new Set(cells.map(({ text }) => text)), cells: Map.groupBy(cells, ({ text }) => plain(text)) };
    })
    .filter(({ written }) => written.size);
  if (!columns.length) {
    return;
  }
  const findings = new Map();
  await readStored(collection, signal, (docID, values) => {
    for (const { name, written, cells } of columns) {
      const stored = valueOf(values, name);
      const cell = typeof stored === 'string' && !written.has(stored) && cells.get(plain(stored))?.[0];
      if (cell) {
        findings.set(name, `${name} has ${cell.text} in ${cell.place}, but ${stored} is stored.`);
      }
    }
  }).catch((error) => {
    if (!(error.status >= 400 && error.status < 500)) { // a user who may only write can still import
      throw error;
    }
  });
  if (findings.size) {
    findings.forEach((finding, name) => warnedFields.add(name));
    throw new Error(`${[...findings.values()].join(' ')} Nothing was stored. Correct the file, or import again if these are different values.`);
  }
}

function isCode(text) {
  return typeof text === 'string' && (OBJECT_ID.test(text) || plainNumber(text) !== null);
}

function plain(code) {
  const text = code.replace(OBJECT_ID, '$1');
  return plainNumber(text) ?? text;
}
