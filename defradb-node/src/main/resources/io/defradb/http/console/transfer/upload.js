// Stores the rows of a file in batches, and finds out which rows the node rejects.

import { ask } from '../api/http.js';
import { objectText, parse } from '../api/json.js';
import { isNumeric, toJson } from '../api/values.js';
import { checkCodes } from './codes.js';
import { checkLosses, isInexactDouble } from './losses.js';
import { isCode, withOffset } from './notation.js';
import { checkLinks, isKey, keyFields, loadRelations, UnknownKey } from './relations.js';
import { findRepeats, RepeatQuestion } from './repeats.js';
import { inUtc } from './stored.js';

const BATCH_ROWS = 500;
const BATCH_CHARACTERS = 1_000_000;
const REJECTED_MAX = 1000;
const DIFFERING_MAX = 20;

/** An import. Its counts are valid at any time, also after `run` has failed. */
export class Upload {
  stored = 0;
  existing = 0;
  /** Pairs of a place in the file and a reason. */
  rejected = [];
  /** The places of the existing rows whose key is stored with other values. */
  differing = [];
  /** The places of the rows so far, by the values that identify their documents. */
  places = new Map();

  /**
   * `options.fields` maps the columns that are imported to their fields. `decimalMark` is null for JSON, whose cells are not texts.
   * `readsCodes` allows numbers such as 007. The other options are those of `checkCodes`, `checkLosses` and `findRepeats`.
   */
  constructor(collection, options, onProgress) {
    Object.assign(this, { collection, options, onProgress });
  }

  /** An abort takes effect between two requests, so that the counts stay exact. */
  async run(rows, signal) {
    await checkLinks(rows, this.options, signal);
    let { drafts, waiting } = await this.convertAll(rows, signal);
    await checkCodes(this.collection, drafts, this.options, signal);
    await findRepeats(this.collection, drafts, this.options, signal);
    await checkLosses(this.collection, drafts, this.options, signal);
    await this.storeAll(drafts, signal);
    const refersToItself = this.collection.fields.some(({ target }) => target === this.collection);
    while (refersToItself && drafts.length && waiting.length) { // these rows can name the rows that were just stored
      ({ drafts, waiting } = await this.convertAll(waiting, signal));
      await this.storeAll(drafts, signal);
    }
    waiting.forEach(({ place, reason }) => this.reject(place, reason));
    if (this.differing.length) {
      throw this.keyQuestion();
    }
  }

  /** Returns the converted rows, and the rows that wait for a related document. */
  async convertAll(rows, signal) {
    const findDocID = await loadRelations(rows, this.options.fields, signal);
    const [drafts, waiting] = [[], []];
    for (const row of rows) {
      try {
        drafts.push(this.convert(row, findDocID));
      } catch (error) {
        if (error instanceof UnknownKey) {
          waiting.push({ ...row, reason: error.message });
        } else {
          this.reject(row.place, error.message);
        }
      }
    }
    return { drafts, waiting };
  }

  /** Returns a draft. Its `pairs` are names and JSON texts, and its `values` are those of a new document. */
  convert({ place, cells, problem }, findDocID) {
    if (problem) {
      throw new Error(problem);
    }
    const { fields } = this.options;
    const given = cells
      .filter(([column]) => fields.has(column))
      .map(([column, cell]) => [fields.get(column), cell])
      .map(([field, cell]) => [field, isKey(field, cell) ? JSON.stringify(findDocID(field, cell)) : this.cellToJson(field, cell)])
      .map(([field, json]) => [field, field.isKey && field.type === 'DateTime' && json.startsWith('"') ? JSON.stringify(inUtc(parse(json))) : json])
      .filter(([field, json]) => json !== 'null' || !(field.counter || field.isGenerated));
    this.requireFirst(place, given);
    const pairs = given.map(([field, json]) => [field.name, json]);
    const defaults = Object.fromEntries(this.collection.fields.map(({ name, defaultValue }) => [name, defaultValue]));
    const docID = !fields.has('_docID') && cells.find(([column]) => column === '_docID')?.[1];
    return { place, pairs, values: { ...defaults, ...parse(objectText(pairs)) }, docID };
  }

  async storeAll(drafts, signal) {
    const [updates, creations] = [[], []];
    for (const { place, pairs, problem, isStored, updates: docID } of drafts) {
      if (problem) {
        this.reject(place, problem);
      } else if (isStored) {
        this.existing++;
      } else if (docID) {
        updates.push({ place, json: objectText([['_docID', JSON.stringify(docID)], ...pairs]) });
      } else {
        creations.push({ place, json: objectText(pairs) });
      }
    }
    await this.storeInBatches(updates, 'upsert', signal);
    const { isUpsert, repeats } = this.options;
    const updatesByKey = isUpsert || (repeats === 'update' && this.collection.version.Key);
    await this.storeInBatches(creations, updatesByKey ? 'upsert' : repeats === 'skip' && this.collection.version.Key ? 'skipExisting' : 'skipEqual', signal);
  }

  async storeInBatches(documents, mode, signal) {
    let [batch, characters] = [[], 0];
    for (const document of documents) {
      batch.push(document);
      characters += document.json.length;
      if (batch.length === BATCH_ROWS || characters > BATCH_CHARACTERS) {
        await this.store(batch, mode, signal);
        [batch, characters] = [[], 0];
      }
    }
    await this.store(batch, mode, signal);
  }

  /** The node would count a second row for one document as existing, or overwrite the first with it. */
  requireFirst(place, values) {
    const given = new Map(values);
    const keys = keyFields(this.collection);
    const identifying = keys.length ? keys : this.collection.fields;
    if (identifying.some((field) => field.isGenerated && !given.has(field)) || keys.some((field) => (given.get(field) ?? 'null') === 'null')) {
      return;
    }
    const identity = identifying.map((field) => given.get(field) ?? (field.defaultValue === null ? 'null' : '')).join();
    if (this.places.has(identity)) {
      throw new Error(`The row has the same ${keys.length ? 'key' : 'values'} as ${this.places.get(identity)}.`);
    }
    this.places.set(identity, place);
  }

  cellToJson(field, cell) {
    const { decimalMark, readsCodes } = this.options;
    if (!readsCodes && isCode(field, cell)) {
      throw new Error(`${field.name} would store ${JSON.stringify(cell)} as a number, but it could be a code. Choose a String field, or read codes as numbers.`);
    }
    if (field.type === 'Int' && isInexactDouble(typeof cell === 'string' ? cell.trim().replace(',', '.') : JSON.stringify(cell))) {
      throw new Error(`${field.name} has ${JSON.stringify(cell)}, which was a floating-point number and may have lost digits. Save the column as text.`);
    }
    if (cell === null || (!decimalMark && (field.type !== 'DateTime' || typeof cell !== 'string'))) {
      return JSON.stringify(cell);
    }
    if (cell === '' && decimalMark && field.type !== 'String' && field.type !== 'Blob') {
      return 'null';
    }
    if (!isNumeric(field)) {
      return toJson(field, field.type === 'DateTime' ? withOffset(cell) : cell);
    }
    if (decimalMark === ',' && cell.includes('.')) { // it could separate thousands
      throw new Error(`${field.name} has a point in ${JSON.stringify(cell)}, but the decimal mark is a comma.`);
    }
    const number = decimalMark === ',' ? cell.replace(',', '.') : cell;
    return toJson(field, field.type === 'Int' ? number.replace(/(?<=\d)\.0+\s*$/, '') : number); // pandas writes 1.0 in a column with gaps
  }

  /** The node stores all documents of a request or none, so a rejected batch is sent again in halves. */
  async store(batch, mode, signal) {
    if (!batch.length) {
      return;
    }
    signal.throwIfAborted();
    try {
      const path = `/collections/${this.collection.name}?${mode}=true`;
      const counts = await ask(path, { method: 'POST', body: `[${batch.map(({ json }) => json).join(',')}]` });
      this.stored += counts?.Created ?? batch.length;
      this.existing += counts?.Existing ?? 0;
    } catch (error) {
      if (error.status !== 400 && error.status !== 413) {
        throw error;
      }
      if (batch.length === 1 && /, Different: \w/.test(error.message)) {
        this.existing++;
        if (this.differing.push(batch[0].place) === DIFFERING_MAX) {
          throw this.keyQuestion();
        }
      } else if (batch.length === 1) {
        this.reject(batch[0].place, error.message);
      } else {
        await this.store(batch.slice(0, batch.length / 2), mode, signal);
        await this.store(batch.slice(batch.length / 2), mode, signal);
      }
    }
    this.onProgress();
  }

  keyQuestion() {
    return new RepeatQuestion(`${this.collection.name} already has other values for the keys of some rows, such as ${this.differing[0]}. Choose whether to update or skip them, and import again.`);
  }

  reject(place, reason) {
    if (this.rejected.push([place, reason]) === REJECTED_MAX) {
      throw new Error(`The import has stopped after ${REJECTED_MAX} rejected rows.`);
    }
  }
}
