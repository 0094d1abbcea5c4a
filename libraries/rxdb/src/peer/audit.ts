import type { Connection } from "@libp2p/interface";
import {
  comparisonRequest,
  HEAD_EXCHANGE,
  inquiryRequest,
  isEqualResult,
  readHoldings,
} from "./messages.js";
import { problemOf } from "./options.js";
import { hashOfSum, type Replica } from "./replica.js";
import { chainOf } from "./server.js";
import { exchange, readToEnd } from "./stream.js";
import type { Type } from "./type.js";

const INTERVAL_MS = 600_000;
const INQUIRY_DOCUMENTS = 512;

/** Finds the documents that a node has confirmed and lacks now, as after a truncation. */
export class Audit {
  private due = 0;

  constructor(
    private readonly replica: Replica,
    private readonly node: string,
  ) {}

  /** Returns whether further documents are owed to the node now. */
  async run(connection: Connection, types: Type[], isUrgent: boolean): Promise<boolean> {
    if (!isUrgent && performance.now() < this.due) {
      return false;
    }
    let isOwed = false;
    for (const type of types) {
      const fingerprint = hashOfSum("", await this.replica.sumOfHeads(type)).slice(0, 16);
      const request = comparisonRequest(type.id, fingerprint);
      const isEqual = isEqualResult(await exchange(connection, HEAD_EXCHANGE, request, readToEnd));
      const { lost, removed } = isEqual
        ? { lost: [], removed: 0 }
        : await this.find(connection, type);
      await this.report(type, removed);
      if (lost.length > 0) {
        const docIDs = new Set(lost);
        await this.replica.owe(this.node, ({ docID }) => docIDs.has(docID));
        isOwed = true;
      }
    }
    this.due = performance.now() + INTERVAL_MS;
    return isOwed;
  }

  /** A hub that has forgotten documents would publish them twice if it got them back. */
  private async find(connection: Connection, type: Type) {
    const lost: string[] = [];
    let removed = 0;
    for await (const page of this.replica.store.pages(INQUIRY_DOCUMENTS)) {
      const confirmed = page.filter(
        (it) => it.collectionId === type.id && !it.owed.includes(this.node),
      );
      if (confirmed.length > 0) {
        const request = inquiryRequest(type.id, confirmed.map(chainOf));
        const { holdings, hasRemoved } = readHoldings(
          await exchange(connection, HEAD_EXCHANGE, request, readToEnd),
        );
        const lacking = confirmed.filter((_, index) => holdings[index] === "some");
        removed += hasRemoved ? lacking.length : 0;
        lost.push(...(hasRemoved ? [] : lacking.map(({ docID }) => docID)));
      }
    }
    return { lost, removed };
  }

  /** A dismissed problem returns only with another number. */
  private async report({ name: collection }: Type, count: number): Promise<void> {
    const { store } = this.replica;
    const id = `removed/${this.node}/${collection}`;
    if (count !== ((await store.setting<number>(id)) ?? 0)) {
      const message =
        `the node ${this.node} has forgotten ${count} documents that this browser has; ` +
        "each is sent again with its next change";
      const problem = problemOf({ id, kind: "removed", collection, message });
      await this.replica.save([], count > 0 ? [problem] : [], [id]);
      await store.putSetting(id, count);
    }
  }
}
