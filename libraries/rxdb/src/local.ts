import {
  type BulkWriteRow,
  createRevision,
  getChangedDocumentsSince,
  now,
  type RxCollection,
  type RxJsonSchema,
  type RxStorageDefaultCheckpoint,
} from "rxdb";
import { type Entry, hasEdits, remoteOf } from "./merge.js";
import { DEFRADB, type Stored, trackingOf, type Version } from "./storage.js";
import { isEqual, type Values } from "./values.js";

/** The optional property in which the application gets the node's `_docID`. */
export const DOC_ID = "docID";

const SCAN_PAGE = 1000;
const WRITE_ATTEMPTS_MAX = 100;

/** The time that a tab may take from stamping a write to storing it. */
const WRITE_DELAY_MAX_MS = 60_000;

/** A change of one document, which is repeated if the application writes at the same time. */
export interface Change {
  id: string;
  /** The node's new state, if there is one. */
  remote?: Version | null;
  apply(entry: Entry, remote: Version | null): Entry;
}

/** Returns the names of the replicated properties. */
export function fieldNamesOf(collection: RxCollection): string[] {
  return Object.keys(collection.schema.jsonSchema.properties).filter(
    (name) => !name.startsWith("_") && name !== DOC_ID,
  );
}

/** Reads and writes the documents of an RxDB collection together with their replication state. */
export class LocalCollection {
  readonly schema: RxJsonSchema<Values>;
  readonly primaryKey: string;
  readonly fieldNames: string[];

  /** The documents that may have edits. A document gets a new symbol whenever it is written. */
  readonly pending = new Map<string, symbol>();

  /** The primary keys of the documents that the node has, by DocID, and the reverse. */
  readonly ids = new Map<string, string>();
  readonly docIDs = new Map<string, string>();

  private scannedAt: number | undefined;

  /** @param name the name of the collection on the node */
  constructor(
    readonly name: string,
    readonly collection: RxCollection,
  ) {
    this.schema = collection.schema.jsonSchema;
    this.primaryKey = collection.schema.primaryPath;
    this.fieldNames = fieldNamesOf(collection);
  }

  /**
   * Reads all documents, and later the recent ones: a tab may close before it reports a write.
   *
   * @param intervalMs the time after a scan during which a call does nothing
   */
  async scan(intervalMs: number): Promise<void> {
    const start = Date.now();
    if (Math.abs(start - (this.scannedAt ?? 0)) < intervalMs) {
      return;
    }
    let checkpoint: RxStorageDefaultCheckpoint | undefined =
      this.scannedAt === undefined
        ? undefined
        : { id: "", lwt: Math.min(start, this.scannedAt) - WRITE_DELAY_MAX_MS };
    for (let count = SCAN_PAGE; count === SCAN_PAGE; ) {
      const page = await getChangedDocumentsSince(
        this.collection.storageInstance,
        SCAN_PAGE,
        checkpoint,
      );
      for (const document of page.documents) {
        this.noteWrite(document);
        this.noteRemote(this.idOf(document), remoteOf(trackingOf(document)));
      }
      checkpoint = page.checkpoint;
      count = page.documents.length;
    }
    this.scannedAt = start;
  }

  /** Marks a document as pending if it differs from the node's, and returns whether it does. */
  noteWrite(document: Stored): boolean {
    const isMarked = isPending(this.entryOf(document));
    if (isMarked) {
      this.pending.set(this.idOf(document), Symbol());
    }
    return isMarked;
  }

  /** Returns the stored documents, also the deleted ones, by primary key. */
  async read(ids: string[]): Promise<Map<string, Stored>> {
    const documents = await this.collection.storageInstance.findDocumentsById(ids, true);
    return new Map(documents.map((document) => [this.idOf(document), document]));
  }

  entryOf(document: Stored | undefined): Entry {
    const tracking = trackingOf(document);
    if (document === undefined || document._deleted) {
      return { values: null, ...tracking };
    }
    const names = this.fieldNames.filter((name) => document[name] !== undefined);
    return { values: Object.fromEntries(names.map((name) => [name, document[name]])), ...tracking };
  }

  /**
   * Applies changes. A state of the node that the schema's validator rejects counts as absent.
   *
   * @returns the validator's messages, by DocID
   */
  async update(changes: Change[]): Promise<Map<string, string>> {
    const invalid = new Map<string, string>();
    let open = changes;
    for (let attempt = 0; open.length > 0; attempt++) {
      if (attempt === WRITE_ATTEMPTS_MAX) {
        throw new Error(`${this.name}: a document is written too often to be replicated`);
      }
      open = await this.attempt(open, invalid);
    }
    return invalid;
  }

  /** Applies changes, and returns those that must be repeated. */
  private async attempt(changes: Change[], invalid: Map<string, string>): Promise<Change[]> {
    const marks = changes.map(({ id }) => this.pending.get(id));
    const stored = await this.read(changes.map(({ id }) => id));
    const rows: BulkWriteRow<Values>[] = [];
    const results = changes.map((change) => {
      const previous = stored.get(change.id);
      const entry = this.entryOf(previous);
      const next = change.apply(
        entry,
        change.remote === undefined ? remoteOf(entry) : change.remote,
      );
      if (!isEqual(entry, next) && !(isAbsent(entry) && isAbsent(next))) {
        rows.push({ previous, document: this.documentOf(change.id, next, previous) });
      }
      return { change, next };
    });
    const errors = new Map((await this.write(rows)).map((error) => [error.documentId, error]));
    return results.flatMap(({ change, next }, index) => {
      const error = errors.get(change.id);
      const remote = remoteOf(next);
      if (error === undefined) {
        this.noteRemote(change.id, remote);
        if (isPending(next)) {
          this.pending.set(change.id, Symbol());
        } else if (this.pending.get(change.id) === marks[index]) {
          this.pending.delete(change.id);
        }
        return [];
      }
      if (error.status === 422 && remote !== null) {
        const causes = JSON.stringify(error.validationErrors);
        invalid.set(remote.docID, `the document does not match the RxDB schema: ${causes}`);
        return [{ ...change, remote: null }];
      }
      if (error.status !== 409) {
        throw new Error(`${this.name}: RxDB has rejected a write with status ${error.status}`);
      }
      return [change];
    });
  }

  /** Writes below RxDB's own wrapper, which would replace the `_meta` of new documents. */
  private async write(rows: BulkWriteRow<Values>[]) {
    const { database, storageInstance } = this.collection;
    const write = () => storageInstance.originalStorageInstance.bulkWrite(rows, DEFRADB);
    return rows.length === 0 ? [] : (await database.lockedRun(write)).error;
  }

  private documentOf(id: string, entry: Entry, previous: Stored | undefined): Stored {
    const { values, ...tracking } = entry;
    const version = entry.base ?? remoteOf(entry);
    // A tombstone needs values, too, in order to pass the validator.
    const content = JSON.parse(JSON.stringify(values ?? { ...version?.values, ...previous }));
    return {
      ...content,
      ...(DOC_ID in this.schema.properties && version && { [DOC_ID]: version.docID }),
      [this.primaryKey]: id,
      _deleted: values === null,
      _attachments: previous?._attachments ?? {},
      _rev: createRevision(this.collection.database.token, previous),
      _meta: { ...previous?._meta, lwt: now(), [DEFRADB]: JSON.stringify(tracking) },
    };
  }

  private noteRemote(id: string, remote: Version | null): void {
    this.ids.delete(this.docIDs.get(id) ?? "");
    this.docIDs.delete(id);
    if (remote !== null) {
      this.ids.set(remote.docID, id);
      this.docIDs.set(id, remote.docID);
    }
  }

  private idOf(document: Stored): string {
    return document[this.primaryKey] as string;
  }
}

function isPending(entry: Entry): boolean {
  return entry.remote !== undefined || hasEdits(entry);
}

function isAbsent(entry: Entry): boolean {
  return entry.values === null && entry.base === null && entry.remote === undefined;
}
