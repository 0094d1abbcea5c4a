// An application with a login, which runs in a browser.
import { type Replication, replicateDefraDB, withDefraDB } from "defradb-rxdb";
import { createRxDatabase, type RxCollection, removeRxDatabase } from "rxdb";
import { getRxStorageDexie } from "rxdb/plugins/storage-dexie";
import { firstValueFrom } from "rxjs";
import { allowFreezing } from "./freezer.js";

allowFreezing();

let tasks: RxCollection;
let replication: Replication;
let token: string;

export async function open(url: string, type: string): Promise<void> {
  const storage = withDefraDB(getRxStorageDexie());
  const database = await createRxDatabase({ name: "tasks", storage });
  const properties = { id: { type: "string", maxLength: 100 } };
  const schema = { version: 0, type: "object", primaryKey: "id", properties, required: ["id"] };
  tasks = (await database.addCollections({ tasks: { schema } })).tasks;
  replication = await replicateDefraDB({ url, collections: { [type]: tasks }, token: () => token });
}

export function logIn(next: string): void {
  token = next;
}

export async function removeWithoutAdapter(): Promise<void> {
  await tasks.database.close();
  await removeRxDatabase("tasks", getRxStorageDexie());
}

export const remove = () => tasks.database.remove();
export const sync = () => replication.sync();
export const error = async () => (await firstValueFrom(replication.status$)).error;
export const insert = async (id: string) => void (await tasks.insert({ id }));
export const ids = async () => (await tasks.find().exec()).map((it) => it.id);
