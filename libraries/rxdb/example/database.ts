import { replicateDefraDB, withDefraDB } from "defradb-rxdb";
import { createRxDatabase, type RxCollection } from "rxdb";
import { getRxStorageDexie } from "rxdb/plugins/storage-dexie";
import { schema, type Task } from "./task.js";

/** The address of the node, which the bundler fills in. */
declare const NODE_URL: string;

const database = await createRxDatabase<{ tasks: RxCollection<Task> }>({
  name: "tasks",
  storage: withDefraDB(getRxStorageDexie({ chromeTransactionDurability: "strict" })),
});

export const { tasks } = await database.addCollections({ tasks: { schema } });

export const replication = await replicateDefraDB({
  url: NODE_URL,
  collections: { Task: tasks },
  token: () => localStorage.getItem("token") ?? undefined,
});
