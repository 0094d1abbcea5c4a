import type { Connection } from "@libp2p/interface";
import { breathe } from "../pause.js";
import { type Block, type Blocks, verifyBlock } from "./block.js";
import type { Catalog } from "./catalog.js";
import { cidsOf, merge } from "./document.js";
import { DOWNLOAD_BYTES_MAX, Download } from "./download.js";
import { InvalidCommitError, UnsupportedError } from "./errors.js";
import { lossOf } from "./loss.js";
import type { Chain } from "./messages.js";
import type { Mirror } from "./mirror.js";
import { type PeerProblem, problemOf } from "./options.js";
import { changeOf, type Replica } from "./replica.js";
import type { Change, StoredDocument } from "./store.js";
import { predecessorsOf } from "./writes.js";

/** The changes and problems of one transaction. */
interface Result {
  changes: Change[];
  problems: PeerProblem[];
  solved: string[];
}

/** Fetches, verifies and merges the commits that one peer lists. */
export class Receiver {
  constructor(
    private readonly replica: Replica,
    private readonly catalog: Catalog,
    private readonly peer: string,
    private readonly isNode: boolean,
  ) {}

  /** The ID of the problem of a document whose commits from this peer cannot be merged. */
  private skippedId(docID: string): string {
    return `unmerged/${this.peer}/${docID}`;
  }

  /** The ID of the problem of a document whose commits this peer does not accept. */
  rejectedId(docID: string): string {
    return `rejected/${this.peer}/${docID}`;
  }

  /** Returns the DocIDs of a collection that have failed before. */
  async skipped(collection: string): Promise<string[]> {
    const prefix = this.skippedId("");
    return (await this.replica.store.problems())
      .filter((it) => it.collection === collection && it.id.startsWith(prefix))
      .map((it) => it.id.slice(prefix.length));
  }

  /** Stores the listed commits, or a problem for their document. Throws if it may work later. */
  async receive(connection: Connection, mirror: Mirror, chains: Chain[]): Promise<void> {
    if (chains.length === 0) {
      return;
    }
    const docIDs = chains.map(({ docID }) => docID);
    const known = (await this.replica.documents(mirror.type, docIDs)).flatMap((it) =>
      cidsOf(it.heads),
    );
    const isKnown = new Set(known);
    const commits = chains.flatMap(({ heads }) => heads).filter((cid) => !isKnown.has(cid));
    const download = new Download(this.replica.store);
    await download.run(connection, commits, known);
    if (download.isTruncated && chains.length > 1) {
      await this.receive(connection, mirror, chains.slice(0, chains.length >> 1));
      return this.receive(connection, mirror, chains.slice(chains.length >> 1));
    }
    const faults = await this.verify(download);
    await this.replica.transact(async () => {
      const result: Result = { changes: [], problems: [], solved: [] };
      const open = await this.replica.store.problemIds();
      const heads = new Map(chains.map((chain) => [chain.docID, chain.heads]));
      for (const document of await this.replica.documents(mirror.type, [...heads.keys()])) {
        const { docID } = document;
        const key = mirror.keyOf(document);
        try {
          if (download.isTruncated) {
            throw new UnsupportedError(`histories above ${DOWNLOAD_BYTES_MAX >> 20} MiB`, docID);
          }
          await this.mergeInto(mirror, document, heads.get(docID) ?? [], download, faults, result);
          result.solved.push(this.skippedId(docID));
        } catch (error) {
          if (!(error instanceof InvalidCommitError || error instanceof UnsupportedError)) {
            throw error;
          }
          const message = `commits from ${this.peer} were not merged: ${error.message}`;
          const id = this.skippedId(docID);
          result.problems.push(
            problemOf({ id, kind: "skipped", collection: mirror.type.name, key, message }),
          );
        }
        await breathe();
      }
      const solved = result.solved.filter((id) => open.has(id));
      const changes = (await this.catalog.relations?.moved(result.changes, true)) ?? result.changes;
      await this.replica.save(changes, result.problems, solved);
    });
  }

  /** Returns the failures by the CID of the block. */
  private async verify({ raw, commits }: Download): Promise<Map<string, unknown>> {
    const faults = new Map<string, unknown>();
    const check = async (block: Block) => {
      if (block.signature !== undefined) {
        const bytes =
          raw.get(block.signature) ?? (await this.replica.store.blocks([block.signature]))[0];
        await verifyBlock(block, bytes ?? new Uint8Array());
      }
    };
    for (const [cid, block] of commits) {
      await check(block).catch((error) => faults.set(cid, error));
      await breathe();
    }
    for (const cid of raw.keys()) {
      if (!commits.has(cid)) {
        faults.set(cid, new InvalidCommitError(`the block ${cid} is not a valid commit`));
      }
    }
    return faults;
  }

  private async mergeInto(
    mirror: Mirror,
    document: StoredDocument,
    listed: string[],
    download: Download,
    faults: Map<string, unknown>,
    result: Result,
  ): Promise<void> {
    const { type } = mirror;
    if (document.collectionId !== type.id) {
      throw new InvalidCommitError("the document belongs to another collection");
    }
    const before = { ...document, fields: new Map(document.fields) };
    const commits = listed.filter((cid) => !cidsOf(document.heads).includes(cid));
    const received = (cid: string) => {
      if (faults.has(cid)) {
        throw faults.get(cid);
      }
      return download.commits.get(cid);
    };
    const merged = await merge(document, type, commits, received, this.replica.load);
    const blocks: Blocks = new Map();
    for (const [cid, { signature }] of merged) {
      for (const each of signature && download.raw.has(signature) ? [cid, signature] : [cid]) {
        blocks.set(each, download.raw.get(each) as Uint8Array);
      }
    }
    const isConfirmed = this.isNode && cidsOf(document.heads).every((it) => listed.includes(it));
    if (this.isNode) {
      this.confirm(document, [...listed, ...[...merged.values()].flatMap((it) => it.heads)]);
    }
    const lost = merged.size > 0 ? lossOf(before, document, [...merged.values()]) : undefined;
    if (lost !== undefined) {
      result.problems.push(mirror.conflictOf(before, document, lost));
    }
    if (
      merged.size > 0 ||
      document.owed !== before.owed ||
      document.unconfirmed < before.unconfirmed
    ) {
      const change = changeOf(type, document, blocks);
      const predecessors = before.heads.length === 0 ? predecessorsOf(type, document) : [];
      result.changes.push({
        ...change,
        predecessors,
        knownTo: isConfirmed ? this.peer : undefined,
      });
    }
    if (isConfirmed) {
      result.solved.push(this.rejectedId(document.docID));
    }
  }

  /** Notes that the node has some commits of a document, with everything below them. */
  confirm(document: StoredDocument, commits: string[]): void {
    const held = new Set(commits);
    if (document.heads.every(({ cid }) => held.has(cid))) {
      document.unconfirmed = 0;
      if (document.owed.includes(this.peer)) {
        document.owed = document.owed.filter((node) => node !== this.peer);
      }
    }
    const later = [...document.ownCommits].reverse().findIndex((cid) => held.has(cid));
    document.unconfirmed = Math.min(document.unconfirmed, later < 0 ? Infinity : later);
  }
}
