import { generateKeyPair } from "@libp2p/crypto/keys";
import { bytesToHex } from "@noble/hashes/utils.js";
import { type DBSchema, deleteDB, type IDBPDatabase, type IDBPTransaction, openDB } from "idb";
import type { Blocks } from "./block.js";
import type { DocumentState } from "./document.js";
import { type Identity, type PeerProblem, problemOf } from "./options.js";

/** A document's state, with what this browser knows of its delivery. */
export interface StoredDocument extends DocumentState {
  collectionId: string;
  /** Counts the changes of this record, so that two tabs cannot overwrite each other. */
  revision: number;
  /** The position of the document's last commit in this store. */
  seq: number;
  /** Every key that the document has had. */
  keys: string[];
  /** The peer IDs of the nodes that are not known to have all its commits. */
  owed: string[];
  /** The number of local writes that no node has confirmed. */
  unconfirmed: number;
  /** The composites of the last local writes, the oldest first. */
  ownCommits: string[];
  /** The height at which a local creation has ended; 0 without one. */
  ownHeight: bigint;
  /** The last local block of each register. */
  ownBlocks: Map<string, string>;
}

/** The new record of a document. With blocks, it is owed to all nodes but `knownTo`. */
export interface Change {
  document: StoredDocument;
  blocks?: Blocks;
  knownTo?: string;
  /** The DocIDs of the deleted documents whose key a new document has. */
  predecessors?: string[];
}

/** The values that a store gets when it is created. */
interface Self {
  epoch: string;
  peerKey: Uint8Array;
  identity: Identity;
}

interface Totals {
  seq: number;
  unconfirmed: number;
  nodes: string[];
}

interface Schema extends DBSchema {
  settings: { key: string; value: unknown };
  blocks: { key: string; value: Uint8Array };
  problems: { key: string; value: PeerProblem };
  documents: {
    key: string;
    value: StoredDocument;
    indexes: { seq: number; keys: string; owed: string };
  };
}

type Names = ["settings", "blocks", "problems", "documents"];
type Transaction = IDBPTransaction<Schema, Names, "readwrite">;

const COOKIE_SECONDS = 400 * 86_400;

/** Another tab has changed a document since it was read. Nothing was stored. */
export class ConcurrentChangeError extends Error {}

/** The commits and documents of a peer in IndexedDB. `docs/formats/browser.md` has the layout. */
export class Store {
  private constructor(
    private readonly cookie: string,
    private readonly database: IDBPDatabase<Schema>,
    readonly self: Self,
  ) {}

  /** @param onLost runs when the browser or another tab has removed the store */
  static async open(databaseName: string, onLost: () => void): Promise<Store> {
    const name = nameOf(databaseName);
    const [peerKey, userKey] = [await generateKeyPair("Ed25519"), await generateKeyPair("Ed25519")];
    const database = await openDB<Schema>(name, 1, {
      upgrade(created) {
        const settings = created.createObjectStore("settings");
        const identity = { KeyType: "ed25519", PrivateKey: bytesToHex(userKey.raw) };
        settings.put({ epoch: crypto.randomUUID(), peerKey: peerKey.raw, identity }, "self");
        settings.put({ seq: 0, unconfirmed: 0, nodes: [] }, "totals");
        created.createObjectStore("blocks");
        created.createObjectStore("problems", { keyPath: "id" });
        const documents = created.createObjectStore("documents", { keyPath: "docID" });
        documents.createIndex("seq", "seq");
        documents.createIndex("keys", "keys", { multiEntry: true });
        documents.createIndex("owed", "owed", { multiEntry: true });
      },
      blocking() {
        database.close();
        onLost();
      },
      terminated: onLost,
    });
    const store = new Store(
      cookieOf(databaseName),
      database,
      (await database.get("settings", "self")) as Self,
    );
    await store.reportEviction();
    return store;
  }

  static remove(databaseName: string): Promise<void> {
    setCookie(cookieOf(databaseName), "");
    return deleteDB(nameOf(databaseName));
  }

  /** An eviction removes all databases of a site, so only a cookie can tell of unconfirmed writes. */
  private async reportEviction(): Promise<void> {
    const cookies = globalThis.document?.cookie.split("; ") ?? [];
    const cookie = cookies.find((it) => it.startsWith(`${this.cookie}=`));
    const [epoch, count] = cookie?.slice(this.cookie.length + 1).split(".") ?? [];
    if (epoch !== undefined && epoch !== this.self.epoch) {
      const message = `the browser has removed the storage, with ${count} writes that no node had confirmed`;
      await this.save([], [problemOf({ id: `evicted/${epoch}`, kind: "evicted", message })]);
      setCookie(this.cookie, "");
    }
  }

  close(): void {
    this.database.close();
  }

  async setting<T>(name: string): Promise<T | undefined> {
    return (await this.read("settings").get(name)) as T | undefined;
  }

  async putSetting(name: string, value: unknown): Promise<void> {
    const transaction = this.database.transaction("settings", "readwrite");
    await Promise.all([transaction.store.put(value, name), transaction.commit(), transaction.done]);
  }

  /** Makes a DID the user of the store unless it has one, and returns its user. */
  async claim(did: string): Promise<string> {
    const claim = async (transaction: Transaction) => {
      const settings = transaction.objectStore("settings");
      const owner = ((await settings.get("owner")) as string | undefined) ?? did;
      await settings.put(owner, "owner");
      return owner;
    };
    return (await this.setting<string>("owner")) ?? this.write(claim);
  }

  async totals(): Promise<Totals> {
    return (await this.setting<Totals>("totals")) as Totals;
  }

  /** Sets the nodes to which commits are owed. A node that was not among them starts anew. */
  setNodes(nodes: string[]): Promise<void> {
    return this.write(async (transaction) => {
      const settings = transaction.objectStore("settings");
      const totals = (await settings.get("totals")) as Totals;
      const added = nodes.filter((node) => !totals.nodes.includes(node));
      await Promise.all(
        added.map((node) =>
          settings.delete(IDBKeyRange.bound(`position/${node}/`, `position/${node}/~`)),
        ),
      );
      await settings.put({ ...totals, nodes }, "totals");
    });
  }

  async blocks(cids: string[]): Promise<(Uint8Array | undefined)[]> {
    const store = this.read("blocks");
    return Promise.all(cids.map((cid) => store.get(cid)));
  }

  async documents(docIDs: string[]): Promise<(StoredDocument | undefined)[]> {
    const store = this.read("documents");
    return Promise.all(docIDs.map((docID) => store.get(docID)));
  }

  /** Returns the documents that have had each key. */
  async byKeys(keys: string[]): Promise<StoredDocument[][]> {
    const index = this.read("documents").index("keys");
    return Promise.all(keys.map((key) => index.getAll(key)));
  }

  /** Returns the first documents whose last commit is after a position. */
  async changedAfter(seq: number, count: number): Promise<StoredDocument[]> {
    const range = IDBKeyRange.lowerBound(seq, true);
    return this.read("documents").index("seq").getAll(range, count);
  }

  /** Returns all documents. A document that changes meanwhile is returned again. */
  async *pages(size = 1000): AsyncGenerator<StoredDocument[]> {
    let page = await this.changedAfter(0, size);
    while (page.length > 0) {
      yield page;
      page = await this.changedAfter(page.at(-1)?.seq as number, size);
    }
  }

  async owedTo(node: string): Promise<string[]> {
    return this.read("documents").index("owed").getAllKeys(node);
  }

  async countOwedTo(node: string): Promise<number> {
    return this.read("documents").index("owed").count(node);
  }

  async problems(): Promise<PeerProblem[]> {
    return this.read("problems").getAll();
  }

  async problemIds(): Promise<Set<string>> {
    return new Set(await this.read("problems").getAllKeys());
  }

  /** Stores changes and problems, and removes solved problems, on the disk and all or nothing. */
  async save(changes: Change[], problems: PeerProblem[] = [], solved: string[] = []) {
    if (changes.length + problems.length + solved.length === 0) {
      return;
    }
    const [before, after] = await this.write(async (transaction) => {
      const documents = transaction.objectStore("documents");
      const blockStore = transaction.objectStore("blocks");
      const [totals, ...olds] = await Promise.all([
        transaction.objectStore("settings").get("totals") as Promise<Totals>,
        ...changes.map(({ document }) => documents.get(document.docID)),
      ]);
      if (changes.some((it, index) => it.document.revision !== (olds[index]?.revision ?? 0))) {
        throw new ConcurrentChangeError("another tab writes the same documents");
      }
      const next = { ...totals };
      const requests: Promise<unknown>[] = changes.flatMap(
        ({ document, blocks, knownTo }, index) => {
          const record = { ...document, revision: document.revision + 1 };
          next.unconfirmed += document.unconfirmed - (olds[index]?.unconfirmed ?? 0);
          if (blocks?.size) {
            record.seq = ++next.seq;
            record.owed = totals.nodes.filter((node) => node !== knownTo);
          }
          return [...(blocks ?? [])]
            .map(([cid, bytes]) => blockStore.put(bytes, cid))
            .concat(documents.put(record));
        },
      );
      await Promise.all([
        ...requests,
        ...solved.map((id) => transaction.objectStore("problems").delete(id)),
        ...problems.map((problem) => transaction.objectStore("problems").put(problem)),
        transaction.objectStore("settings").put(next, "totals"),
      ]);
      return [totals.unconfirmed, next.unconfirmed];
    });
    if (after !== before) {
      setCookie(this.cookie, after === 0 ? "" : `${this.self.epoch}.${after}`);
    }
  }

  /**
   * Returns a store for requests that are made at once. The browser then ends the transaction
   * without this tab, so it cannot block the other tabs if this tab freezes.
   */
  private read<Name extends Names[number]>(name: Name) {
    const transaction = this.database.transaction(name);
    queueMicrotask(() => transaction.commit());
    transaction.done.catch(() => {}); // its requests fail too
    return transaction.objectStore(name);
  }

  private async write<T>(work: (transaction: Transaction) => Promise<T>): Promise<T> {
    const names: Names = ["settings", "blocks", "problems", "documents"];
    const transaction = this.database.transaction(names, "readwrite", { durability: "strict" });
    const result = work(transaction).catch((error) => {
      if (transaction.error === null) {
        transaction.abort();
      }
      throw transaction.error ?? error;
    });
    return (await Promise.all([result, transaction.done]))[0];
  }
}

function nameOf(databaseName: string): string {
  return `defradb-peer-${encodeURIComponent(databaseName)}`;
}

/** The sites on all ports of a host share their cookies. */
function cookieOf(databaseName: string): string {
  return `${nameOf(databaseName)}-${location.port}`;
}

/** Sets a cookie, or removes it if the value is empty. A worker has no cookies. */
function setCookie(name: string, value: string): void {
  if (globalThis.document !== undefined) {
    const seconds = value === "" ? 0 : COOKIE_SECONDS;
    // biome-ignore lint/suspicious/noDocumentCookie: it must be set before a write returns
    document.cookie = `${name}=${value}; max-age=${seconds}; path=/; samesite=strict`;
  }
}
