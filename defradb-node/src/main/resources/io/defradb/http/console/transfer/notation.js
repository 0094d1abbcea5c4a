// Names the cells that their fields store in another form than the file has.

import { isDay, isNumeric } from '../api/values.js';
import { MAYBE_THOUSANDS } from './decimals.js';

const LOCAL_TIME = /^(\d{4}-\d\d-\d\d[T ]\d\d:\d\d)(:\d\d(?:\.\d+)?)?$/;

/** Returns a time without an offset, as pandas and R write it, as a time in UTC. Any other text is unchanged. */
export function withOffset(text) {
  const [, minutes, seconds = ':00'] = LOCAL_TIME.exec(text.trim()) ?? [];
  return minutes ? `${minutes}${seconds}Z` : text;
}

/** Returns whether a field would store a cell such as 007, +49 or 12E3 as a number, although it could be a code. */
export function isCode(field, cell) {
  return isNumeric(field) && typeof cell === 'string' && /^([+-]?0\d|\+\d+$|\d+[eE]\d+$|\d([.,]\d{1,5})?E\+(1[1-9]|2\d)$)/.test(cell.trim());
}

/** Returns one sentence for each column and kind of change. `fields` maps columns to their fields. */
export function describeNotation(rows, fields, decimalMark) {
  const notes = new Map();
  for (const { place, cells = [] } of rows) {
    for (const [column, cell] of cells) {
      const effect = typeof cell === 'string' && fields.has(column) && effectOf(fields.get(column), cell.trim(), decimalMark);
      if (effect && !notes.has(column + effect)) {
        notes.set(column + effect, `In the column ${column}, ${cell} in ${place} ${effect}.`);
      }
    }
  }
  return [...notes.values()];
}

function effectOf(field, text, decimalMark) {
  if (field.type === 'DateTime') {
    return isDay(text) ? 'is read as midnight in UTC' : LOCAL_TIME.test(text) && 'has no time zone, and is read as UTC';
  }
  if (isNumeric(field) && decimalMark && MAYBE_THOUSANDS.test(text) && text.includes(decimalMark)) {
    return 'is read as a fraction, not as thousands';
  }
  return field.type.startsWith('Float') && /[.,]\d+0$/.test(text) && 'loses its trailing zeros';
}
