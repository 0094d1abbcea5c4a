// Reads a file of CSV, NDJSON or a JSON array as `{ columns, rows, delimiter, index }`.
// Only CSV has a delimiter, and can have an index: the unnamed column in which pandas and R number the rows.
// A row has its `place` in the file, and either `cells`, which are pairs of a column and a value, or a `problem`.

import { isObject, parse } from '../api/json.js';
import { loadLibraries } from '../ui/libraries.js';
import { removeGuards } from './formulas.js';

export const EXTENSIONS = '.csv,.tsv,.txt,.json,.ndjson,.jsonl';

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
      return { place, problem: error.message.replace(/ at position \d+.*/, '') }; // the position is not that in the file
    }
  };
  const rows = /^\s*\[/.test(text)
    ? elementsOf(text).map(([line, json], i) => rowOf(`line ${line}, element ${i + 1}`, () => parse(json)))
    : text.split('\n').flatMap((line, i) => (line.trim() ? [rowOf(`line ${i + 1}`, () => parse(line))] : []));
  const columns = new Set();
  rows.forEach(({ cells }) => cells?.forEach(([name]) => columns.add(name)));
  return { columns: [...columns], rows };
}

/** Splits a JSON array into pairs of a line and the text of an element, because the errors of JSON.parse need not have a place. */
function elementsOf(text) {
  const elements = [];
  let [depth, line, start] = [0, 1, null];
  for (const { 0: token, index } of text.matchAll(/"[^"\\\n]*(?:\\.[^"\\\n]*)*"|\w+|[\S\n]/g)) {
    if (token === '\n') {
      line++;
    } else if (depth === 1 && (token === ',' || token === ']')) {
      if (start) {
        elements.push([start.line, text.slice(start.index, index)]);
      }
      start = null;
      if (token === ']' && !text.slice(index + 1).trim()) {
        return elements;
      }
      if (token === ']') {
        break;
      }
    } else {
      start ??= depth === 1 ? { line, index } : null;
      depth += '[{'.includes(token) ? 1 : ']}'.includes(token) ? -1 : 0;
      if (token === '"' || depth === 0) {
        break;
      }
    }
  }
  throw new Error(`The file is not valid JSON, from line ${start?.line ?? line} on: its brackets or quotes do not match.`);
}

/** Returns whether R's `write.table` has left out the header's cell above the quoted names of the rows. */
function lacksFirstName(text, delimiter) {
  const [header, ...rows] = Papa.parse(text, { delimiter, preview: 100, skipEmptyLines: true }).data;
  return /^".*"\r?\n"/.test(text) && rows.every((row) => row.length === header.length + 1) && rows.some((row) => row.at(-1))
    && new Set(rows.map(([name]) => name)).size === rows.length && (header.length > 1 || rows[0][0] === '1');
}

function nameOf(cell, position) {
  return cell.trim() || `column${position + 1}`;
}

async function readCsv(written) {
  await loadLibraries('papaparse.js');
  const delimiter = /^"[^"\n]+"( "[^"\n]+")*\r?\n"[^"\n]*" [^\s,;]/.test(written) ? ' ' : /^[^\r\n]*?([,;\t])/.exec(written)?.[1] ?? ',';
  const text = lacksFirstName(written, delimiter) ? `""${delimiter}${written}` : written;
  const rows = [];
  let [columns, isFirstUnnamed, start, line] = [null, false, 0, 1];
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
      columns = data.map(nameOf);
      isFirstUnnamed = ['', 'Unnamed: 0'].includes(data[0].trim());
    } else if (data.length !== columns.length) {
      rows.push({ place, problem: `The row has ${data.length} cells, and the header has ${columns.length}.` });
    } else if (columns.length > 1 && data.every((cell, i) => nameOf(cell.replace(/^\uFEFF"(.*)"$/, '$1'), i) === columns[i])) {
      rows.push({ place, problem: 'The row repeats the header.' });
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
  const firsts = isFirstUnnamed ? rows.filter(({ cells }) => cells).map(({ cells }) => cells[0][1]) : [];
  const hasIndex = isFirstUnnamed && new Set(firsts.filter((cell) => /^\d+$/.test(cell))).size === firsts.length;
  return { columns, rows, delimiter, index: hasIndex ? columns[0] : null };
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
