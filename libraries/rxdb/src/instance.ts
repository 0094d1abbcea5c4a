import {
  type BulkWriteRow,
  getAllCollectionDocuments,
  getChangedDocumentsSince,
  getPrimaryFieldOfPrimaryKey,
  type RxCollection,
  type RxDocumentData,
  type RxStorageDefaultCheckpoint,
  type RxStorageInstance,
  type RxStorageWriteError,
} from "rxdb";
import type { Values } from "./values.js";

export type Stored = RxDocumentData<Values>;
export type Instance = RxStorageInstance<Values, unknown, unknown>;

/** The time that a tab may take from stamping a write to storing it. */
const WRITE_DELAY_MAX_MS = 60_000;

/** Returns the checkpoint before all writes that a scan at this time may have missed. */
export function checkpointBefore(time: number): RxStorageDefaultCheckpoint {
  return { id: "", lwt: Math.max(0, Math.min(time, Date.now()) - WRITE_DELAY_MAX_MS) };
}

/** Returns the documents that RxDB has written after a checkpoint, or else all documents. */
export async function* pagesOf(instance: Instance, after?: RxStorageDefaultCheckpoint, size = 500) {
  for (let checkpoint = after, count = size; count === size;) {
    const page = await getChangedDocumentsSince(instance, size, checkpoint);
    count = page.documents.length;
    if (count > 0) {
      checkpoint = page.checkpoint;
      yield page;
    }
  }
}

/** Returns false while a collection has documents, and so possibly unsent edits, in an earlier version. */
export async function isMigrated({ database, name, schema }: RxCollection): Promise<boolean> {
  const known = await getAllCollectionDocuments(database.internalStore);
  return !known.some(({ data }) => data.name === name && data.version < schema.version);
}

/** Returns the error of a row. If a storage throws instead, RxDB's incremental writes never end. */
export function rejection(
  instance: Instance,
  row: BulkWriteRow<Values>,
  message: string,
): RxStorageWriteError<Values> {
  return {
    status: 422,
    isError: true,
    documentId: `${row.document[getPrimaryFieldOfPrimaryKey(instance.schema.primaryKey)]}`,
    writeRow: row,
    schema: instance.schema,
    validationErrors: [{ field: "", message }],
    context: "defradb",
  };
}

/** Runs a check before each write, and rejects all its rows if the check returns a message. */
export function guardWrites(instance: Instance, check: () => Promise<string | undefined>): void {
  const bulkWrite = instance.bulkWrite.bind(instance);
  instance.bulkWrite = async (rows, context) => {
    const message = await check();
    return message === undefined
      ? bulkWrite(rows, context)
      : { error: rows.map((row) => rejection(instance, row, message)) };
  };
}
