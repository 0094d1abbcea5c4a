import { sha256 } from "@noble/hashes/sha2.js";
import { bytesToHex } from "@noble/hashes/utils.js";
import { Subject } from "rxjs";
import { type Blocks, digestOf, readBlock } from "./block.js";
import { compareBytes, join, utf8 } from "./bytes.js";
import { cidsOf, emptyState, type Load, sumCounters } from "./document.js";
import type { PeerProblem } from "./options.js";
import { type Change, ConcurrentChangeError, type Store, type StoredDocument } from "./store.js";
import type { Type } from "./type.js";
import { type Encoded, isNull, uuidOf } from "./value.js";

const ATTEMPTS_MAX = 100;

/** The documents of a peer, as one tab reads and changes them. */
export class Replica {
  /** Reports each change that this tab has stored, and whether it has added commits. */
  readonly saved$ = new Subject<boolean>();

  private queue: Promise<unknown> = Promise.resolve();

  constructor(readonly store: Store) {}

  /** Returns an applied block. */
  readonly load: Load = async (cid) => {
    const [bytes] = await this.store.blocks([cid]);
    return bytes && readBlock(bytes);
  };

  /** Runs work after the earlier work of this tab, and again if another tab interferes. */
  transact<T>(work: () => Promise<T>): Promise<T> {
    const result = this.queue.then(async () => {
      for (let attempt = 1; ; attempt++) {
        try {
          return await work();
        } catch (error) {
          if (!(error instanceof ConcurrentChangeError) || attempt === ATTEMPTS_MAX) {
            throw error;
          }
        }
      }
    });
    this.queue = result.catch(() => {});
    return result;
  }

  /** See {@link Store.save}. Changes of documents need {@link transact}. */
  async save(changes: Change[], problems: PeerProblem[] = [], solved: string[] = []) {
    if (changes.length + problems.length + solved.length > 0) {
      await this.store.save(changes, problems, solved);
      this.saved$.next(changes.some(({ blocks }) => blocks?.size));
    }
  }

  /** Returns the documents of a type. An unknown document has no heads. */
  async documents(type: Type, docIDs: string[]): Promise<StoredDocument[]> {
    const stored = await this.store.documents(docIDs);
    const documents = docIDs.map((docID, index) => stored[index] ?? newDocument(type, docID));
    return this.summed(type, documents);
  }

  /** Returns the documents that have had each key. */
  async byKeys(type: Type, keys: string[]): Promise<StoredDocument[][]> {
    const found = await this.store.byKeys(keys);
    await this.summed(type, found.flat());
    return found;
  }

  private async summed(type: Type, documents: StoredDocument[]): Promise<StoredDocument[]> {
    for (const document of documents) {
      await sumCounters(document, type, this.load);
    }
    return documents;
  }

  /** Changes the records of all documents for which `change` returns true. */
  async rewrite(change: (document: StoredDocument) => boolean): Promise<void> {
    for await (const page of this.store.pages()) {
      await this.transact(async () => {
        const current = await this.store.documents(page.map(({ docID }) => docID));
        const changed = (current as StoredDocument[]).filter(change);
        await this.save(changed.map((document) => ({ document })));
      });
    }
  }

  /** Notes that a node may lack the selected documents. */
  owe(node: string, isSelected: (document: StoredDocument) => boolean): Promise<void> {
    return this.rewrite(
      (it) => isSelected(it) && !it.owed.includes(node) && it.owed.push(node) > 0,
    );
  }

  /** Returns the number of documents and the sum of their hashes, as text. */
  async sumOfHeads(type: Type): Promise<string> {
    const hashes = new Map<string, bigint>();
    for await (const page of this.store.pages()) {
      for (const { docID, heads } of page.filter((it) => it.collectionId === type.id)) {
        const digests = cidsOf(heads).map(digestOf).sort(compareBytes);
        hashes.set(docID, BigInt(`0x${bytesToHex(sha256(join([uuidOf(docID), ...digests])))}`));
      }
    }
    const sum = [...hashes.values()].reduce((one, other) => one + other, 0n);
    return `${hashes.size} ${sum.toString(16)}`;
  }
}

/** Returns a digest as `docs/formats/head-exchange.md` defines it. */
export function hashOfSum(collectionId: string, sum: string): Uint8Array {
  return sha256(utf8(`${collectionId} ${sum}`));
}

export function newDocument(type: Type, docID: string): StoredDocument {
  const delivery = {
    owed: [],
    unconfirmed: 0,
    ownCommits: [],
    ownHeight: 0n,
    ownBlocks: new Map(),
  };
  return {
    ...emptyState(docID),
    ...delivery,
    collectionId: type.id,
    revision: 0,
    seq: 0,
    keys: [],
  };
}

/** Returns the text under which the store finds a key; undefined if a part of it is null. */
export function keyOf(type: Type, values: Encoded): string | undefined {
  const parts = type.key.map((name) => values.get(name));
  return parts.length === 0 || parts.some(isNull)
    ? undefined
    : `${type.id}/${bytesToHex(join(parts as Uint8Array[]))}`;
}

/** Returns the encoded values of a document. */
export function dataOf(document: StoredDocument): Encoded {
  return new Map([...document.fields].map(([name, { data }]) => [name, data]));
}

/** Makes a document findable by its current key, and returns whether that key is new. */
export function noteKey(type: Type, document: StoredDocument): boolean {
  const key = keyOf(type, dataOf(document));
  return key !== undefined && !document.keys.includes(key) && document.keys.push(key) > 0;
}

/** Returns the change that stores a document after new commits. */
export function changeOf(type: Type, document: StoredDocument, blocks: Blocks): Change {
  noteKey(type, document);
  return { document, blocks };
}
