// Converts the cells of relations from the other type's key to DocIDs. A key of several fields is a JSON object.

import { isObject, parse } from '../api/json.js';
import { fingerprint, readStored } from './stored.js';

const DOC_ID = /^bae-[-\da-f]{32,36}$/i;

/** No document has the key that a cell names. */
export class UnknownKey extends Error {}

export function isKey(field, cell) {
  return Boolean(field?.target) && cell !== null && cell !== '' && !DOC_ID.test(typeof cell === 'string' ? cell.trim() : '');
}

export function keyFields({ fields, version }) {
  return fields.filter(({ name, isKey }) => isKey || (name.endsWith('_id') && version.Key?.includes(name.slice(0, -3))));
}

/** Looks up the keys that the rows name. Returns a function that gives the DocID for a field and a cell, or throws. */
export async function loadRelations(rows, fields, signal) {
  const docIDs = new Map();
  for (const { cells = [] } of rows) {
    for (const [column, cell] of cells.filter(([name, value]) => isKey(fields.get(name), value))) {
      const { target } = fields.get(column);
      docIDs.set(target, (docIDs.get(target) ?? new Map()).set(keyOf(target, cell), []));
    }
  }
  for (const [target, byKey] of docIDs) {
    const keys = keyFields(target);
    if (keys.length) {
      await readStored(target, signal, (docID, values) => byKey.get(fingerprint(keys, values))?.push(docID));
    }
  }
  return ({ name, target }, cell) => {
    const found = docIDs.get(target).get(keyOf(target, cell));
    if (found.length === 1) {
      return found[0];
    }
    const [subject, names] = [`${name}: ${JSON.stringify(cell)}`, keyFields(target).map((field) => field.name).join(' and ')];
    if (!names) {
      throw new Error(`${subject} is not a DocID, and ${target.name} has no @key.`);
    }
    if (keyOf(target, cell) === null) {
      throw new Error(`${subject} is neither a DocID nor a JSON object with the ${names} of ${target.name}.`);
    }
    throw found.length
      ? new Error(`${subject} is the ${names} of several documents of ${target.name}. Give a DocID.`)
      : new UnknownKey(`${subject} is the ${names} of no document of ${target.name}. Import that document first, or change the cell if it was deleted.`);
  };
}

/** Stops once for each relation with DocIDs of no stored document, because the node accepts a link to any DocID. */
export async function checkLinks(rows, { fields, warnedFields }, signal) {
  for (const [column, field] of [...fields].filter(([, it]) => it.target && !warnedFields.has(it))) {
    const places = new Map(rows.flatMap(({ place, cells = [] }) => cells
      .filter(([name, cell]) => name === column && cell && !isKey(field, cell))
      .map(([, cell]) => [cell.trim().toLowerCase(), place])));
    if (places.size) {
      await readStored(field.target, signal, (docID) => places.delete(docID)).catch((error) => {
        if (error.status !== 403) {
          throw error;
        }
      });
    }
    if (places.size) {
      warnedFields.add(field);
      throw new Error(`${field.name} in ${[...places.values()][0]} names no document of ${field.target.name} that you can read (DocIDs: ${places.size}). `
        + 'An imported document can get another DocID. Nothing was stored. Import again to store these links anyway.');
    }
  }
}

/** Returns null if the cell does not have the form of the key. */
function keyOf(target, cell) {
  const keys = keyFields(target);
  if (keys.length === 1 && !isObject(cell)) {
    return fingerprint(keys, { [keys[0].name]: cell });
  }
  try {
    const values = isObject(cell) ? cell : parse(cell);
    return isObject(values) && Object.keys(values).length === keys.length && keys.every(({ name }) => Object.hasOwn(values, name)) ? fingerprint(keys, values) : null;
  } catch {
    return null;
  }
}
