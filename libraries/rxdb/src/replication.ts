import type { RxCollection, RxDatabase } from "rxdb";
import type { Observable } from "rxjs";
import { withLock } from "./election.js";
import { guardWrites } from "./instance.js";
import type { Journal, Problem } from "./journal.js";
import { Leader, type Status } from "./leader.js";
import { Login } from "./login.js";
import { NodeApi, type Token } from "./node.js";
import { pause } from "./pause.js";
import { REMOVED, RemovalWatch } from "./removal.js";
import { TabStatus } from "./status.js";
import { type Message, Tabs } from "./tabs.js";
import { Unreported } from "./unreported.js";

export interface ReplicationOptions {
  /** The node's address, such as `https://db.example.org:9181`. */
  url: string;
  /** The collections of one RxDB database, by their names on the node. */
  collections: Record<string, RxCollection>;
  token?: Token;
  /** The interval of the check for revoked and evicted documents; 60,000 by default. */
  recheckMs?: number;
  /** Whether to request persistent storage, for which Firefox asks the user; true by default. */
  persist?: boolean;
}

/** The interval at which a tab looks for an unannounced removal, and for the return of its user. */
const WATCH_MS = 5000;

/** The replication of a database. One tab talks to the node, and every tab can observe it. */
export class Replication {
  readonly status$: Observable<Status>;

  /** The stored problems. They stay until they are dismissed, also after a reload. */
  readonly problems$: Observable<Problem[]>;

  private readonly status = new TabStatus("the replication has stopped", () => ({
    reported: this.reported.status,
    fault: this.login.refusal$.value?.message,
    counts: this.counts(),
  }));
  private readonly stopped = this.status.stopped;
  private readonly tabs: Tabs;
  private readonly ended: Promise<unknown>;
  private readonly login: Login;
  private readonly removal: RemovalWatch;
  private readonly unreported: Unreported;

  /** The leader's last status, and whether the node rejects the leader's token. */
  private reported = {
    status: { state: "connecting", pending: 0, denied: [] } as Status,
    needsLogin: false,
  };
  private rescued: Promise<boolean> | undefined;

  /** Is aborted when this tab stops, and when its token begins or ceases to be refused. */
  private candidacy = new AbortController();

  /** Use {@link replicateDefraDB}. */
  constructor(
    private readonly database: RxDatabase,
    storageToken: string,
    private readonly journal: Journal,
    private readonly options: ReplicationOptions,
  ) {
    this.status$ = this.status.status$;
    this.problems$ = journal.problems$();
    this.removal = RemovalWatch.of(database);
    this.login = new Login(options.url, options.token, journal, this.stopped);
    for (const { storageInstance } of Object.values(options.collections)) {
      guardWrites(storageInstance, () => database.lockedRun(() => this.login.checkWrite()));
    }
    const name = `defradb-rxdb/${database.name}`;
    this.tabs = new Tabs(
      {
        channel: database.multiInstance ? name : undefined,
        lock: `${name}/${storageToken}`, // a frozen tab of a removed database keeps its locks
        marks: { storageToken },
        accepts: (message) => (message.storageToken ?? storageToken) === storageToken,
        ping: "joined",
        report: "status",
      },
      // A leader with an older version of this package holds the lock, and cannot be replaced.
      (term) =>
        database.multiInstance
          ? withLock(name, { mode: "shared" }, term, () => this.lead(term))
          : this.lead(term),
      (message) => this.receive(message),
    );
    this.unreported = new Unreported(
      options.collections,
      () => !this.tabs.isLeading,
      () => this.publish(),
    );
    this.login.refusal$.subscribe((refusal) => {
      this.candidacy.abort();
      this.reported.status = { state: "connecting", ...this.counts() };
      this.publish();
      if (refusal !== undefined) {
        this.tabs.fail(refusal.message);
      }
    });
    this.ended = this.run().catch((error) => this.halt(`${error}`));
    void this.watch();
  }

  /** @internal Counts the unsent edits of earlier runs, so that the first status is true. */
  async open(): Promise<this> {
    await this.unreported.scan().catch(() => {}); // the leader reports a failing storage
    this.publish();
    return this;
  }

  get isStopped(): boolean {
    return this.stopped.aborted;
  }

  /**
   * Resolves when all earlier local writes have been applied or reported as problems, and all
   * earlier changes of the node have arrived. Rejects if this attempt fails.
   */
  async sync(): Promise<void> {
    this.stopped.throwIfAborted();
    await this.login.check();
    this.stopped.throwIfAborted();
    if (this.login.refusal$.value !== undefined) {
      throw this.login.refusal$.value;
    }
    let error = await this.tabs.sync();
    while (error !== undefined && (await this.rescued) && !this.isStopped) {
      this.rescued = undefined;
      error = await this.tabs.sync();
    }
    await this.unreported.checked;
    if (error !== undefined) {
      throw new Error(error);
    }
  }

  /** Removes a problem. To keep the values of `mine`, write them to the document again. */
  dismiss(problem: Problem): Promise<void> {
    return this.journal.dismiss(problem.id);
  }

  /** Ends the replication in this tab, as closing the database does. Unsent edits are kept. */
  stop(): Promise<void> {
    return this.close();
  }

  /** @internal */
  async close(failure?: string): Promise<void> {
    this.halt(failure);
    if (failure === undefined) {
      this.status.complete();
    }
    await this.ended;
  }

  private halt(failure?: string): void {
    if (!this.isStopped) {
      const error = this.status.end(failure);
      this.candidacy.abort();
      this.unreported.close();
      this.tabs.close(error);
    }
  }

  private counts(): Pick<Status, "pending" | "denied"> {
    const { pending, denied } = this.reported.status;
    return { pending: Math.max(pending, this.unreported.count), denied };
  }

  private publish(): void {
    if (!this.isStopped) {
      this.status.publish();
    }
  }

  private receive(message: Message): void {
    const status = message.status as Status;
    this.reported = { status, needsLogin: message.needsLogin === true };
    this.unreported.noteReport(status.pending);
    this.publish();
    if (this.reported.needsLogin && !this.tabs.isLeading) {
      this.rescued ??= this.rescue();
    }
  }

  /** Takes the lead if the node accepts the token of this tab. Returns whether it does. */
  private async rescue(): Promise<boolean> {
    const node = new NodeApi(this.options.url, () => this.token(), this.stopped);
    const isAccepted = await node.caller().then(
      () => true,
      () => false,
    );
    if (isAccepted && this.reported.needsLogin) {
      this.tabs.takeOver();
    }
    return isAccepted;
  }

  private async watch(): Promise<void> {
    await this.login.check();
    while (!this.isStopped) {
      await this.removal.check().catch(() => {}); // the leader reports a failing storage
      await pause(WATCH_MS, this.stopped);
      await this.rescued;
      this.rescued = undefined;
      if (!this.tabs.isLeading && !this.isStopped) {
        await this.login.retry();
      }
    }
  }

  /** Competes for the lead, except while the token of this tab is that of another user. */
  private async run(): Promise<void> {
    while (!this.isStopped) {
      this.candidacy = new AbortController();
      const { signal } = this.candidacy;
      await (this.login.refusal$.value ? pause(WATCH_MS, signal) : this.tabs.compete(signal));
    }
  }

  private async lead(term: AbortSignal): Promise<void> {
    const { url, collections, recheckMs = 60_000 } = this.options;
    const node = new NodeApi(url, () => this.token(), term);
    const journal = this.database.multiInstance ? this.journal.forTerm() : this.journal;
    let status: Status = { state: "connecting", ...this.counts() };
    const leader = new Leader(node, journal, collections, recheckMs, (next) => {
      status = next;
      if (!term.aborted) {
        this.tabs.report();
      }
    });
    const report = () => ({ status, needsLogin: leader.needsLogin });
    await this.tabs.serve({ report, sync: () => leader.rounds.request() }, () => {
      this.tabs.report();
      return leader.run(term);
    });
  }

  private async token(): Promise<string> {
    const token = await this.login.token();
    if (await this.removal.check()) {
      throw new Error(REMOVED);
    }
    return token;
  }
}
