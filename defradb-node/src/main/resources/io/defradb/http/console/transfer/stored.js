// Reads the stored documents of a collection, in a form in which they can be compared with the rows of a file.

import { readLines, send } from '../api/http.js';
import { isObject, parse, valueOf } from '../api/json.js';

/** Calls `take(docID, values)` for each readable document of one snapshot. */
export async function readStored({ name }, signal, take) {
  let isComplete = false;
  await readLines(await send(`/changes/snapshot?collections=${name}`, { signal }), (line) => {
    const { docID, document, end } = parse(line);
    isComplete = Boolean(end);
    if (document) {
      take(docID, document);
    }
  });
  if (!isComplete) {
    throw new Error(`The node has sent only a part of ${name}. Try again.`);
  }
}

/** Returns a string that is equal for equal values of the fields, however they are written. */
export function fingerprint(fields, values) {
  return JSON.stringify(fields.map(({ name, type }) => normalized(type, valueOf(values, name))));
}

/** Returns a time in UTC, with all significant digits of its fraction. Any other string is unchanged. */
export function inUtc(text) {
  const [, seconds, fraction, offset] = /^(.{19})(?:[.,](\d*?)0*)?(Z|[+-]\d\d:\d\d)$/.exec(text) ?? [];
  const utc = seconds && new Date(seconds + offset).toJSON();
  return utc ? `${utc.slice(0, -5)}${fraction ? `.${fraction}` : ''}Z` : text;
}

/** Returns a string that is equal for equal numbers, or null if the text is not a number. */
export function plainNumber(text) {
  const [, sign, whole, fraction = '', exponent = 0] = /^([+-]?)(?=[.,]?\d)(\d*)(?:[.,](\d*))?(?:[eE]([+-]?\d+))?$/.exec(text) ?? [];
  if (whole === undefined) {
    return null;
  }
  const digits = (whole + fraction).replace(/^0+/, '');
  return digits ? `${sign.replace('+', '')}0.${digits.replace(/0+$/, '')}e${Number(exponent) + digits.length - fraction.length}` : '0';
}

function normalized(type, value) {
  if (Array.isArray(value)) {
    return value.map((item) => normalized(type, item));
  }
  if (isObject(value)) {
    return Object.fromEntries(Object.keys(value).sort().map((name) => [name, normalized(type, value[name])]));
  }
  if (typeof value === 'string' && type === 'DateTime') {
    return inUtc(value);
  }
  if (type === 'Decimal' && value !== null) {
    return plainNumber(typeof value === 'string' ? value : JSON.stringify(value)) ?? value;
  }
  if (typeof value === 'string' && type === 'Int') {
    return value.replace(/\.0$/, '');
  }
  if (typeof value !== 'number' && !JSON.isRawJSON(value)) {
    return value;
  }
  const digits = JSON.stringify(value);
  if (type === 'JSON' || type.includes('Float')) {
    return type.includes('32') ? Math.fround(digits) : Number(digits);
  }
  return type.includes('Int') ? digits.replace(/\.0+$/, '') : digits;
}
