// Two versions of an application, which run in a browser.
import { replicateDefraDB, withDefraDB } from "defradb-rxdb";
import { addRxPlugin, createRxDatabase, type MigrationStrategies } from "rxdb";
import { RxDBMigrationSchemaPlugin } from "rxdb/plugins/migration-schema";
import { getRxStorageDexie } from "rxdb/plugins/storage-dexie";
import { wrappedValidateAjvStorage } from "rxdb/plugins/validate-ajv";
import { firstValueFrom } from "rxjs";

type Target = { url: string; token: string; type: string };

async function open(version: number, migrationStrategies: MigrationStrategies) {
  addRxPlugin(RxDBMigrationSchemaPlugin);
  const storage = wrappedValidateAjvStorage({ storage: withDefraDB(getRxStorageDexie()) });
  const database = await createRxDatabase({ name: "versions", storage });
  const text = { type: "string", maxLength: 100 };
  const schema = {
    version,
    type: "object",
    primaryKey: "id",
    properties: { id: text, title: text, votes: { type: "number" }, done: { type: "boolean" } },
    required: ["id", "title", "done"],
    indexes: ["title", "done"],
  };
  return (await database.addCollections({ tasks: { schema, migrationStrategies } })).tasks;
}

export async function first({ type, ...options }: Target): Promise<void> {
  const tasks = await open(0, {});
  const replication = await replicateDefraDB({ ...options, collections: { [type]: tasks } });
  const ids = ["edited", "dropped", "confirmed", "deleted"];
  await tasks.bulkInsert(ids.map((id) => ({ id, title: id, votes: 1, done: true })));
  await replication.sync();
  await tasks.bulkRemove(["confirmed"]);
  await replication.sync();
  await replication.stop();
  await tasks.bulkRemove(["deleted"]);
  await tasks.find().incrementalPatch({ votes: 2 });
}

export async function second({ type, ...options }: Target) {
  const tasks = await open(1, {
    1: (old) =>
      old.id === "dropped" ? null : { ...old, title: old.title.toUpperCase(), votes: 0 },
  });
  await tasks.storageInstance.cleanup(0);
  const replication = await replicateDefraDB({ ...options, collections: { [type]: tasks } });
  await replication.sync();
  return firstValueFrom(replication.problems$);
}
