import type { RxCollection, RxDatabase } from "rxdb";
import { BehaviorSubject, distinctUntilChanged, type Observable } from "rxjs";
import { guardWrites } from "./instance.js";
import type { Journal, Problem } from "./journal.js";
import { Leader, type Status } from "./leader.js";
import { Login } from "./login.js";
import { NodeApi, type Token } from "./node.js";
import { pause } from "./pause.js";
import { REMOVED, RemovalWatch } from "./removal.js";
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

/** The interval at which a tab looks for an unannounced removal, and for the return of its user. */
const WATCH_MS = 5000;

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
  private readonly login: Login;
  private readonly removal: RemovalWatch;
  private readonly name: string;

  /** Is aborted when this tab stops, and when its token begins or ceases to be refused. */
  private term = new AbortController();
  private leader: Leader | undefined;

  /** Use {@link replicateDefraDB}. */
  constructor(
    database: RxDatabase,
    private readonly storageToken: string,
    private readonly journal: Journal,
    options: ReplicationOptions,
    private onStop: (() => void) | undefined,
  ) {
    this.status$ = this.status.pipe(distinctUntilChanged<Status>(isEqual));
    this.problems$ = journal.problems$();
    this.name = `defradb-rxdb/${database.name}`;
    this.removal = RemovalWatch.of(database);
    this.login = new Login(options.url, options.token, journal, this.stopped.signal);
    for (const { storageInstance } of Object.values(options.collections)) {
      guardWrites(storageInstance, () => database.lockedRun(() => this.login.checkWrite()));
    }
    if (database.multiInstance) {
      this.channel = new BroadcastChannel(this.name);
      this.channel.onmessage = ({ data }) => {
        // Tabs with an older version of this package send no storage token.
        if ((data.storageToken ?? storageToken) === storageToken) {
          this.handle(data);
        }
      };
    }
    this.login.refusal$.subscribe((refusal) => {
      this.term.abort();
      if (refusal === undefined) {
        const { pending, denied } = this.status.value;
        this.status.next({ state: "connecting", pending, denied });
        this.post({ type: "joined" });
      } else {
        this.fail(refusal.message);
      }
    });
    this.ended = this.run(options).catch((error) => this.fail(`${error}`));
    void this.watch();
    this.removal.removed$.subscribe(() => {
      this.fail(REMOVED);
      this.halt(REMOVED);
    });
  }

  /**
   * Resolves when all earlier local writes have been applied or reported as problems, and all
   * earlier changes of the node have arrived. Rejects if this attempt fails.
   */
  async sync(): Promise<void> {
    this.stopped.signal.throwIfAborted();
    await this.login.check();
    this.stopped.signal.throwIfAborted();
    if (this.login.refusal$.value !== undefined) {
      throw this.login.refusal$.value;
    }
    return new Promise((resolve, reject) => {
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
    const { onStop } = this;
    this.onStop = undefined;
    this.halt("the replication has stopped");
    this.status.complete();
    await this.ended;
    for (const done of this.requests.values()) {
      done("the replication has stopped");
    }
    onStop?.();
  }

  private halt(cause: string): void {
    this.stopped.abort(new Error(cause));
    this.term.abort();
    this.channel?.close();
  }

  /** Reports a failure of this tab alone. */
  private fail(error: string): void {
    this.status.next({ ...this.status.value, state: "failed", error });
    for (const id of this.requests.keys()) {
      this.handle({ type: "synced", id, error });
    }
  }

  private async watch(): Promise<void> {
    await this.login.check();
    while (!this.stopped.signal.aborted) {
      await this.removal.check().catch(() => {}); // the leader reports a failing storage
      await pause(WATCH_MS, this.stopped.signal);
      if (this.leader === undefined && !this.stopped.signal.aborted) {
        await this.login.retry();
      }
    }
  }

  /** Competes for the lead, except while the token of this tab is that of another user. */
  private async run(options: ReplicationOptions): Promise<void> {
    while (!this.stopped.signal.aborted) {
      this.term = new AbortController();
      const { signal } = this.term;
      if (this.login.refusal$.value !== undefined) {
        await pause(WATCH_MS, signal);
      } else if (this.channel === undefined) {
        await this.lead(options, signal);
      } else {
        await this.exclusively(signal, () => this.lead(options, signal));
      }
    }
  }

  /**
   * The first lock has the storage token in its name, because a frozen tab of a removed database
   * keeps its locks. The second one excludes the tabs with an older version of this package.
   */
  private async exclusively(signal: AbortSignal, work: () => Promise<void>): Promise<void> {
    await navigator.locks
      .request(`${this.name}/${this.storageToken}`, { signal }, () =>
        navigator.locks.request(this.name, { signal, mode: "shared" }, work),
      )
      .catch((error) => signal.aborted || Promise.reject(error));
  }

  private async lead(options: ReplicationOptions, term: AbortSignal): Promise<void> {
    const { url, collections, recheckMs = 60_000 } = options;
    const node = new NodeApi(url, () => this.token(), term);
    this.leader = new Leader(node, this.journal, collections, recheckMs, (status) =>
      this.post({ type: "status", status }),
    );
    this.post({ type: "elected" });
    await this.leader.run(term);
    this.leader = undefined;
  }

  private async token(): Promise<string> {
    const token = await this.login.token();
    if (await this.removal.check()) {
      throw new Error(REMOVED);
    }
    return token;
  }

  /** Sends a message to all tabs, including this one. */
  private post(message: Message): void {
    if (!this.stopped.signal.aborted) {
      this.channel?.postMessage({ ...message, storageToken: this.storageToken });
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
        if (this.login.refusal$.value === undefined) {
          this.status.next(message.status);
        } else {
          this.status.next({ ...this.status.value, pending: message.status.pending });
        }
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
