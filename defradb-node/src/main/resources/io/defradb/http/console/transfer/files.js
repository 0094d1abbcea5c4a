// Reads a file of CSV, NDJSON or a JSON array as `{ columns, rows, delimiter }`; only CSV has a delimiter.
// A row has its `place` in the file, and either `cells`, which are pairs of a column and a value, or a `problem`.

import { isObject, parse } from '../api/json.js';
import { loadLibraries } from '../ui/libraries.js';
import { removeGuards } from './formulas.js';

const FILE_BYTES_MAX = 50_000_000;
const COLUMNS_MAX = 500;

export async function readFile(file) {
  if (file.size > FILE_BYTES_MAX) {
    throw new Error('The console imports files of up to 50 MB. Use defradb client import for this file.');
  }
  const text = decode(await file.arrayBuffer());
  const read = /^\s*[[{]/.test(text) ? readJson(text) : await readCsv(text);
  if (!read.rows.length || read.columns.length > COLUMNS_MAX) {
    throw new Error(read.rows.length ? `The file has more than ${COLUMNS_MAX} columns.` : 'The file has no rows.');
  }
  return read;
}

function decode(bytes) {
  try {
    return new TextDecoder('utf-8', { fatal: true }).decode(bytes);
  } catch {
    throw new Error('The file is not UTF-8 text. In a spreadsheet, save it as "CSV UTF-8".');
  }
}

function readJson(text) {
  const rowOf = (place, read) => {
    try {
      const value = read();
      return isObject(value) ? { place, cells: Object.entries(value) } : { place, problem: 'This is not a JSON object.' };
    } catch (error) {
      return { place, problem: error.message };
    }
  };
  const rows = /^\s*\[/.test(text)
    ? parse(text).map((value, i) => rowOf(`element ${i + 1}`, () => value))
    : text.split('\n').flatMap((line, i) => (line.trim() ? [rowOf(`line ${i + 1}`, () => parse(line))] : []));
  const columns = new Set();
  rows.forEach(({ cells }) => cells?.forEach(([name]) => columns.add(name)));
  return { columns: [...columns], rows };
}

async function readCsv(text) {
  await loadLibraries('papaparse.js');
  const delimiter = /^[^\r\n]*?([,;\t])/.exec(text)?.[1] ?? ',';
  const rows = [];
  let [columns, start, line] = [null, 0, 1];
  const step = ({ data, errors, meta }) => {
    const raw = text.slice(start, meta.cursor);
    const place = `line ${line}`;
    [start, line] = [meta.cursor, line + raw.split(meta.linebreak.at(-1)).length - 1];
    if (errors.length) { // after a broken quote, the borders of the following rows are unknown
      throw new Error(`The file is not valid CSV, at ${place}: ${errors[0].message}.`);
    }
    if (!/[^\r\n]/.test(raw)) {
      return;
    }
    if (raw.endsWith('\r\n') && meta.linebreak === '\n') {
      throw new Error(`The file has different kinds of line breaks, at ${place}.`);
    }
    if (!columns) {
      columns = data.map((name) => name.trim());
    } else if (data.length !== columns.length) {
      rows.push({ place, problem: `The row has ${data.length} cells, and the header has ${columns.length}.` });
    } else {
      try {
        const cells = cellsOf(data, raw, delimiter);
        if (cells.some((cell) => cell !== null)) {
          rows.push({ place, cells: cells.map((cell, i) => [columns[i], cell]) });
        }
      } catch (error) {
        rows.push({ place, problem: error.message });
      }
    }
  };
  Papa.parse(text, { delimiter, step });
  if (columns && new Set(columns).size < columns.length) {
    throw new Error('Two columns have the same name. The first row must name the columns.');
  }
  return { columns, rows, delimiter };
}

/**
 * An empty cell is null, but `""` is an empty text, and only quotes keep blanks around a text.
 * The parser does not say which cells had quotes, so this follows the row's text.
 */
function cellsOf(values, raw, delimiter) {
  let at = 0;
  return values.map((value) => {
    const isQuoted = raw[at] === '"';
    at = raw.indexOf(delimiter, at + value.length + (isQuoted ? value.split('"').length + 1 : 0)) + 1;
    if (isQuoted) {
      return removeGuards(value);
    }
    if (/^\s+"|[\r\n]/.test(value)) {
      throw new Error('A cell has blanks before its quotes, or a line break without quotes.');
    }
    return removeGuards(value.replace(/^[ \t]+|(?<![ \t])[ \t]+$/g, '')) || null;
  });
}
