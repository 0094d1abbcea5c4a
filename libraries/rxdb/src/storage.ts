import {
  type BulkWriteRow,
  getPrimaryFieldOfPrimaryKey,
  normalizeMangoQuery,
  prepareQuery,
  type RxStorage,
} from "rxdb";
import type { Instance, Stored } from "./instance.js";
import { RemovalWatch } from "./removal.js";
import type { Rewrites } from "./rewrites.js";
import type { Values } from "./values.js";

/** A state of a document on the node. */
export interface Version {
  docID: string;
  values: Values;
}

/**
 * The replication state of a document. It is stored in the document's `_meta`, so that it changes
 * atomically with the values. Null stands for a document that the node does not have.
 */
export interface Tracking {
  /** The state to which the local edits were made. */
  base: Version | null;
  /** The node's latest state, if it differs from `base`. */
  remote?: Version | null;
  /** The UUID of the last write whose result has been merged. */
  settled?: string;
}

type Row = BulkWriteRow<Values>;

/** Names the state in `_meta`, the adapter's own writes, and the mark of a wrapped storage. */
export const DEFRADB = "defradb";

/** The write functions below the validator, which replaces the function of the same instance. */
const unvalidatedWrites = new WeakMap<Instance, Instance["bulkWrite"]>();

export function trackingOf(document: Stored | undefined): Tracking & { rewrites?: Rewrites } {
  const text = document?._meta[DEFRADB];
  return typeof text === "string" ? JSON.parse(text) : { base: null };
}

/** Returns whether a document is a tombstone that has no value but its primary key. */
function isEmptyTombstone(document: Stored, primaryKey: string): boolean {
  const isValue = (name: string) => name !== primaryKey && !name.startsWith("_");
  return document._deleted && !Object.keys(document).some(isValue);
}

/** Makes the adapter's own writes, and returns the errors. Empty tombstones are not validated. */
export async function writeRows(instance: Instance, rows: Row[]) {
  const primaryKey = getPrimaryFieldOfPrimaryKey(instance.schema.primaryKey);
  let inner: Instance & { originalStorageInstance?: Instance } = instance;
  while (!unvalidatedWrites.has(inner) && inner.originalStorageInstance) {
    inner = inner.originalStorageInstance;
  }
  const validated = instance.bulkWrite.bind(instance);
  const write = async (bulkWrite: Instance["bulkWrite"], isEmpty: boolean) => {
    const part = rows.filter((row) => isEmptyTombstone(row.document, primaryKey) === isEmpty);
    return part.length === 0 ? [] : (await bulkWrite(part, DEFRADB)).error;
  };
  const errors = await write(validated, false);
  return errors.concat(await write(unvalidatedWrites.get(inner) ?? validated, true));
}

/** Wraps a storage so that it preserves the replication state of its documents. */
export function withTracking<Internals, Options>(
  storage: RxStorage<Internals, Options>,
): RxStorage<Internals, Options> {
  const wrapped: RxStorage<Internals, Options> = {
    ...storage,
    async createStorageInstance(parameters) {
      const instance = await storage.createStorageInstance(parameters);
      RemovalWatch.add(instance as unknown as Instance, parameters.databaseInstanceToken);
      protectTracking(instance as unknown as Instance);
      return instance;
    },
  };
  return Object.assign(wrapped, { [DEFRADB]: true });
}

function protectTracking(instance: Instance): void {
  const primaryKey = getPrimaryFieldOfPrimaryKey(instance.schema.primaryKey);
  const bulkWrite = instance.bulkWrite.bind(instance);
  const cleanup = instance.cleanup.bind(instance);
  instance.bulkWrite = async (rows, context) =>
    bulkWrite(
      context === DEFRADB
        ? rows.map((row) => withoutDeletedValues(row, primaryKey))
        : await withStoredTracking(instance, rows, primaryKey),
      context,
    );
  unvalidatedWrites.set(instance, instance.bulkWrite);
  // A purged tombstone would take its unsent write with it.
  instance.cleanup = async (age) => (await hasUnsentTombstone(instance)) || cleanup(age);
}

/** Removes the values of a document that the node has deleted, erased or hidden. */
function withoutDeletedValues(row: Row, primaryKey: string): Row {
  const { _deleted, _meta, _rev, _attachments } = row.document;
  if (!_deleted) {
    return row;
  }
  const { base, remote } = trackingOf(row.document);
  const id = row.document[primaryKey];
  return base || remote
    ? row
    : { ...row, document: { [primaryKey]: id, _deleted, _meta, _rev, _attachments } };
}

/** Keeps the replication state, which RxDB drops when a deleted key is inserted again. */
async function withStoredTracking(instance: Instance, rows: Row[], primaryKey: string) {
  const idOf = (document: Values) => document[primaryKey] as string;
  const ids = rows
    .filter((row) => row.previous && !(DEFRADB in row.document._meta))
    .map((row) => idOf(row.document));
  if (ids.length === 0) {
    return rows;
  }
  const stored = await instance.findDocumentsById(ids, true);
  const states = new Map(stored.map((document) => [idOf(document), document._meta[DEFRADB]]));
  return rows.map((row): Row => {
    const state = states.get(idOf(row.document));
    return state === undefined
      ? row
      : {
          ...row,
          document: { ...row.document, _meta: { ...row.document._meta, [DEFRADB]: state } },
        };
  });
}

async function hasUnsentTombstone(instance: Instance): Promise<boolean> {
  // IndexedDB omits an empty tombstone from the indexes of the application's fields.
  const fields = ["_meta.lwt", getPrimaryFieldOfPrimaryKey(instance.schema.primaryKey)];
  const selector = { _deleted: { $eq: true } };
  const query = normalizeMangoQuery(instance.schema, { selector, index: fields });
  const { documents } = await instance.query(prepareQuery(instance.schema, query));
  return documents
    .map(trackingOf)
    .some(({ base, rewrites }) => base || rewrites?.droppedRev || rewrites?.write);
}
