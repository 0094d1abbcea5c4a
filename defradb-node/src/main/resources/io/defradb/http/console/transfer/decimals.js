// Finds the decimal mark of a CSV file in its numbers. The delimiter is no evidence, because 1,234 can be a thousand in any file.

import { isNumeric } from '../api/values.js';

const FRACTION = /^[+-]?\d*([.,])\d+(?:[eE][+-]?\d+)?$/;
export const MAYBE_THOUSANDS = /^[+-]?[1-9]\d{0,2}[.,]\d{3}$/;

/** `fields` maps columns to their fields. Throws if the numbers do not show one mark. */
export function findDecimalMark(rows, fields) {
  const marks = new Set();
  let unclear = null;
  for (const { cells = [] } of rows) {
    for (const [column, cell] of cells) {
      const match = cell && fields.has(column) && isNumeric(fields.get(column)) && FRACTION.exec(cell.trim());
      if (match && MAYBE_THOUSANDS.test(match[0])) {
        unclear ??= match[0];
      } else if (match) {
        marks.add(match[1]);
      }
    }
  }
  if (marks.size > 1) {
    throw new Error('Choose the decimal mark: the numbers have both points and commas.');
  }
  if (!marks.size && unclear) {
    throw new Error(`Choose the decimal mark: ${unclear} can be a fraction or have thousands.`);
  }
  return [...marks][0] ?? '.';
}
