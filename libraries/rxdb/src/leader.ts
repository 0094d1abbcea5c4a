import type { RxCollection } from "rxdb";
import { Inbox } from "./inbox.js";
import type { Stored } from "./instance.js";
import type { Journal } from "./journal.js";
import { LocalCollection } from "./local.js";
import { requireMigrated } from "./migration.js";
import { type NodeApi, NodeError, REJECTED_TOKEN } from "./node.js";
import { pause } from "./pause.js";
import { Pull } from "./pull.js";
import { Push } from "./push.js";

/** The state of a replication. */
export interface Status {
  /** While it is `offline` or `failed`, the replication keeps the edits and retries. */
  state: "connecting" | "live" | "offline" | "failed";
  /** The number of documents with edits that the node has not acknowledged. */
  pending: number;
  /** The collections that the user's roles may not read. They are empty here. */
  denied: string[];
  error?: string;
}

const POLL_MS = 20_000;
const BACKOFF_MIN_MS = 500;
const BACKOFF_MAX_MS = 15_000;

/** Replicates a database. It runs in one tab at a time. */
export class Leader {
  /** Whether the last round has failed because the node rejects the token. */
  needsLogin = false;

  private readonly inboxes = new Map<string, Inbox>();
  private readonly pull: Pull;
  private readonly push: Push;
  private readonly waitMs: number;
  private state: Pick<Status, "state" | "error"> = { state: "connecting" };
  private failures = 0;
  private isOpen = false;

  /** The callers that wait for the next round. */
  private requests: ((error?: string) => void)[] = [];
  private interrupt = new AbortController();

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

  /** Starts a round at once, and calls `done` when it has ended. */
  request(done: (error?: string) => void): void {
    this.requests.push(done);
    this.interrupt.abort();
  }

  async run(stopped: AbortSignal): Promise<void> {
    const retry = () => this.interrupt.abort();
    stopped.addEventListener("abort", retry);
    globalThis.addEventListener?.("online", retry);
    const subscriptions = [...this.inboxes.values()].map(({ local }) =>
      local.collection.eventBulks$.subscribe(({ isLocal, events }) => {
        if (!isLocal && events.filter((it) => local.noteWrite(it.documentData as Stored)).length) {
          this.publish();
          if (this.failures === 0) {
            this.interrupt.abort();
          }
        }
      }),
    );
    while (!stopped.aborted) {
      await this.round(stopped);
    }
    globalThis.removeEventListener?.("online", retry);
    for (const subscription of subscriptions) {
      subscription.unsubscribe();
    }
  }

  /** Exchanges changes, and then waits for the next ones, or for the next attempt. */
  private async round(stopped: AbortSignal): Promise<void> {
    const requests = this.requests.splice(0);
    this.interrupt = new AbortController();
    try {
      await this.exchange(requests.length > 0);
      this.failures = 0;
      this.needsLogin = false;
      this.state = { state: "live" };
      this.publish();
      for (const done of requests.splice(0)) {
        done();
      }
      if (this.pull.isCurrent() && !(await this.pull.follow(this.waitMs, this.interrupt.signal))) {
        await pause(this.waitMs, this.interrupt.signal);
      }
    } catch (error) {
      if (stopped.aborted) {
        return;
      }
      const message = error instanceof Error ? error.message : String(error);
      const isOffline = error instanceof NodeError && [0, 502, 503, 504].includes(error.status);
      this.needsLogin = error instanceof NodeError && error.code === REJECTED_TOKEN;
      this.state = { state: isOffline ? "offline" : "failed", error: message };
      this.publish();
      for (const done of requests) {
        done(message);
      }
      const backoffMs = Math.min(BACKOFF_MAX_MS, BACKOFF_MIN_MS * 2 ** this.failures++);
      await pause(backoffMs * (0.5 + Math.random() / 2), this.interrupt.signal);
    }
  }

  private async exchange(isRequested: boolean): Promise<void> {
    if (!this.isOpen) {
      await this.journal.beginTerm();
      await Promise.all(
        [...this.inboxes.values()].map((it) => requireMigrated(it.local.collection)),
      );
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
  }

  private publish(): void {
    const counts = [...this.inboxes.values()].map(
      ({ local, inFlight }) => new Set([...local.pending.keys(), ...inFlight]).size,
    );
    const pending = counts.reduce((sum, count) => sum + count, 0);
    this.onStatus({ ...this.state, pending, denied: this.pull.denied() });
  }
}
