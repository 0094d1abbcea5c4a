import { type Replication, replicateDefraDB, withDefraDB } from "defradb-rxdb";
import { type Peer, startDefraDBPeer, withDefraDBPeer } from "defradb-rxdb/peer";
import { addRxPlugin, createRxDatabase, type RxCollection, type RxJsonSchema } from "rxdb";
import { RxDBMigrationSchemaPlugin } from "rxdb/plugins/migration-schema";
import { getRxStorageDexie } from "rxdb/plugins/storage-dexie";
import { HAS_PRIORITIES, NODE_URL, PEER_ADDRESS } from "./settings.js";

addRxPlugin(RxDBMigrationSchemaPlugin);

export interface Task {
  id: string;
  title?: string;
  done?: boolean;
  votes?: number;
  priority?: number;
}

export type Tasks = RxCollection<Task>;
export type Sync = Replication | Peer;

export const NORMAL_PRIORITY = 2;

const schema = {
  version: HAS_PRIORITIES ? 1 : 0,
  type: "object",
  primaryKey: "id",
  properties: {
    id: { type: "string", maxLength: 100 },
    title: { type: "string" },
    done: { type: "boolean" },
    votes: { type: "integer" },
    ...(HAS_PRIORITIES && { priority: { type: "integer" } }),
  },
  required: HAS_PRIORITIES ? ["id", "priority"] : ["id"],
} as RxJsonSchema<Task>;

const migrationStrategies = HAS_PRIORITIES
  ? { 1: (task: Task) => ({ ...task, priority: NORMAL_PRIORITY }) }
  : undefined;

/** Opens the database of a user. */
export async function openTasks(user: string): Promise<Tasks> {
  const dexie = getRxStorageDexie({ chromeTransactionDurability: "strict" });
  const database = await createRxDatabase({
    name: `${PEER_ADDRESS ? "peer" : "client"}-${encodeURIComponent(user)}`,
    storage: PEER_ADDRESS ? withDefraDBPeer(dexie, { tasks: "Task" }) : withDefraDB(dexie),
  });
  return (await database.addCollections({ tasks: { schema, migrationStrategies } })).tasks as Tasks;
}

export function startSync(tasks: Tasks, token: string): Promise<Sync> {
  return PEER_ADDRESS
    ? startDefraDBPeer({ database: tasks.database, nodes: [PEER_ADDRESS] })
    : replicateDefraDB({ url: NODE_URL, collections: { Task: tasks }, token });
}
