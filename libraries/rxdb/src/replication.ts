import type { RxCollection, RxDatabase } from "rxdb";
import { BehaviorSubject, distinctUntilChanged, type Observable } from "rxjs";
import type { Journal, Problem } from "./journal.js";
import { Leader, type Status } from "./leader.js";
import { NodeApi, type Token } from "./node.js";
import { isEqual } from "./values.js";

export interface ReplicationOptions {
  /** The node's address, such as `https://db.example.org:9181`. */
  url: string;
  /** The collections of one RxDB database, by their names on the node. */
  collections: Record<string, RxCollection>;
  token?: Token;
  /** The interval of the check for revoked and evicted documents; 60,000 by default. */
  recheckMs?: number;
}

/** The messages between the tabs of a database. */
type Message =
  | { type: "joined" }
  | { type: "elected" }
  | { type: "status"; status: Status }
  | { type: "sync"; id: string }
  | { type: "synced"; id: string; error?: string };

/** The replication of a database. One tab talks to the node, and every tab can observe it. */
export class Replication {
  readonly status$: Observable<Status>;

  /** The stored problems. They stay until they are dismissed, also after a reload. */
  readonly problems$: Observable<Problem[]>;

  private readonly status = new BehaviorSubject<Status>({
    state: "connecting",
    pending: 0,
    denied: [],
  });
  private readonly requests = new Map<string, (error?: string) => void>();
  private readonly stopped = new AbortController();
  private readonly channel: BroadcastChannel | undefined;
  private readonly ended: Promise<unknown>;
  private leader: Leader | undefined;

  /** Use {@link replicateDefraDB}. */
  constructor(
    database: RxDatabase,
    private readonly journal: Journal,
    options: ReplicationOptions,
    private readonly onStop: () => void,
  ) {
    this.status$ = this.status.pipe(distinctUntilChanged<Status>(isEqual));
    this.problems$ = journal.problems$();
    if (database.multiInstance) {
      const name = `defradb-rxdb/${database.name}`;
      this.channel = new BroadcastChannel(name);
      this.channel.onmessage = ({ data }) => this.handle(data);
      this.post({ type: "joined" });
      this.ended = navigator.locks
        .request(name, { signal: this.stopped.signal }, () => this.lead(options))
        .catch((error) =>
          this.status.next({ ...this.status.value, state: "failed", error: `${error}` }),
        );
    } else {
      this.ended = this.lead(options);
    }
  }

  /**
   * Resolves when all earlier local writes have been applied or reported as problems, and all
   * earlier changes of the node have arrived. Rejects if this attempt fails.
   */
  sync(): Promise<void> {
    return new Promise((resolve, reject) => {
      if (this.stopped.signal.aborted) {
        throw new Error("the replication has stopped");
      }
      const id = crypto.randomUUID();
      this.requests.set(id, (error) =>
        error === undefined ? resolve() : reject(new Error(error)),
      );
      this.post({ type: "sync", id });
    });
  }

  /** Removes a problem. To keep the values of `mine`, write them to the document again. */
  dismiss(problem: Problem): Promise<void> {
    return this.journal.dismiss(problem.id);
  }

  /** Ends the replication in this tab, as closing the database does. Unsent edits are kept. */
  async stop(): Promise<void> {
    const isFirst = !this.stopped.signal.aborted;
    this.stopped.abort();
    this.status.complete();
    this.channel?.close();
    await this.ended;
    for (const done of this.requests.values()) {
      done("the replication has stopped");
    }
    if (isFirst) {
      this.onStop();
    }
  }

  private lead({ url, token, collections, recheckMs = 60_000 }: ReplicationOptions) {
    const node = new NodeApi(url, token, this.stopped.signal);
    this.leader = new Leader(node, this.journal, collections, recheckMs, (status) =>
      this.post({ type: "status", status }),
    );
    this.post({ type: "elected" });
    return this.leader.run(this.stopped.signal);
  }

  /** Sends a message to all tabs, including this one. */
  private post(message: Message): void {
    if (!this.stopped.signal.aborted) {
      this.channel?.postMessage(message);
      this.handle(message);
    }
  }

  private handle(message: Message): void {
    switch (message.type) {
      case "joined":
        if (this.leader !== undefined) {
          this.post({ type: "status", status: this.status.value });
        }
        break;
      case "elected":
        for (const id of this.requests.keys()) {
          this.post({ type: "sync", id });
        }
        break;
      case "status":
        this.status.next(message.status);
        break;
      case "sync":
        this.leader?.request((error) => this.post({ type: "synced", id: message.id, error }));
        break;
      case "synced":
        this.requests.get(message.id)?.(message.error);
        this.requests.delete(message.id);
        break;
    }
  }
}
