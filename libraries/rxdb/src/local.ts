import { type BulkWriteRow, createRevision, now, type RxCollection, type RxJsonSchema } from "rxdb";
import { checkpointBefore, pagesOf, type Stored } from "./instance.js";
import type { Layout } from "./layout.js";
import type { Version } from "./merge.js";
import { type Entry, hasEdits, remoteOf, type Write, withShownForms } from "./merge.js";
import { type Rewrites, redoRewrites, undoRewrites } from "./rewrites.js";
import { DEFRADB, trackingOf, writeRows } from "./storage.js";
import { DOC_ID, fieldNamesOf, isEqual, isSameValue, pick, type Values } from "./values.js";

/** Marks in `_meta` that the times are as their users wrote them, and not in the node's form. */
const SPELLED = "defradbSpelled";

const WRITE_ATTEMPTS_MAX = 100;

/** A change of one document, which is repeated if the application writes at the same time. */
export interface Change {
  id: string;
  /** The node's new state, if there is one. */
  remote?: Version | null;
  apply(entry: Entry, remote: Version | null): Entry;
}

/** Returns the stored values; null if the user or the node has deleted the document. */
export function shownValues(
  document: Stored | undefined,
  names: string[],
  rewrites: Rewrites | undefined,
): Values | null {
  if (document === undefined || (document._deleted && document._rev !== rewrites?.droppedRev)) {
    return null;
  }
  return pick(document, document._deleted ? [] : names);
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

  /** The unacknowledged writes that a migration has converted, by UUID. */
  readonly migratedWrites = new Map<string, Write>();

  /** The mapping to the node's type; undefined until the node has been reached. */
  layout: Layout | undefined;

  private scannedAt: number | undefined;

  /**
   * @param name the name of the collection on the node
   * @param requireLead throws if this tab may no longer write the replication state
   */
  constructor(
    readonly name: string,
    readonly collection: RxCollection,
    private readonly requireLead = async () => {},
  ) {
    this.schema = collection.schema.jsonSchema;
    this.primaryKey = collection.schema.primaryPath;
    this.fieldNames = fieldNamesOf(this.schema);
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
    const after = this.scannedAt === undefined ? undefined : checkpointBefore(this.scannedAt);
    for await (const page of pagesOf(this.collection.storageInstance, after)) {
      for (const document of page.documents) {
        this.noteWrite(document);
        const { rewrites, ...tracking } = trackingOf(document);
        this.noteRemote(this.idOf(document), remoteOf(tracking));
        if (rewrites?.write) {
          this.migratedWrites.set(rewrites.write.uuid, rewrites.write);
        }
      }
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

  /** Removes the marks of the documents that no longer differ from the node's. */
  async recount(): Promise<void> {
    const marks = new Map(this.pending);
    const stored = await this.read([...marks.keys()]);
    for (const [id, mark] of marks) {
      if (this.pending.get(id) === mark && !isPending(this.entryOf(stored.get(id)))) {
        this.pending.delete(id);
      }
    }
  }

  /** Returns the stored documents, also the deleted ones, by primary key. */
  async read(ids: string[]): Promise<Map<string, Stored>> {
    const documents = await this.collection.storageInstance.findDocumentsById(ids, true);
    return new Map(documents.map((document) => [this.idOf(document), document]));
  }

  /** @param remote the node's state, if it is newer than the stored one */
  entryOf(document: Stored | undefined, remote?: Version | null): Entry {
    const { rewrites, ...tracking } = trackingOf(document);
    const values = shownValues(document, this.fieldNames, rewrites);
    if (rewrites === undefined) {
      return { values, ...tracking };
    }
    const { removed } = rewrites;
    const latest = remote === undefined ? remoteOf(tracking) : remote;
    const fields = this.layout?.fieldsWith(removed);
    return undoRewrites({ values, removed, ...tracking }, rewrites, latest, fields);
  }

  /**
   * Returns whether the user has replaced a migrated value since the last {@link update}. An update
   * must then precede the write, or an edit back to that value would be undone as a rewrite.
   */
  hasEditedRewrites(document: Stored | undefined): boolean {
    const fields = Object.entries(trackingOf(document).rewrites?.fields ?? {});
    return (
      document?._deleted === false &&
      fields.some(([name, [last]]) => !isSameValue(document[name], last?.after))
    );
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
      const entry = this.entryOf(previous, change.remote);
      const isSpelled = previous !== undefined && SPELLED in previous._meta;
      const received =
        change.remote &&
        withShownForms(change.remote, entry, isSpelled, this.layout?.fieldsWith() ?? []);
      const next = change.apply(entry, received === undefined ? remoteOf(entry) : received);
      const isMigrated = entry.removed !== undefined;
      if (isMigrated || (!isEqual(entry, next) && !(isAbsent(entry) && isAbsent(next)))) {
        const state = isMigrated ? this.withRewrites(previous as Stored, entry, next) : next;
        rows.push({ previous, document: this.documentOf(change.id, state, previous) });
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
    const write = () => writeRows(storageInstance.originalStorageInstance, rows);
    return rows.length === 0 ? [] : this.requireLead().then(() => database.lockedRun(write));
  }

  /** Returns the state to store for a migrated document that changes from `entry` to `next`. */
  private withRewrites(
    previous: Stored,
    entry: Entry,
    next: Entry,
  ): Entry & { rewrites?: Rewrites } {
    const droppedRev = previous._deleted ? this.nextRevision(previous) : undefined;
    const old = { ...(trackingOf(previous).rewrites as Rewrites), droppedRev };
    const shown = previous._deleted ? {} : pick(previous, this.fieldNames);
    const { values, rewrites } =
      this.layout === undefined && next.values !== null
        ? { values: shown, rewrites: old }
        : redoRewrites(shown, old, entry, next);
    return { ...next, values: rewrites?.droppedRev ? null : values, removed: undefined, rewrites };
  }

  private documentOf(id: string, entry: Entry, previous: Stored | undefined): Stored {
    const { values, ...tracking } = entry;
    const version = entry.base ?? remoteOf(entry);
    // The event of a delete passes through the other wrappers, so a new tombstone has values.
    const content = JSON.parse(
      JSON.stringify(values ?? (previous?._deleted === false ? previous : {})),
    );
    return {
      ...content,
      ...(DOC_ID in this.schema.properties && values && version && { [DOC_ID]: version.docID }),
      [this.primaryKey]: id,
      _deleted: values === null,
      _attachments: previous?._attachments ?? {},
      _rev: this.nextRevision(previous),
      _meta: {
        ...previous?._meta,
        lwt: now(),
        [SPELLED]: true,
        [DEFRADB]: JSON.stringify(tracking),
      },
    };
  }

  private nextRevision(previous: Stored | undefined): string {
    return createRevision(this.collection.database.token, previous);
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
