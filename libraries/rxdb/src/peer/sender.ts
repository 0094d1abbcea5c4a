import type { Connection } from "@libp2p/interface";
import {
  type Chain,
  DOCUMENTS_MAX,
  HEAD_EXCHANGE,
  inquiryRequest,
  offerRequest,
  readHoldings,
} from "./messages.js";
import type { Mirror } from "./mirror.js";
import { type PeerProblem, problemOf } from "./options.js";
import type { Receiver } from "./receiver.js";
import type { Replica } from "./replica.js";
import { chainOf } from "./server.js";
import type { StoredDocument } from "./store.js";
import { exchange, readToEnd } from "./stream.js";

const RETRY_MIN_MS = 1000;
const RETRY_MAX_MS = 300_000;

/** A busy node can fail to fetch a document once. */
const FAILURES_REPORTED = 2;

/** Offers a node the documents that it lacks. The node fetches their blocks. */
export class Sender {
  /** The documents that the node has not taken, with their positions at that time. */
  private readonly refused = new Map<string, { seq: number; failures: number; due: number }>();

  private unsynced = 0;

  constructor(
    private readonly replica: Replica,
    private readonly receiver: Receiver,
    private readonly node: string,
  ) {}

  /** Returns why the last round has left documents undelivered. */
  get fault(): string | undefined {
    if (this.refused.size > 0) {
      return `the node has not accepted ${this.refused.size} documents`;
    }
    return this.unsynced > 0
      ? `${this.unsynced} documents with unconfirmed writes belong to types that this version of the application does not sync`
      : undefined;
  }

  /** Returns the time until a refused document is offered again. */
  dueInMs(): number {
    const due = [...this.refused.values()].reduce((min, it) => Math.min(min, it.due), Infinity);
    return Math.max(0, Math.ceil(due - performance.now()));
  }

  /**
   * @param pull receives the node's changes, which confirm the commits. So a node that is restored
   *     to an earlier state also lacks this browser's position, and is offered everything again
   * @param isUrgent whether refused documents are offered before their time
   */
  async send(
    connection: Connection,
    mirrors: Mirror[],
    pull: () => Promise<void>,
    isUrgent: boolean,
  ) {
    const owed = await this.replica.store.owedTo(this.node);
    const isOwed = new Set(owed);
    for (const docID of [...this.refused.keys()].filter((it) => !isOwed.has(it))) {
      this.refused.delete(docID);
    }
    const isSynced = (it: StoredDocument) =>
      mirrors.some(({ type }) => type.id === it.collectionId);
    this.unsynced = 0;
    for (let from = 0; from < owed.length; from += DOCUMENTS_MAX) {
      const page = await this.replica.store.documents(owed.slice(from, from + DOCUMENTS_MAX));
      this.unsynced += (page as StoredDocument[]).filter(
        (it) => it.unconfirmed > 0 && !isSynced(it),
      ).length;
      const due = (page as StoredDocument[]).filter(({ docID, seq }) => {
        const last = this.refused.get(docID);
        return isUrgent || last === undefined || last.seq !== seq || last.due <= performance.now();
      });
      for (const mirror of mirrors) {
        const documents = due.filter(({ collectionId }) => collectionId === mirror.type.id);
        if (documents.length > 0) {
          const request = offerRequest(mirror.type.id, documents.map(chainOf));
          await exchange(connection, HEAD_EXCHANGE, request, readToEnd);
          await pull();
          await this.inquire(connection, mirror, documents);
        }
      }
    }
  }

  /** Asks for the offered commits that the node has not listed. It may have evicted them at once. */
  private async inquire(connection: Connection, mirror: Mirror, offered: StoredDocument[]) {
    const { type } = mirror;
    const current = await this.replica.documents(
      type,
      offered.map(({ docID }) => docID),
    );
    const open = offered.filter((_, index) => current[index]?.owed.includes(this.node));
    for (const { docID } of current.filter((it) => !it.owed.includes(this.node))) {
      this.refused.delete(docID);
    }
    if (open.length === 0) {
      return;
    }
    const chains = open.map(chainOf);
    const { holdings } = readHoldings(
      await exchange(connection, HEAD_EXCHANGE, inquiryRequest(type.id, chains), readToEnd),
    );
    const problems: PeerProblem[] = [];
    for (const [index, document] of open.entries()) {
      const { docID, seq } = document;
      const failures = holdings[index] === "all" ? 0 : 1 + (this.refused.get(docID)?.failures ?? 0);
      const due = performance.now() + Math.min(RETRY_MAX_MS, RETRY_MIN_MS * 2 ** failures);
      this.refused.delete(docID);
      if (failures > 0) {
        this.refused.set(docID, { seq, failures, due });
      }
      if (failures === FAILURES_REPORTED) {
        const message =
          holdings[index] === "erased"
            ? `the node ${this.node} has erased the document`
            : `the node ${this.node} does not accept the document's commits; its log names the cause`;
        const [id, key] = [this.receiver.rejectedId(docID), mirror.keyOf(document)];
        problems.push(problemOf({ id, kind: "rejected", collection: type.name, key, message }));
      }
    }
    const held = chains.filter((_, index) => holdings[index] === "all");
    await this.replica.transact(async () => {
      const documents = await this.replica.documents(
        type,
        held.map(({ docID }) => docID),
      );
      documents.forEach(
        (it, index) => void this.receiver.confirm(it, (held[index] as Chain).heads),
      );
      const solved = held.map(({ docID }) => this.receiver.rejectedId(docID));
      await this.replica.save(
        documents.map((document) => ({ document })),
        problems,
        solved,
      );
    });
  }
}
