import {
  getAllCollectionDocuments,
  getWrappedStorageInstance,
  type RxCollection,
  type RxDatabase,
  type RxDocumentData,
  type RxJsonSchema,
} from "rxdb";
import { map, mergeMap, type Observable } from "rxjs";
import type { Values } from "./values.js";

/** A difference between this database and the node that needs the application's attention. */
export interface Problem {
  id: string;
  /**
   * - `conflict`: the node has kept its values of `fields`, or no longer has the document.
   * - `rejected`: nothing of the write was applied.
   * - `uncertain`: the node no longer knows whether it has applied the write. It is not sent again.
   * - `skipped`: a document of the node cannot be stored exactly, and is missing here.
   * - `restored`: the node was restored or replaced, and may have lost acknowledged writes.
   */
  kind: "conflict" | "rejected" | "uncertain" | "skipped" | "restored";
  /** The name of the collection on the node. It is empty for `restored`, as is the key. */
  collection: string;
  /** The document's primary key; its DocID if it was skipped. */
  key: string;
  fields: string[];
  /** The document before the write, as written, and on the node; null if it is absent. */
  base: Values | null;
  mine: Values | null;
  theirs: Values | null;
  /** The node's error code, such as `UNIQUE_VIOLATION`. */
  code?: string;
  message: string;
}

interface Item {
  id: string;
  isProblem: boolean;
  json: string;
}

const NAME = "defradb_sync";

const SCHEMA: RxJsonSchema<Item> = {
  version: 0,
  type: "object",
  primaryKey: "id",
  properties: {
    id: { type: "string", maxLength: 100 },
    isProblem: { type: "boolean" },
    json: { type: "string" },
  },
  required: ["id", "isProblem", "json"],
};

/** Stores the user, the feed position, the unacknowledged batch and the problems in a collection. */
export class Journal {
  private constructor(
    private readonly database: RxDatabase,
    private readonly storage: RxCollection<Item>["storageInstance"],
    private readonly term?: string,
  ) {}

  static async open(database: RxDatabase): Promise<Journal> {
    if (!(NAME in database.collections)) {
      await database.addCollections({ [NAME]: { schema: SCHEMA } });
    }
    return new Journal(
      database,
      (database.collections[NAME] as RxCollection<Item>).storageInstance,
    );
  }

  /** Opens an existing journal without adding its collection to the database. The caller closes it. */
  static async openStorage(database: RxDatabase): Promise<Journal | undefined> {
    const collections = await getAllCollectionDocuments(database.internalStore);
    const schema = collections.find(({ data }) => data.name === NAME)?.data.schema;
    if (schema === undefined) {
      return undefined;
    }
    const storage = await database.storage.createStorageInstance<Item>({
      databaseName: database.name,
      databaseInstanceToken: database.token,
      collectionName: NAME,
      schema,
      options: {},
      multiInstance: database.multiInstance,
      password: database.password,
      devMode: false,
    });
    return new Journal(database, getWrappedStorageInstance(database, storage, schema));
  }

  /** Returns the journal for a leader that another tab may replace while it is frozen. */
  forTerm(): Journal {
    return new Journal(this.database, this.storage, crypto.randomUUID());
  }

  /**
   * Excludes the former leader. A write that it has already checked by {@link requireTerm} then
   * fails too, because the items have new revisions.
   */
  async beginTerm(): Promise<void> {
    if (this.term !== undefined) {
      await new Journal(this.database, this.storage).save("term", { term: this.term });
      for (const previous of await this.storage.findDocumentsById(["push", "pull"], false)) {
        await this.write(previous, previous, false);
      }
    }
  }

  /** Throws if another tab has taken the lead. Call it between a read and the write based on it. */
  async requireTerm(): Promise<void> {
    if (
      this.term !== undefined &&
      (await this.load<{ term: string }>("term"))?.term !== this.term
    ) {
      throw new Error("another tab has taken over the replication");
    }
  }

  close(): Promise<void> {
    return this.storage.close();
  }

  /** Reads from the storage, because RxDB's cache may lack the last writes of another tab. */
  async load<T>(id: string): Promise<T | undefined> {
    const [item] = await this.storage.findDocumentsById([id], false);
    return item && JSON.parse(item.json);
  }

  save(id: string, state: object): Promise<void> {
    return this.put({ id, isProblem: false, json: JSON.stringify(state) }, false);
  }

  /** Returns the stored state, which is that of the first tab if several try to save one. */
  async saveIfAbsent<T>(id: string, state: T): Promise<T> {
    const document = documentOf({ id, isProblem: false, json: JSON.stringify(state) }, false);
    const [error] = (await this.storage.bulkWrite([{ document }], NAME)).error;
    if (error !== undefined && error.status !== 409) {
      throw failureOf(error);
    }
    return error === undefined ? state : JSON.parse(error.documentInDb.json);
  }

  report(problem: Problem): Promise<void> {
    return this.put({ id: problem.id, isProblem: true, json: JSON.stringify(problem) }, false);
  }

  dismiss(id: string): Promise<void> {
    return this.put({ id, isProblem: true, json: "" }, true);
  }

  /** Emits the state that any tab saves from now on. */
  changes$<T>(id: string): Observable<T> {
    return this.storage.changeStream().pipe(
      mergeMap(({ events }) => events.filter((it) => it.documentId === id)),
      map(({ documentData }) => JSON.parse(documentData.json)),
    );
  }

  problems$(): Observable<Problem[]> {
    const collection = this.database.collections[NAME] as RxCollection<Item>;
    const query = collection.find({ selector: { isProblem: true } });
    return query.$.pipe(map((items) => items.map((item) => JSON.parse(item.json))));
  }

  private async put(item: Item, isDeleted: boolean): Promise<void> {
    const [previous] = await this.storage.findDocumentsById([item.id], true);
    if ((previous?.json ?? "") !== item.json) {
      await this.requireTerm();
      await this.write(previous, item, isDeleted);
    }
  }

  private async write(previous: RxDocumentData<Item> | undefined, item: Item, isDeleted: boolean) {
    const document = documentOf(item, isDeleted);
    const [error] = (await this.storage.bulkWrite([{ previous, document }], NAME)).error;
    const isDismissedTwice = isDeleted && error?.status === 409 && error.documentInDb._deleted;
    if (error !== undefined && !isDismissedTwice) {
      throw failureOf(error);
    }
  }
}

function documentOf(item: Item, isDeleted: boolean) {
  return { ...item, _deleted: isDeleted, _attachments: {}, _rev: "", _meta: { lwt: 1 } };
}

function failureOf({ status }: { status: number }): Error {
  return new Error(`RxDB has rejected a write to ${NAME} with status ${status}`);
}
