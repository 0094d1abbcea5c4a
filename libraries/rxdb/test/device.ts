import assert from "node:assert/strict";
import { createServer, type IncomingMessage, request, type ServerResponse } from "node:http";
import { pipeline } from "node:stream";
import type { TestContext } from "node:test";
import { type Replication, replicateDefraDB, type Token, withDefraDB } from "defradb-rxdb";
import {
  addRxPlugin,
  createRxDatabase,
  type JsonSchema,
  type RxCollection,
  type RxCollectionCreator,
  type RxDatabase,
} from "rxdb";
import { RxDBCleanupPlugin } from "rxdb/plugins/cleanup";
import { disableWarnings, RxDBDevModePlugin } from "rxdb/plugins/dev-mode";
import { RxDBMigrationSchemaPlugin } from "rxdb/plugins/migration-schema";
import { getRxStorageMemory } from "rxdb/plugins/storage-memory";
import { wrappedValidateAjvStorage } from "rxdb/plugins/validate-ajv";
import { firstValueFrom } from "rxjs";
import { listen, node } from "./node.js";

disableWarnings();
addRxPlugin(RxDBDevModePlugin);
addRxPlugin(RxDBCleanupPlugin);
addRxPlugin(RxDBMigrationSchemaPlugin);

export type Values = Record<string, unknown>;

export const KEY: JsonSchema = { type: "string", maxLength: 100 };

let count = 0;

/** Adds a collection to the node, and returns its name. */
export async function addType(fields = "", directives = ""): Promise<string> {
  const name = `Type${++count}`;
  const common = "id: String @key title: String note: String votes: Int @crdt(type: pncounter)";
  await node.call("POST", "schema", `type ${name} ${directives} { ${common} ${fields} }`);
  return name;
}

/** Returns the node's documents in the form of {@link Device.all}. */
export async function onNode(type: string, token?: string): Promise<Values[]> {
  const rows = await node.query(`{ ${type}(order: {id: ASC}) { id title note votes } }`, token);
  return rows.map((row) => ({
    votes: 0,
    ...Object.fromEntries(Object.entries(row).filter(([, value]) => value !== null)),
  }));
}

export interface Settings {
  token?: Token;
  recheckMs?: number;
  primaryKey?: string;
  /** Further properties; undefined removes a common one. */
  properties?: Record<string, JsonSchema | undefined>;
  /** The version of the RxDB schema. */
  version?: number;
  strategies?: RxCollectionCreator["migrationStrategies"];
  autoMigrate?: boolean;
  /** The node's type for {@link Device.second}. */
  secondType?: string;
}

/** A database with one or two collections, which reaches the node through a proxy that can fail. */
export class Device {
  documents!: RxCollection<Values>;
  second!: RxCollection<Values>;
  replication!: Replication;

  /** Runs when the node has responded to writes. If it returns false, the response is lost. */
  onWritten: () => boolean | Promise<boolean> = () => true;

  private database!: RxDatabase;
  private url = "";
  private isOnline = true;
  private readonly name = `device${++count}`;
  private readonly proxy = createServer((from, to) => this.forward(from, to));

  private constructor(
    private readonly type: string,
    readonly settings: Settings,
  ) {}

  /** Starts a device, which is closed after the test. */
  static async start(test: TestContext, type: string, settings: Settings = {}): Promise<Device> {
    const device = new Device(type, settings);
    settings.token ??= await node.apiKey(device.name);
    device.url = `http://127.0.0.1:${await listen(device.proxy)}`;
    test.after(async () => {
      await device.database.close();
      device.proxy.close().closeAllConnections();
    });
    await device.open();
    return device;
  }

  async reload(): Promise<void> {
    await this.database.close();
    await this.open();
  }

  /** Reloads with one further schema version for each strategy. */
  upgrade(properties: Settings["properties"], ...strategies: ((old: Values) => unknown)[]) {
    const { settings } = this;
    settings.properties = { ...settings.properties, ...properties };
    for (const strategy of strategies) {
      settings.version = (settings.version ?? 0) + 1;
      settings.strategies = { ...settings.strategies, [settings.version]: strategy };
    }
    return this.reload();
  }

  setOnline(isOnline: boolean): void {
    this.isOnline = isOnline;
    if (!isOnline) {
      this.proxy.closeAllConnections();
    }
  }

  /** Goes offline, and waits until the replication has noticed. */
  async disconnect(): Promise<void> {
    this.setOnline(false);
    await assert.rejects(this.replication.sync(), /unreachable/);
  }

  /** Goes online, and exchanges all changes. */
  sync(): Promise<void> {
    this.setOnline(true);
    return this.replication.sync();
  }

  async all(): Promise<Values[]> {
    const documents = await this.documents.find({ sort: [{ id: "asc" }] }).exec();
    return documents.map((document) => document.toMutableJSON());
  }

  get(id: string) {
    return this.documents.findOne(id).exec(true);
  }

  async patch(id: string, values: Values): Promise<void> {
    await (await this.get(id)).incrementalPatch(values);
  }

  async vote(id: string, amount = 1): Promise<void> {
    const document = await this.get(id);
    await document.incrementalModify((it) => ({ ...it, votes: Number(it.votes ?? 0) + amount }));
  }

  async remove(id: string): Promise<void> {
    await (await this.get(id)).incrementalRemove();
  }

  /** Returns all that the storage has of a document, also of a deleted one. */
  async stored(id: string): Promise<string> {
    return JSON.stringify(await this.documents.storageInstance.findDocumentsById([id], true));
  }

  problems() {
    return firstValueFrom(this.replication.problems$);
  }

  status() {
    return firstValueFrom(this.replication.status$);
  }

  private async open(): Promise<void> {
    const { primaryKey = "id", version = 0, properties, token, recheckMs } = this.settings;
    this.database = await createRxDatabase({
      name: this.name,
      multiInstance: false,
      storage: wrappedValidateAjvStorage({ storage: withDefraDB(getRxStorageMemory()) }),
    });
    const text = { type: "string" };
    const common = { id: KEY, title: text, note: text, votes: { type: "number" } };
    const creator: RxCollectionCreator<Values> = {
      schema: {
        version,
        type: "object",
        primaryKey,
        properties: JSON.parse(JSON.stringify({ ...common, ...properties })),
        required: [primaryKey, "title"],
      },
      migrationStrategies: version === 0 ? {} : { 1: (it) => it, ...this.settings.strategies },
      autoMigrate: this.settings.autoMigrate,
    };
    this.documents = (await this.database.addCollections({ documents: creator })).documents;
    const collections = { [this.type]: this.documents };
    if (this.settings.secondType !== undefined) {
      this.second = (await this.database.addCollections({ second: creator })).second;
      collections[this.settings.secondType] = this.second;
    }
    this.replication = await replicateDefraDB({ url: this.url, collections, token, recheckMs });
  }

  private forward(from: IncomingMessage, to: ServerResponse): void {
    if (!this.isOnline) {
      to.destroy();
      return;
    }
    const headers = { ...from.headers, host: `127.0.0.1:${node.port}` };
    const options = { method: from.method, headers, agent: false };
    const onward = request(node.url + from.url, options, async (response) => {
      if (from.method === "POST" && !(await this.onWritten())) {
        to.destroy();
      } else {
        pipeline(
          response,
          to.writeHead(response.statusCode ?? 502, { ...response.headers, connection: "close" }),
          () => {},
        );
      }
    });
    from.pipe(onward.on("error", () => to.destroy()));
    to.on("close", () => onward.destroy());
  }
}

/** Starts two devices that have the document `a`. */
export async function twoDevices(test: TestContext, fields = "", settings: Settings = {}) {
  const type = await addType(fields);
  const ann = await Device.start(test, type, { ...settings });
  const bob = await Device.start(test, type, { ...settings });
  await ann.documents.insert({ id: "a", title: "first", votes: 1 });
  await ann.sync();
  await bob.sync();
  return { type, ann, bob };
}
