import { addRxPlugin, type RxCollection, type RxPlugin, type RxStorage } from "rxdb";
import { BehaviorSubject, filter, firstValueFrom, throwError, timeout } from "rxjs";
import { type Instance, rejection } from "../instance.js";
import { RemovalWatch } from "../removal.js";
import { messageOf } from "./errors.js";
import { PEER } from "./mark.js";
import type { Recorder } from "./recorder.js";
import { Store } from "./store.js";

/** The longest time for which a write waits for the peer's start, and for its first sync. */
const READY_MS = 15_000;

/** The context in which RxDB's migration copies documents. */
const MIGRATION = "replication-master-write";

/** Removes the commits and keys with their database, whichever storage the application names. */
const REMOVAL_PLUGIN: RxPlugin = {
  name: "defradb-peer-removal",
  rxdb: true,
  hooks: { postRemoveRxDatabase: { after: ({ databaseName }) => Store.remove(databaseName) } },
};

/** What a write to a collection does: it waits while this is undefined, and fails with an error. */
export type Gate = BehaviorSubject<Recorder | Error | undefined>;

/** Connects the collections of a wrapped storage with their peers. */
export class Gates {
  readonly byInstance = new WeakMap<object, Gate>();

  /** @param types the names of the node's types by the names of RxDB's collections */
  constructor(readonly types: Record<string, string>) {}

  of(collection: RxCollection): Gate {
    const gate = this.byInstance.get(collection.storageInstance.originalStorageInstance);
    if (gate === undefined) {
      throw new Error(`${collection.name}: only a validator may be wrapped around withDefraDBPeer`);
    }
    return gate;
  }
}

/** Waits until writes can be committed, or throws why they cannot. */
export async function recorderOf(gate: Gate): Promise<Recorder> {
  const late = new Error(
    "the peer is not started, or has not completed its first sync with a node",
  );
  const value =
    gate.value ??
    (await firstValueFrom(
      gate.pipe(filter(Boolean), timeout({ first: READY_MS, with: () => throwError(() => late) })),
    ));
  if (value instanceof Error) {
    throw value;
  }
  return value;
}

/**
 * Prepares a storage, so that each write to the named collections makes a commit. Only a
 * validator may be wrapped around it.
 *
 * @param types the names of the node's types by the names of RxDB's collections: `{ tasks: "Task" }`
 */
export function withDefraDBPeer<Internals, Options>(
  storage: RxStorage<Internals, Options>,
  types: Record<string, string>,
): RxStorage<Internals, Options> {
  addRxPlugin(REMOVAL_PLUGIN);
  const gates = new Gates(types);
  const wrapped: RxStorage<Internals, Options> = {
    ...storage,
    async createStorageInstance(parameters) {
      const instance = await storage.createStorageInstance(parameters);
      RemovalWatch.add(instance as unknown as Instance, parameters.databaseInstanceToken);
      if (Object.hasOwn(types, parameters.collectionName)) {
        const gate: Gate = new BehaviorSubject<Recorder | Error | undefined>(undefined);
        intercept(instance as unknown as Instance, gate);
        gates.byInstance.set(instance, gate);
      }
      return instance;
    },
  };
  return Object.assign(wrapped, { [PEER]: gates });
}

function intercept(instance: Instance, gate: Gate): void {
  const bulkWrite = instance.bulkWrite.bind(instance);
  instance.bulkWrite = async (rows, context) => {
    const isMigration = context === MIGRATION && instance.schema.version > 0 && !gate.value;
    if (context === PEER || isMigration) {
      return bulkWrite(rows, context);
    }
    try {
      const recorder = await recorderOf(gate);
      return { error: await recorder.write(instance, rows, (it) => bulkWrite(it, context)) };
    } catch (cause) {
      return {
        error: rows.map((it) => rejection(instance, it, messageOf(cause))),
      };
    }
  };
}
