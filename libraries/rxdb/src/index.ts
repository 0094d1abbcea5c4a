import { addRxPlugin, type RxCollection, type RxDatabase, type RxStorage } from "rxdb";
import { rejectUnfitValues } from "./checks.js";
import { Journal } from "./journal.js";
import { persistence, startRun } from "./lifetime.js";
import { MIGRATION_PLUGIN } from "./migration.js";
import { Replication, type ReplicationOptions } from "./replication.js";
import { DEFRADB, withTracking } from "./storage.js";

export type { Problem } from "./journal.js";
export type { Status } from "./leader.js";
export type { Token } from "./node.js";
export type { Replication, ReplicationOptions } from "./replication.js";

/**
 * Prepares a storage for replication. It must be the innermost wrapper:
 * `wrappedValidateAjvStorage({ storage: withDefraDB(getRxStorageDexie()) })`.
 */
export function withDefraDB<Internals, Options>(
  storage: RxStorage<Internals, Options>,
): RxStorage<Internals, Options> {
  addRxPlugin(MIGRATION_PLUGIN);
  return withTracking(storage);
}

/**
 * Starts to replicate collections with a node, and returns without waiting for it. Call it in
 * each tab before the application writes, and again only after `stop()`.
 */
export async function replicateDefraDB(options: ReplicationOptions): Promise<Replication> {
  const collections = Object.values(options.collections);
  const database = requireDatabase(collections);
  const { recheckMs } = options;
  if (recheckMs !== undefined && !(Number.isInteger(recheckMs) && recheckMs >= 100)) {
    throw new Error("recheckMs must be an integer of at least 100");
  }
  const refusal = "the database is already replicated: pass all its collections in one call";
  return startRun(database, collections, refusal, async () => {
    const journal = await Journal.open(database);
    await rejectUnfitValues(options.collections, journal);
    void persistence(options.persist);
    return new Replication(database, await database.storageToken, journal, options).open();
  });
}

function requireDatabase(collections: RxCollection[]): RxDatabase {
  const database = collections[0]?.database;
  if (database === undefined || collections.some((it) => it.database !== database)) {
    throw new Error("collections must name at least one collection, all of the same database");
  }
  if (!(DEFRADB in database.storage)) {
    throw new Error("the storage of the database must be wrapped by withDefraDB");
  }
  if (collections.some((it) => it.schema.jsonSchema.encrypted?.length)) {
    throw new Error("fields that RxDB encrypts cannot be replicated: their copy would be readable");
  }
  if (database.multiInstance && globalThis.navigator?.locks === undefined) {
    throw new Error("several tabs need Web Locks: without them, set multiInstance to false");
  }
  return database;
}
