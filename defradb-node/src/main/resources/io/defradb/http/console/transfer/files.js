// Reads a file of CSV, NDJSON or a JSON array as `{ columns, rows, delimiter, index, notes, doubt }`.
// Only CSV has a delimiter, and can have an index: the unnamed column in which pandas and R number the rows.
// `notes` name the cells and rows that were changed or skipped. `doubt` names a cell that could be several rows.
// A row has its `place` in the file, and either `cells`, which are pairs of a column and a value, or a `problem`.

import { isObject, parse } from '../api/json.js';
import { loadLibraries } from '../ui/libraries.js';
import { removeGuards } from './formulas.js';

export const EXTENSIONS = '.csv,.tsv,.txt,.json,.ndjson,.jsonl';

const FILE_BYTES_MAX = 50_000_000;
const COLUMNS_MAX = 500;

/** `isVerbatim` keeps the blanks and apostrophes of CSV, and `hasPlainQuotes` reads its quotes as text. */
export async function readFile(file, { isVerbatim = false, hasPlainQuotes = false } = {}) {
  if (file.size > FILE_BYTES_MAX) {
    throw new Error('The console imports files of up to 50 MB. Use defradb client import for this file.');
  }
  const text = decode(await file.arrayBuffer());
  const read = /^\s*[[{]/.test(text) ? readJson(text) : await readCsv(text, isVerbatim, !hasPlainQuotes);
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
  const rowOf = (place, json) => {
    try {
      const value = parse(json);
      requireDistinctNames(json);
      return isObject(value) ? { place, cells: Object.entries(value) } : { place, problem: 'This is not a JSON object.' };
    } catch (error) {
      return { place, problem: error.message.replace(/ at position \d+.*/, '') }; // the position is not that in the file
    }
  };
  const rows = /^\s*\[/.test(text)
    ? elementsOf(text).map(([line, json], i) => rowOf(`line ${line}, element ${i + 1}`, json))
    : text.split('\n').flatMap((line, i) => (line.trim() ? [rowOf(`line ${i + 1}`, line)] : []));
  const columns = new Set();
  rows.forEach(({ cells }) => cells?.forEach(([name]) => columns.add(name)));
  return { columns: [...columns], rows, notes: [] };
}

/** Throws if an object in valid JSON has a name twice. JSON.parse would keep only the last value. */
function requireDistinctNames(json) {
  const objects = [];
  for (const [token, string, colon] of json.matchAll(/("[^"\\]*(?:\\.[^"\\]*)*")(\s*:)?|[{}]/g)) {
    if (token === '{') {
      objects.push(new Set());
    } else if (token === '}') {
      objects.pop();
    } else if (colon) {
      const name = JSON.parse(string);
      if (objects.at(-1).has(name)) {
        throw new Error(`An object has the field ${string} twice.`);
      }
      objects.at(-1).add(name);
    }
  }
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

async function readCsv(written, isVerbatim, readsQuotes) {
  await loadLibraries('papaparse.js');
  const delimiter = /^"[^"\n]+"( "[^"\n]+")*\r?\n"[^"\n]*" [^\s,;]/.test(written) ? ' ' : /^[^\r\n]*?([,;\t])/.exec(written)?.[1] ?? ',';
  const text = readsQuotes && lacksFirstName(written, delimiter) ? `""${delimiter}${written}` : written;
  const rows = [];
  let [columns, isFirstUnnamed, start, line] = [null, false, 0, 1];
  const [changes, emptyPlaces] = [new Map(), []];
  let doubt = null;
  const clean = ({ value, isQuoted }, place) => {
    const bare = isQuoted || isVerbatim ? value : value.replace(/^[ \t]+|(?<![ \t])[ \t]+$/g, '');
    const cell = isVerbatim ? bare : removeGuards(bare);
    const removed = [bare !== value && 'Blanks around cells', cell !== bare && 'Apostrophes that guard formulas'];
    removed.filter((what) => what && !changes.has(what)).forEach((what) => changes.set(what, place));
    if (isQuoted && looksLikeRows(value, delimiter, columns.length)) {
      doubt ??= `A quoted cell in ${place} looks like several rows.`;
    }
    return isQuoted ? cell : cell || null;
  };
  const step = ({ data, errors, meta }) => {
    const raw = text.slice(start, meta.cursor);
    const place = `line ${line}`;
    [start, line] = [meta.cursor, line + raw.split(meta.linebreak.at(-1)).length - 1];
    if (errors.length) { // after a broken quote, the borders of the following rows are unknown
      throw new Error(`The file is not valid CSV, at ${place}: ${errors[0].message}.`);
    }
    if (!/[^\r\n]/.test(raw)) {
      if (raw && columns?.length === 1) {
        emptyPlaces.push(place);
      }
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
        const cells = cellsOf(data, raw, delimiter, readsQuotes).map((cell) => clean(cell, place));
        if (cells.some((cell) => cell !== null)) {
          rows.push({ place, cells: cells.map((cell, i) => [columns[i], cell]) });
        } else {
          emptyPlaces.push(place);
        }
      } catch (error) {
        rows.push({ place, problem: error.message });
      }
    }
  };
  Papa.parse(text, { delimiter, step, fastMode: readsQuotes ? undefined : true }); // the fast mode takes quotes for text
  if (columns && new Set(columns).size < columns.length) {
    throw new Error('Two columns have the same name. The first row must name the columns.');
  }
  const firsts = isFirstUnnamed ? rows.filter(({ cells }) => cells).map(({ cells }) => cells[0][1]) : [];
  const hasIndex = isFirstUnnamed && new Set(firsts.filter((cell) => /^\d+$/.test(cell))).size === firsts.length;
  const notes = [...changes].map(([what, place]) => `${what} are removed, as in ${place}.`);
  if (emptyPlaces.length) {
    notes.push(`Rows without any value are skipped (${emptyPlaces.length}), as in ${emptyPlaces[0]}.`);
  }
  return { columns, rows, delimiter, index: hasIndex ? columns[0] : null, notes, doubt };
}

/** Returns whether a cell has the delimiters of a whole row for each line break, as between two stray quotes. */
function looksLikeRows(cell, delimiter, width) {
  const expected = (cell.split('\n').length - 1) * (width - 1);
  return expected > 0 && cell.split(delimiter).length - 1 === expected;
}

/**
 * Returns each value with whether it has quotes: an empty cell is null, but `""` is an empty text, and only quotes keep blanks around a text.
 * The parser does not say which cells had quotes, so this follows the row's text.
 */
function cellsOf(values, raw, delimiter, readsQuotes) {
  let at = 0;
  return values.map((value) => {
    const isQuoted = readsQuotes && raw[at] === '"';
    at = raw.indexOf(delimiter, at + value.length + (isQuoted ? value.split('"').length + 1 : 0)) + 1;
    if (!isQuoted && (/[\r\n]/.test(value) || (readsQuotes && /^\s+"/.test(value)))) {
      throw new Error('A cell has blanks before its quotes, or a line break without quotes.');
    }
    return { value, isQuoted };
  });
}
