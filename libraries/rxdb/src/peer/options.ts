import type { RxCollection, RxDatabase } from "rxdb";
import type { Observable } from "rxjs";
import type { Problem } from "../journal.js";
import type { Condition, State } from "../status.js";

/** The key of a user, as `defradb identity new` prints it. */
export interface Identity {
  PrivateKey: string;
  KeyType?: "secp256k1" | "ed25519";
}

export interface PeerOptions {
  /** A database whose storage is wrapped by `withDefraDBPeer`, with its collections added. */
  // biome-ignore lint/suspicious/noExplicitAny: RxDatabase is invariant in its collections
  database: RxDatabase<any, any, any, any>;
  /** WebSocket addresses with peer IDs, such as `/dns4/db.example.org/tcp/443/wss/p2p/12D3…`. */
  nodes: string[];
  /** The peer IDs of the browsers that may read and change all collections. None by default. */
  browsers?: string[] | Observable<string[]>;
  /** Signs the commits. By default, a key is generated and stored in this browser. */
  identity?: Identity;
  /** STUN and TURN servers for browsers in different networks. None by default. */
  iceServers?: RTCIceServer[];
  /** Whether to request persistent storage, for which Firefox asks the user; true by default. */
  persist?: boolean;
}

export type PeerState = State;

/** The state of the sync with one node or browser. */
export interface LinkStatus extends Condition {
  id: string;
  isNode: boolean;
}

/** Its state is the best among the nodes, or `failed` if this browser cannot store or show changes. */
export interface PeerStatus extends Condition {
  /** The number of this browser's writes that no node has confirmed. */
  unconfirmed: number;
  /** The number of documents with commits, of any author, that one of the nodes lacks. */
  pending: number;
  /** The number of stored problems. */
  problems: number;
  /** Whether the browser has promised not to evict the storage. */
  isPersistent: boolean;
  peers: LinkStatus[];
}

/** A difference that needs the application's attention. */
export interface PeerProblem extends Omit<Problem, "kind" | "base" | "code"> {
  /**
   * - `conflict`: a concurrent write or delete has won over this browser's values of `fields`.
   * - `rejected`: a node does not accept a document's commits, or a document has got none.
   * - `skipped`: a document or its latest commits cannot be shown here.
   * - `evicted`: the browser has removed stored commits.
   * - `removed`: a node has removed documents that it had confirmed.
   */
  kind: "conflict" | "rejected" | "skipped" | "evicted" | "removed";
}

/** The peer of a database, as one tab sees it. */
export interface Peer {
  /** The peer ID, by which other browsers allow this browser. All tabs share it. */
  readonly id: string;
  /** The DID of the key that signs the commits. */
  readonly did: string;
  readonly status$: Observable<PeerStatus>;
  /** The stored problems. They stay until they are dismissed or solved, also after a reload. */
  readonly problems$: Observable<PeerProblem[]>;
  /**
   * Resolves when a node has confirmed all earlier writes, and its earlier changes are shown.
   * Rejects if this attempt fails with every node.
   */
  sync(): Promise<void>;
  /** Creates a document, also if `docID` is the primary key, and returns its DocID. */
  create(collection: RxCollection, values: Record<string, unknown>): Promise<string>;
  /** Returns a digest that equals `p2p digest` of a node with the same commits. */
  digest(collection: RxCollection): Promise<string>;
  /** Returns the CIDs of a document's newest commits; none if the document is unknown. */
  heads(docID: string): Promise<string[]>;
  dismiss(problem: PeerProblem): Promise<void>;
  /** Ends the sync in this tab. Later writes are committed, and sent after the next start. */
  stop(): Promise<void>;
}

/** Returns a problem that has no values unless `details` gives them. */
export function problemOf(
  details: Pick<PeerProblem, "id" | "kind" | "message"> & Partial<PeerProblem>,
): PeerProblem {
  return { collection: "", key: "", fields: [], mine: null, theirs: null, ...details };
}
