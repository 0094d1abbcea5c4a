// The application that the tests of the peer load into Chromium.
import { replicateDefraDB, withDefraDB } from "defradb-rxdb";
import { type Peer, type PeerOptions, startDefraDBPeer, withDefraDBPeer } from "defradb-rxdb/peer";
import {
  addRxPlugin,
  createRxDatabase,
  type RxCollection,
  type RxDatabase,
  removeRxDatabase,
} from "rxdb";
import { RxDBMigrationSchemaPlugin } from "rxdb/plugins/migration-schema";
import { getRxStorageDexie } from "rxdb/plugins/storage-dexie";
import { wrappedValidateAjvStorage } from "rxdb/plugins/validate-ajv";
import { BehaviorSubject, firstValueFrom } from "rxjs";
import { allowFreezing } from "../freezer.js";

allowFreezing();
addRxPlugin(RxDBMigrationSchemaPlugin);

export interface Settings extends Omit<PeerOptions, "database" | "browsers"> {
  type: string;
  /** The node's HTTP API, which selects the client mode. */
  url?: string;
  required?: string[];
  /** Starts, stops and starts, as React's StrictMode does. */
  isStrict?: boolean;
  browsers?: string[];
  /** Replaces or adds properties of the RxDB schema. */
  properties?: object;
  primaryKey?: string;
  version?: number;
  /** The type of a second collection. */
  otherType?: string;
}

type Values = Record<string, unknown>;

export class App {
  /** In the client mode, it is the replication, which has the common members. */
  peer!: Peer;
  start!: () => Promise<Peer>;
  /** The last status, also after the end of the sync. */
  last: object | undefined;
  first: { pending: number } | undefined;
  readonly latest = (status: { pending: number }) => {
    this.first ??= status;
    this.last = status;
  };
  database!: RxDatabase;
  items!: RxCollection<Values>;
  readonly browsers = new BehaviorSubject<string[]>([]);

  /** @param isPlain opens the database without a peer */
  async open(settings: Settings, isPlain = false): Promise<void> {
    const {
      type,
      browsers = [],
      properties,
      primaryKey = "id",
      version = 0,
      otherType,
      url,
      required = [],
      isStrict,
      ...options
    } = settings;
    const dexie = getRxStorageDexie();
    const storage = isPlain
      ? dexie
      : url
        ? withDefraDB(dexie)
        : withDefraDBPeer(dexie, { items: type, ...(otherType && { others: otherType }) });
    this.database = await createRxDatabase({
      name: "test",
      storage: wrappedValidateAjvStorage({ storage }),
    });
    const schema = {
      version,
      type: "object",
      primaryKey,
      required: [primaryKey, ...required],
      properties: {
        id: { type: "string", maxLength: 100 },
        docID: { type: "string", maxLength: 100 },
        title: { type: "string" },
        votes: { type: "integer" },
        ...properties,
      },
    };
    const migrate = ({ old, ...rest }: Values) => ({
      ...rest,
      votes: -1,
      ...Object.fromEntries(required.map((name) => [name, 2])),
      ...(old ? { name: old } : {}),
    });
    const migrationStrategies = version === 0 ? undefined : { 1: migrate };
    this.items = (await this.database.addCollections({ items: { schema, migrationStrategies } }))
      .items as never;
    if (otherType) {
      await this.database.addCollections({ others: { schema } });
    }
    this.browsers.next(browsers);
    this.start = () =>
      url
        ? (replicateDefraDB({ url, collections: { [type]: this.items } }) as Promise<never>)
        : startDefraDBPeer({ ...options, database: this.database, browsers: this.browsers });
    if (isStrict) {
      void this.start().then((it) => it.stop());
    }
    if (!isPlain) {
      this.peer = await this.start();
      this.peer.status$.subscribe(this.latest);
    }
  }

  async logOut(): Promise<void> {
    await this.database.close();
    await removeRxDatabase("test", getRxStorageDexie());
  }

  status() {
    return firstValueFrom(this.peer.status$);
  }

  problems() {
    return firstValueFrom(this.peer.problems$);
  }

  async all(): Promise<Values[]> {
    return (await this.items.find({ sort: [{ id: "asc" }] }).exec()).map((it) => it.toJSON());
  }

  async insert(values: Values): Promise<Values> {
    return (await this.items.insert(values)).toJSON();
  }

  async patch(id: string, values: Values): Promise<void> {
    await (await this.items.findOne(id).exec(true)).incrementalPatch(values);
  }

  async vote(id: string, amount = 1): Promise<void> {
    const item = await this.items.findOne(id).exec(true);
    await item.incrementalModify((it) => ({ ...it, votes: Number(it.votes ?? 0) + amount }));
  }

  async remove(id: string): Promise<void> {
    await (await this.items.findOne(id).exec(true)).incrementalRemove();
  }

  async fill(count: number, prefix = "item"): Promise<void> {
    const items = Array.from({ length: count }, (_, n) => ({
      id: `${prefix}-${n}`,
      title: `Title ${n}`,
    }));
    const { error } = await this.items.bulkInsert(items);
    if (error.length > 0) {
      throw new Error(JSON.stringify(error[0]));
    }
  }
}

Object.assign(globalThis, { app: new App() });
