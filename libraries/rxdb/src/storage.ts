import {
  type BulkWriteRow,
  createRevision,
  getPrimaryFieldOfPrimaryKey,
  normalizeMangoQuery,
  now,
  prepareQuery,
  type RxStorage,
} from "rxdb";
import type { Instance, Stored } from "./instance.js";
import type { Tracking } from "./merge.js";
import { RemovalWatch } from "./removal.js";
import type { Rewrites } from "./rewrites.js";
import { changedFields, DOC_ID, isSameValue, pick, type Values } from "./values.js";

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
  instance.bulkWrite = async (rows, context) => {
    if (context === DEFRADB) {
      return bulkWrite(
        rows.map((row) => withoutDeletedValues(row, primaryKey)),
        context,
      );
    }
    rows.forEach(keepDocID);
    const result = await bulkWrite(await withStoredTracking(instance, rows, primaryKey), context);
    const byId =
      result.error.length > 0
        ? new Map(rows.map((it) => [it.document[primaryKey], it]))
        : undefined;
    const repeated: Row[] = [];
    const error = result.error.filter((it) => {
      const row = byId?.get(it.documentId);
      const next = row && it.status === 409 && afterAcknowledgement(row, it.documentInDb);
      // RxDB returns the documents of the rows that it has passed.
      return !(next && repeated.push(Object.assign(row, next)));
    });
    return repeated.length === 0
      ? result
      : { error: error.concat((await instance.bulkWrite(repeated, context)).error) };
  };
  unvalidatedWrites.set(instance, instance.bulkWrite);
  // A purged tombstone would take its unsent write with it.
  instance.cleanup = async (age) => (await hasUnsentTombstone(instance)) || cleanup(age);
}

/** An upsert replaces the whole document. RxDB returns the documents of the rows that it has passed. */
function keepDocID(row: Row): void {
  const { previous, document } = row;
  if (previous?._deleted === false && DEFRADB in previous._meta && document[DOC_ID] === undefined) {
    row.document = { ...document, ...pick(previous, [DOC_ID]) };
  }
}

/**
 * Returns a write for the stored revision, if the replication has only acknowledged the revision that
 * the application has read.
 */
function afterAcknowledgement({ previous, document }: Row, stored: Stored): Row | undefined {
  if (
    previous?._deleted !== false ||
    stored._deleted ||
    !(DEFRADB in stored._meta) ||
    previous._rev === stored._rev
  ) {
    return undefined;
  }
  const { base, defaults } = trackingOf(stored);
  const added: Values = { ...defaults, [DOC_ID]: base?.docID };
  const changed = changedFields(previous, stored).filter((it) => it !== "_meta" && it !== "_rev");
  if (!changed.every((it) => previous[it] === undefined && isSameValue(stored[it], added[it]))) {
    return undefined;
  }
  const _rev = createRevision(document._rev.slice(document._rev.indexOf("-") + 1), stored);
  const _meta = { ...stored._meta, lwt: now() };
  return { previous: stored, document: { ...pick(stored, changed), ...document, _rev, _meta } };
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
