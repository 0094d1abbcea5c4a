import type { RxCollection } from "rxdb";
import { Inbox } from "./inbox.js";
import { isMigrated, type Stored } from "./instance.js";
import type { Journal } from "./journal.js";
import { LocalCollection } from "./local.js";
import { type NodeApi, NodeError, REJECTED_TOKEN } from "./node.js";
import { pause } from "./pause.js";
import { Pull } from "./pull.js";
import { Push } from "./push.js";
import { type Round, Rounds } from "./rounds.js";
import type { Condition } from "./status.js";

/** The state of a replication. While it is `offline` or `failed`, it keeps the edits and retries. */
export interface Status extends Condition {
  /** The number of documents with edits that the node has not acknowledged. */
  pending: number;
  /** The collections that the user's roles may not read. They are empty here. */
  denied: string[];
}

const POLL_MS = 20_000;

/** Replicates a database. It runs in one tab at a time. */
export class Leader implements Round {
  readonly rounds = new Rounds();

  /** Whether the last round has failed because the node rejects the token. */
  needsLogin = false;

  private readonly inboxes = new Map<string, Inbox>();
  private readonly pull: Pull;
  private readonly push: Push;
  private readonly waitMs: number;
  private state: Condition = { state: "connecting" };
  private isOpen = false;

  constructor(
    node: NodeApi,
    private readonly journal: Journal,
    collections: Record<string, RxCollection>,
    recheckMs: number,
    private readonly onStatus: (status: Status) => void,
  ) {
    for (const [name, collection] of Object.entries(collections)) {
      this.inboxes.set(
        name,
        new Inbox(new LocalCollection(name, collection, () => journal.requireTerm()), journal),
      );
    }
    this.pull = new Pull(node, journal, this.inboxes, recheckMs);
    this.push = new Push(node, journal, this.inboxes, this.pull);
    this.waitMs = Math.min(POLL_MS, recheckMs);
  }

  async run(stopped: AbortSignal): Promise<void> {
    globalThis.addEventListener?.("online", this.rounds.retry);
    const subscriptions = [...this.inboxes.values()].map(({ local }) =>
      local.collection.eventBulks$.subscribe(({ isLocal, events }) => {
        if (!isLocal && events.filter((it) => local.noteWrite(it.documentData as Stored)).length) {
          this.publish();
          this.rounds.wake();
        }
      }),
    );
    await this.rounds.run(this, stopped);
    globalThis.removeEventListener?.("online", this.rounds.retry);
    for (const subscription of subscriptions) {
      subscription.unsubscribe();
    }
  }

  async follow(interrupt: AbortSignal): Promise<void> {
    if (this.pull.isCurrent() && !(await this.pull.follow(this.waitMs, interrupt))) {
      await pause(this.waitMs, interrupt);
    }
  }

  fail(cause: unknown): string {
    const error = cause instanceof Error ? cause.message : String(cause);
    const isOffline = cause instanceof NodeError && [0, 502, 503, 504].includes(cause.status);
    this.needsLogin = cause instanceof NodeError && cause.code === REJECTED_TOKEN;
    this.state = { state: isOffline ? "offline" : "failed", error };
    this.publish();
    return error;
  }

  async exchange(isRequested: boolean): Promise<undefined> {
    if (!this.isOpen) {
      await this.journal.beginTerm();
      for (const { collection } of [...this.inboxes.values()].map(({ local }) => local)) {
        if (!(await isMigrated(collection))) {
          throw new Error(
            `${collection.name} cannot be replicated until its migration has finished`,
          );
        }
      }
      await Promise.all([...this.inboxes.values()].map((inbox) => inbox.open()));
      await this.pull.open();
      await this.push.open();
      this.isOpen = true;
      this.publish();
    }
    for (const { local } of this.inboxes.values()) {
      await local.scan(isRequested ? 0 : this.waitMs);
    }
    if (this.state.state !== "live") {
      await this.pull.describe();
    }
    if (isRequested || !this.pull.isCurrent()) {
      await this.pull.catchUp(isRequested ? 0 : undefined);
    }
    while (await this.push.next()) {
      this.publish();
    }
    this.needsLogin = false;
    this.state = { state: "live" };
    this.publish();
  }

  private publish(): void {
    const counts = [...this.inboxes.values()].map(
      ({ local, inFlight }) => new Set([...local.pending.keys(), ...inFlight]).size,
    );
    const pending = counts.reduce((sum, count) => sum + count, 0);
    this.onStatus({ ...this.state, pending, denied: this.pull.denied() });
  }
}
