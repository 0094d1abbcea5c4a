// Proposes a type for a file. Each field gets the narrowest type that keeps all values of its column as they are written.

import { isDate } from '../api/values.js';
import { withOffset } from './notation.js';

const NUMBER = /^-?(0|[1-9]\d*)([.,]\d+)?$/;

/** Returns a valid name as it is, and joins the words of another: `unit price` becomes `unitPrice`. The result can be empty. */
export function fieldName(column) {
  if (/^(?!__)[A-Za-z_]\w*$/.test(column)) {
    return column;
  }
  const words = column.normalize('NFKD').replace(/\p{M}/gu, '').replaceAll('ß', 'ss').match(/[\p{L}\p{N}]+/gu) ?? [];
  const name = words.map((word, i) => (i ? word[0].toUpperCase() + word.slice(1) : word)).join('').replace(/^\d/, '_$&');
  return /^\w+$/.test(name) ? name : '';
}

/** Returns SDL for the result of `readFile`. */
export function proposeType(fileName, { columns, rows, delimiter }) {
  const values = new Map(columns.map((column) => [column, []]));
  rows.forEach(({ cells }) => cells?.forEach(([column, cell]) => cell !== null && (cell !== '' || !delimiter) && values.get(column).push(cell)));
  const types = new Map();
  columns.forEach((column, i) => {
    const name = fieldName(column);
    types.set(name && !types.has(name) ? name : `column${i + 1}`, delimiter ? typeOfCells(values.get(column)) : typeOfJson(values.get(column)));
  });
  types.delete('_docID');
  types.set('rowID', 'String @generated');
  const name = fieldName(fileName.replace(/\.\w+$/, '')) || 'Row';
  return `type ${name[0].toUpperCase()}${name.slice(1)} {\n${[...types].map(([field, type]) => `  ${field}: ${type}\n`).join('')}}`;
}

function typeOfCells(cells) {
  if (!cells.length) {
    return 'String';
  }
  if (cells.every((cell) => NUMBER.test(cell))) {
    return typeOfNumbers(cells.map((cell) => cell.replace(',', '.')));
  }
  return cells.every((cell) => /^(true|false)$/i.test(cell)) ? 'Boolean' : cells.map(withOffset).every(isDate) ? 'DateTime' : 'String';
}

function typeOfJson(values) {
  if (values.every((value) => typeof value === 'string')) {
    return values.length && values.every((value) => value.includes('T') && isDate(value)) ? 'DateTime' : 'String';
  }
  if (values.every((value) => typeof value === 'number' || JSON.isRawJSON(value))) {
    return typeOfNumbers(values.map((value) => JSON.stringify(value)));
  }
  return values.every((value) => typeof value === 'boolean') ? 'Boolean' : 'JSON';
}

function typeOfNumbers(numbers) {
  if (numbers.every((digits) => /^-?\d+$/.test(digits) && BigInt.asIntN(64, BigInt(digits)) === BigInt(digits))) {
    return 'Int';
  }
  return numbers.every((digits) => String(Number(digits)) === digits.replace(/\.0$/, '')) ? 'Float' : 'String @decimal';
}
