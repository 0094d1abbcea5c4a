// Stores the rows of a file in batches, and finds out which rows the node rejects.

import { ask } from '../api/http.js';
import { objectText } from '../api/json.js';
import { isNumeric, toJson } from '../api/values.js';

const BATCH_ROWS = 500;
const BATCH_CHARACTERS = 1_000_000;
const REJECTED_MAX = 1000;

/** An import. Its counts are valid at any time, also after `run` has failed. */
export class Upload {
  stored = 0;
  existing = 0;
  /** Pairs of a place in the file and a reason. */
  rejected = [];
  /** The places of the rows so far, by the values that identify their documents. */
  places = new Map();

  /** `fields` maps the columns that are imported to their fields. `decimalMark` is null for JSON, whose cells are not texts. */
  constructor(collection, { fields, decimalMark, isUpsert }, onProgress) {
    Object.assign(this, { collection, fields, decimalMark, isUpsert, onProgress });
  }

  /** An abort takes effect between two requests, so that the counts stay exact. */
  async run(rows, signal) {
    let [batch, characters] = [[], 0];
    for (const row of rows) {
      const json = this.convert(row);
      if (json) {
        batch.push({ place: row.place, json });
        characters += json.length;
      }
      if (batch.length === BATCH_ROWS || characters > BATCH_CHARACTERS) {
        await this.store(batch, signal);
        [batch, characters] = [[], 0];
      }
    }
    await this.store(batch, signal);
  }

  convert({ place, cells, problem }) {
    if (problem) {
      return this.reject(place, problem);
    }
    try {
      const pairs = cells.filter(([column]) => this.fields.has(column)).map(([column, cell]) => [this.fields.get(column), cell]);
      const values = pairs
        .map(([field, cell]) => [field, this.decimalMark && cell !== null ? this.cellToJson(field, cell) : JSON.stringify(cell)])
        .filter(([field, json]) => json !== 'null' || !(field.counter || field.isGenerated));
      this.requireFirst(place, values);
      return objectText(values.map(([field, json]) => [field.name, json]));
    } catch (error) {
      return this.reject(place, error.message);
    }
  }

  /** The node would count a second row for one document as existing, or overwrite the first with it. */
  requireFirst(place, values) {
    const given = new Map(values);
    const keys = this.collection.fields.filter(({ isKey }) => isKey);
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
    if (cell === '' && field.type !== 'String' && field.type !== 'Blob') {
      return 'null';
    }
    if (!isNumeric(field) || this.decimalMark === '.') {
      return toJson(field, cell);
    }
    if (cell.includes('.')) { // it could separate thousands
      throw new Error(`${field.name} has a point in ${JSON.stringify(cell)}, but the decimal mark is a comma.`);
    }
    return toJson(field, cell.replace(',', '.'));
  }

  /** The node stores all documents of a request or none, so a rejected batch is sent again in halves. */
  async store(batch, signal) {
    if (!batch.length) {
      return;
    }
    signal.throwIfAborted();
    try {
      const path = `/collections/${this.collection.name}?${this.isUpsert ? 'upsert' : 'skipExisting'}=true`;
      const counts = await ask(path, { method: 'POST', body: `[${batch.map(({ json }) => json).join(',')}]` });
      this.stored += counts?.Created ?? batch.length;
      this.existing += counts?.Existing ?? 0;
    } catch (error) {
      if (error.status !== 400 && error.status !== 413) {
        throw error;
      }
      if (batch.length === 1) {
        this.reject(batch[0].place, error.message);
      } else {
        await this.store(batch.slice(0, batch.length / 2), signal);
        await this.store(batch.slice(batch.length / 2), signal);
      }
    }
    this.onProgress();
  }

  reject(place, reason) {
    if (this.rejected.push([place, reason]) === REJECTED_MAX) {
      throw new Error(`The import has stopped after ${REJECTED_MAX} rejected rows.`);
    }
    return null;
  }
}
