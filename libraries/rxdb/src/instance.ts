import {
  type BulkWriteRow,
  getPrimaryFieldOfPrimaryKey,
  type RxDocumentData,
  type RxStorageInstance,
  type RxStorageWriteError,
} from "rxdb";
import type { Values } from "./values.js";

export type Stored = RxDocumentData<Values>;
export type Instance = RxStorageInstance<Values, unknown, unknown>;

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
