import { startDefraDBPeer, withDefraDBPeer } from "defradb-rxdb/peer";
import { createRxDatabase, type RxCollection, type RxJsonSchema } from "rxdb";
import { getRxStorageDexie } from "rxdb/plugins/storage-dexie";
import { first, map } from "rxjs";
import { schema, type Task } from "./task.js";
import { find, showProblems, showTasks } from "./view.js";

/** The WebSocket address of the node, which the bundler fills in. */
declare const NODE_URL: string;

interface Browser {
  id: string;
  since: number;
}

const browserSchema: RxJsonSchema<Browser> = {
  version: 0,
  type: "object",
  primaryKey: "id",
  properties: { id: { type: "string", maxLength: 100 }, since: { type: "integer" } },
  required: ["id", "since"],
};

const database = await createRxDatabase<{
  tasks: RxCollection<Task>;
  browsers: RxCollection<Browser>;
}>({
  name: "peer-tasks",
  storage: withDefraDBPeer(getRxStorageDexie(), { tasks: "Task", browsers: "Browser" }),
});

const { tasks, browsers } = await database.addCollections({
  tasks: { schema },
  browsers: { schema: browserSchema },
});

// Each browser enters its peer ID into a collection, and allows the latest browsers in it.
const latest = browsers.find({ sort: [{ since: "desc" }], limit: 8 });

const peer = await startDefraDBPeer({
  database,
  nodes: [NODE_URL],
  browsers: latest.$.pipe(map((all) => all.map(({ id }) => id))),
});

peer.status$
  .pipe(first(({ state }) => state === "live"))
  .subscribe(() => browsers.incrementalUpsert({ id: peer.id, since: Date.now() }));

showTasks(tasks);
showProblems(peer, tasks);

peer.status$.subscribe(({ state, unconfirmed, error, peers }) => {
  const neighbours = peers.filter((it) => !it.isNode && it.state === "live").length;
  find("#status").dataset.state = state;
  find("#status").textContent = `node ${state}, browsers ${neighbours}, unconfirmed ${unconfirmed}`;
  find("#error").textContent = error ?? "";
});

await navigator.serviceWorker.register("worker.js");
