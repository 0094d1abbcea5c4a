import {
  createRevision,
  INTERNAL_STORAGE_NAME,
  now,
  type RxDatabase,
  STORAGE_TOKEN_DOCUMENT_ID,
} from "rxdb";
import { filter, ReplaySubject } from "rxjs";
import { guardWrites, type Instance, type Stored } from "./instance.js";

export const REMOVED = "the database was removed; reload the page";

const MIGRATED = "a newer version of the application has migrated the database; reload the page";

/** The watches by the tokens of RxDB's database instances. */
const watches = new Map<string, RemovalWatch>();

/**
 * Cuts an open database off from its storage when another tab removes it. RxDB only empties the
 * storage, so the tab would otherwise read and write the next database of that name. The two differ
 * in RxDB's storage token.
 */
export class RemovalWatch {
  /** Emits the cause when another tab has removed the database, or begins to migrate it. */
  readonly ended$ = new ReplaySubject<string>(1);

  /** The newest schema version of each collection that this tab has opened. */
  private readonly versions = new Map<string, number>();
  private isMigrated = false;
  private isRemoved = false;
  private announced: Promise<void> | undefined;

  /** Undefined for the instance of `removeRxDatabase`, which opens no database. */
  private storageToken: string | undefined;

  static of(database: RxDatabase): RemovalWatch {
    return watches.get(database.token) as RemovalWatch;
  }

  /** Call it for each new instance of a storage. RxDB creates its internal store first. */
  static add(instance: Instance, token: string): void {
    if (instance.collectionName !== INTERNAL_STORAGE_NAME) {
      watches.get(token)?.guard(instance);
    } else if (!watches.has(token)) {
      watches.set(token, new RemovalWatch(instance, token));
    }
  }

  private constructor(
    private readonly internal: Instance,
    private readonly instanceToken: string,
  ) {
    const bulkWrite = internal.bulkWrite.bind(internal);
    // Each database tries to insert a storage token when it opens, and uses the stored one if any.
    internal.bulkWrite = async (rows, context) => {
      const result = await bulkWrite(rows, context);
      const [row, error] = [rows[0], result.error[0]];
      if (row?.document.id === STORAGE_TOKEN_DOCUMENT_ID) {
        this.storageToken ??= tokenOf(error?.status === 409 ? error.documentInDb : row.document);
      }
      return result;
    };
    const subscription = internal.changeStream().subscribe(({ events }) => {
      const event = events.find((it) => it.documentId === STORAGE_TOKEN_DOCUMENT_ID);
      // The removal of an earlier database can be reported after this one was created.
      const isEarlier =
        event?.operation === "DELETE" && tokenOf(event.previousDocumentData) !== this.storageToken;
      if (event !== undefined && !isEarlier) {
        this.compare(event.documentData);
      }
      if (!this.isMigrated && events.some((it) => this.isNewerCollection(it.documentData))) {
        this.isMigrated = true;
        this.ended$.next(MIGRATED);
      }
    });
    for (const method of ["close", "remove"] as const) {
      const end = internal[method].bind(internal);
      internal[method] = () => {
        subscription.unsubscribe();
        watches.delete(instanceToken);
        return end();
      };
    }
  }

  /** Returns whether the database was removed. It reads the storage, as messages can be late. */
  async check(): Promise<boolean> {
    this.compare(await this.read());
    return this.isRemoved;
  }

  private isNewerCollection({ context, data, _deleted, _rev }: Stored): boolean {
    const { name, version } = (data ?? {}) as { name: string; version: number };
    const isOfOtherTab =
      context === "collection" && !_deleted && !_rev.endsWith(this.instanceToken);
    return isOfOtherTab && version > (this.versions.get(name) ?? version);
  }

  private compare(stored: Stored | undefined): void {
    const isOther = this.storageToken !== undefined && tokenOf(stored) !== this.storageToken;
    if (isOther && !this.isRemoved) {
      this.isRemoved = true;
      this.ended$.next(REMOVED);
    }
  }

  private guard(instance: Instance): void {
    const { collectionName, schema } = instance;
    this.versions.set(
      collectionName,
      Math.max(schema.version, this.versions.get(collectionName) ?? 0),
    );
    const unlessRemoved = <A extends unknown[], R>(read: (...all: A) => Promise<R>, empty: R) => {
      return async (...all: A) => {
        const result = await read.apply(instance, all);
        return this.isRemoved ? structuredClone(empty) : result;
      };
    };
    instance.query = unlessRemoved(instance.query, { documents: [] });
    instance.count = unlessRemoved(instance.count, { count: 0, mode: "fast" });
    instance.findDocumentsById = unlessRemoved(instance.findDocumentsById, []);
    const changeStream = instance.changeStream.bind(instance);
    instance.changeStream = () => changeStream().pipe(filter(() => !this.isRemoved));
    guardWrites(instance, async () => {
      if (await this.check()) {
        return REMOVED;
      }
      return this.isMigrated ? MIGRATED : undefined; // the migration might not copy the write
    });
    const remove = instance.remove.bind(instance);
    instance.remove = async () => {
      if (this.storageToken === undefined) {
        this.announced ??= this.announce();
        await this.announced;
      }
      return this.isRemoved ? instance.close() : remove();
    };
  }

  /** Deletes the storage token before the documents, so that no tab fills the storage again. */
  private async announce(): Promise<void> {
    const previous = await this.read();
    if (previous !== undefined) {
      const _rev = createRevision(this.instanceToken, previous);
      const document = { ...previous, _deleted: true, _rev, _meta: { lwt: now() } };
      // A full quota must not prevent the removal, whose last step also deletes the token.
      await this.internal.bulkWrite([{ previous, document }], "defradb-removal").catch(() => {});
    }
  }

  private async read(): Promise<Stored | undefined> {
    return (await this.internal.findDocumentsById([STORAGE_TOKEN_DOCUMENT_ID], false))[0];
  }
}

function tokenOf(document: Stored | undefined): string | undefined {
  return document?._deleted === false ? (document.data as { token: string }).token : undefined;
}
