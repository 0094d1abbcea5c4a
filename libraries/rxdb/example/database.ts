import { replicateDefraDB, withDefraDB } from "defradb-rxdb";
import { createRxDatabase, type RxCollection, type RxJsonSchema } from "rxdb";
import { getRxStorageDexie } from "rxdb/plugins/storage-dexie";

/** The address of the node, which the bundler fills in. */
declare const NODE_URL: string;

export interface Task {
  id: string;
  title?: string;
  done?: boolean;
  votes?: number;
}

const schema: RxJsonSchema<Task> = {
  version: 0,
  type: "object",
  primaryKey: "id",
  properties: {
    id: { type: "string", maxLength: 100 },
    title: { type: "string" },
    done: { type: "boolean" },
    votes: { type: "integer" },
  },
  required: ["id"],
};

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
