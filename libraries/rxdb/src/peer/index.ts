import { getAllCollectionDocuments, type RxCollection, type RxDatabase } from "rxdb";
import { isMigrated } from "../instance.js";
import { startRun } from "../lifetime.js";
import { OtherUserError } from "../login.js";
import { pause } from "../pause.js";
import { REMOVED, RemovalWatch } from "../removal.js";
import type { Member } from "./catalog.js";
import { UnsupportedError } from "./errors.js";
import { signerOf } from "./identity.js";
import { PEER } from "./mark.js";
import { parseNodes } from "./network.js";
import type { Peer, PeerOptions } from "./options.js";
import { TabPeer } from "./peer.js";
import { Gates } from "./storage.js";
import { Store } from "./store.js";

export type {
  Identity,
  LinkStatus,
  Peer,
  PeerOptions,
  PeerProblem,
  PeerState,
  PeerStatus,
} from "./options.js";
export { withDefraDBPeer } from "./storage.js";

const OPTIONS = ["database", "nodes", "browsers", "identity", "iceServers", "persist"];

/** The features that users may expect behind an option. */
const UNSUPPORTED: [RegExp, string][] = [
  [/fleet|join/i, "fleets"],
  [/filter|where|selector/i, "filters"],
  [/polic|token/i, "policies and logins"],
  [/encrypt/i, "encrypted documents"],
  [/lens/i, "lenses"],
];

const EVICTED = "the browser has removed the storage; reload the page";

const MIGRATION_MS = 15_000;

/**
 * Starts the peer of a database in this tab, and returns without waiting for the network. Call it
 * after the collections were added, and again only after `stop()`.
 */
export async function startDefraDBPeer(options: PeerOptions): Promise<Peer> {
  requireKnown(options);
  const nodes = parseNodes(options.nodes);
  const did = options.identity === undefined ? undefined : signerOf(options.identity).did;
  if (globalThis.navigator?.locks === undefined) {
    throw new Error("a peer needs a browser, and a page from HTTPS or the loopback address");
  }
  const database: RxDatabase = options.database;
  const members = await membersOf(database);
  await requireMigrated(members);
  if (await RemovalWatch.of(database).check()) {
    throw new Error(REMOVED);
  }
  const collections = members.map(({ collection }) => collection);
  const refusal = "the database has a peer in this tab; stop it before another starts";
  return startRun(database, collections, refusal, async () => {
    let peer: TabPeer | undefined;
    const store = await Store.open(database.name, () => void peer?.close(EVICTED));
    if (did !== undefined) {
      await requireOwner(store, did);
    }
    peer = new TabPeer(store, members, nodes, options);
    await peer.start();
    return peer;
  });
}

/** Closes the store and throws if it belongs to another identity. */
async function requireOwner(store: Store, did: string): Promise<void> {
  const owner = await store.claim(did);
  if (owner !== did) {
    store.close();
    throw new OtherUserError(owner, did);
  }
}

/** After a rollback of the application, RxDB returns a collection before its migration has ended. */
async function requireMigrated(members: Member[]): Promise<void> {
  const timeout = AbortSignal.timeout(MIGRATION_MS);
  for (const { collection } of members) {
    while (!(await isMigrated(collection))) {
      if (timeout.aborted) {
        throw new Error(`${collection.name}: finish the migration before the peer is started`);
      }
      await pause(100, timeout);
    }
  }
}

function requireKnown(options: PeerOptions): void {
  for (const name of Object.keys(options).filter((it) => !OPTIONS.includes(it))) {
    const feature = UNSUPPORTED.find(([pattern]) => pattern.test(name))?.[1];
    throw feature
      ? new UnsupportedError(feature, name)
      : new Error(`${name}: unknown option; a peer has ${OPTIONS.join(", ")}`);
  }
}

async function membersOf(database: RxDatabase): Promise<Member[]> {
  const gates: unknown = database?.storage && Reflect.get(database.storage, PEER);
  if (!(gates instanceof Gates)) {
    throw new Error("the storage of the database must be wrapped by withDefraDBPeer");
  }
  const known = await getAllCollectionDocuments(database.internalStore);
  if (known.some(({ data }) => data.name === "defradb_sync")) {
    throw new Error("the database was used in the client mode; a peer needs another name");
  }
  const entries = Object.entries(gates.types);
  if (entries.length === 0 || new Set(Object.values(gates.types)).size < entries.length) {
    throw new Error("withDefraDBPeer must name at least one collection, each with its own type");
  }
  return entries.map(([name, typeName]) => {
    const collection: RxCollection | undefined = database.collections[name];
    if (collection === undefined) {
      throw new Error(`${name}: add the collection before the peer is started`);
    }
    const { attachments, encrypted, keyCompression } = collection.schema.jsonSchema;
    if (encrypted?.length || keyCompression) {
      throw new Error(`${name}: fields that RxDB encrypts or compresses cannot be synced`);
    }
    if (attachments !== undefined) {
      throw new Error(`${name}: attachments cannot be synced; use a Blob field`);
    }
    return { typeName, collection, gate: gates.of(collection) };
  });
}
