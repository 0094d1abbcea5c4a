import { privateKeyFromRaw } from "@libp2p/crypto/keys";
import { peerIdFromPrivateKey } from "@libp2p/peer-id";
import { bytesToHex } from "@noble/hashes/utils.js";
import type { RxCollection } from "rxdb";
import { BehaviorSubject, distinctUntilChanged, type Observable, of, Subject } from "rxjs";
import { persistence } from "../lifetime.js";
import { pause } from "../pause.js";
import { type Condition, TabStatus } from "../status.js";
import { type Message, Tabs } from "../tabs.js";
import { isEqual, type Values } from "../values.js";
import { Catalog, type Member } from "./catalog.js";
import { cidsOf } from "./document.js";
import { messageOf } from "./errors.js";
import { signerOf } from "./identity.js";
import { type Context, Leader } from "./leader.js";
import { parseBrowsers } from "./network.js";
import type { LinkStatus, Peer, PeerOptions, PeerProblem, PeerStatus } from "./options.js";
import { hashOfSum, Replica } from "./replica.js";
import { recorderOf } from "./storage.js";
import type { Store } from "./store.js";

const STOPPED = "the peer has stopped";

const RETRY_MS = 5000;

/** The leader shows new commits first, so that the other tabs need not write them to RxDB too. */
const FOLLOWER_DELAY_MS = 500;

const STATES = ["live", "connecting", "failed", "offline"] as const;

/** A peer in one tab. Every tab makes commits, and one of them talks to the other peers. */
export class TabPeer implements Peer {
  readonly id: string;
  readonly did: string;
  readonly status$: Observable<PeerStatus>;
  readonly problems$: Observable<PeerProblem[]>;

  private readonly status = new TabStatus(STOPPED, () => ({
    reported: this.bestNode(),
    fault: this.faults.storage ?? this.faults.network,
    counts: this.counts(),
  }));
  private readonly problems = new BehaviorSubject<PeerProblem[]>([]);
  private readonly browsers = new BehaviorSubject<string[]>([]);
  private readonly changed = new Subject<boolean>();
  private readonly context: Context;
  private readonly tabs: Tabs;

  /** After a stop, the peer still commits and shows writes, until it is closed. */
  private readonly stopped = this.status.stopped;
  private readonly closed = new AbortController();
  private competed: Promise<unknown> = Promise.resolve();
  private refreshed = new AbortController();
  private ended: Promise<unknown> = Promise.resolve();

  private links: LinkStatus[] = [];
  /** Whether RxDB shows all that has arrived up to a live link with a node. */
  private isShown = false;
  private totals = { unconfirmed: 0, pending: 0, problems: 0 };
  private isPersistent = false;
  private faults: { storage?: string; network?: string; browsers?: string } = {};

  constructor(
    private readonly store: Store,
    private readonly members: Member[],
    nodes: Context["nodes"],
    private readonly options: PeerOptions,
  ) {
    const signer = signerOf(options.identity ?? store.self.identity);
    const replica = new Replica(store);
    const name = `defradb-peer/${options.database.name}`;
    this.id = peerIdFromPrivateKey(privateKeyFromRaw(store.self.peerKey)).toString();
    this.did = signer.did;
    this.status$ = this.status.status$;
    this.problems$ = this.problems.pipe(distinctUntilChanged<PeerProblem[]>(isEqual));
    this.context = {
      id: this.id,
      replica,
      catalog: new Catalog(replica, members, signer),
      nodes,
      iceServers: options.iceServers ?? [],
      browsers$: this.browsers.pipe(distinctUntilChanged<string[]>(isEqual)),
      changed$: this.changed,
    };
    const { group } = this.context.catalog;
    this.tabs = new Tabs(
      {
        channel: name,
        lock: `${name}/${group}`,
        marks: { group },
        // The tabs that sync other types have a leader of their own.
        accepts: (message) => message.type === "saved" || message.group === group,
        ping: "ping",
        report: "links",
      },
      (term) => this.lead(term),
      (message) => this.receive(message),
    );
    replica.saved$.subscribe((hasCommits) => this.tabs.post({ type: "saved", hasCommits }));
  }

  /** Shows the stored commits, and starts to sync. */
  async start(): Promise<void> {
    const { browsers = [] } = this.options;
    const subscription = (Array.isArray(browsers) ? of(browsers) : browsers).subscribe({
      next: (texts) => this.allow(parseBrowsers(texts)),
      error: (error) => this.allow({ ids: [], error: messageOf(error) }),
    });
    this.stopped.addEventListener("abort", () => subscription.unsubscribe());
    await this.refresh();
    void persistence(this.options.persist).then((isPersistent) => {
      this.isPersistent = isPersistent;
      this.refreshed.abort();
    });
    this.competed = this.tabs.compete(this.stopped);
    this.ended = Promise.all([this.competed, this.refreshAlways()]);
  }

  private allow({ ids, error }: ReturnType<typeof parseBrowsers>): void {
    this.faults.browsers = error && `browsers: ${error}`;
    this.browsers.next(ids);
    this.refreshed.abort();
  }

  async sync(): Promise<void> {
    await this.refresh();
    this.stopped.throwIfAborted();
    const error = await this.tabs.sync();
    await this.refresh();
    const fault = error ?? this.faults.storage;
    if (fault !== undefined) {
      throw new Error(fault);
    }
  }

  async create(collection: RxCollection, values: Values): Promise<string> {
    return (await this.recorderOf(collection)).create(values);
  }

  async digest(collection: RxCollection): Promise<string> {
    const { type } = (await this.recorderOf(collection)).mirror;
    return bytesToHex(hashOfSum(type.id, await this.context.replica.sumOfHeads(type)));
  }

  async heads(docID: string): Promise<string[]> {
    return cidsOf((await this.store.documents([docID]))[0]?.heads ?? []);
  }

  async dismiss({ id }: PeerProblem): Promise<void> {
    await this.context.replica.save([], [], [id]);
  }

  async stop(): Promise<void> {
    this.tabs.fail(this.status.end());
    await this.competed;
  }

  async close(failure?: string): Promise<void> {
    if (!this.closed.signal.aborted) {
      this.tabs.fail(this.status.end(failure));
      this.context.catalog.close(failure);
      this.closed.abort();
      this.refreshed.abort();
      this.ended = this.ended
        .then(() => this.context.replica.transact(async () => this.store.close()))
        .then(() => this.tabs.close(STOPPED));
    }
    await this.ended;
  }

  get isStopped(): boolean {
    return this.stopped.aborted;
  }

  private recorderOf(collection: RxCollection) {
    const member = this.members.find((it) => it.collection === collection);
    if (member === undefined) {
      throw new Error("the peer does not sync this collection");
    }
    return recorderOf(member.gate);
  }

  private async lead(term: AbortSignal): Promise<void> {
    const leader = new Leader(this.context, () => this.tabs.report());
    try {
      await leader.start();
      this.faults.network = undefined;
      const leadership = { report: () => ({ links: leader.statuses }), sync: () => leader.sync() };
      await this.tabs.serve(leadership, async () => {
        this.tabs.report();
        while (!term.aborted) {
          await pause(3_600_000, term);
        }
      });
    } catch (error) {
      this.faults.network = messageOf(error);
      this.refreshed.abort();
      this.tabs.fail(this.faults.network);
      await pause(RETRY_MS, term);
    }
    await leader.stop();
  }

  private receive(message: Message): void {
    if (message.type === "saved") {
      this.changed.next(message.hasCommits === true);
      this.refreshed.abort();
    } else if (!isEqual(this.links, message.links)) {
      this.links = message.links as LinkStatus[];
      this.refreshed.abort();
    }
  }

  /** Follows the store. A closed tab may not have reported its last commit, so it also polls. */
  private async refreshAlways(): Promise<void> {
    const { signal } = this.closed;
    while (!signal.aborted) {
      await pause(RETRY_MS, this.refreshed.signal);
      if (!this.tabs.isLeading) {
        await this.publish().catch(() => {}); // the refresh reports the failure
        await pause(FOLLOWER_DELAY_MS, signal);
      }
      this.refreshed = new AbortController();
      await this.refresh();
    }
  }

  /** Brings RxDB, the status and the problems up to date. */
  private async refresh(): Promise<void> {
    if (this.closed.signal.aborted) {
      return;
    }
    const { catalog } = this.context;
    try {
      await this.publish();
      const isLive = this.links.some(({ isNode, state }) => isNode && state === "live");
      await catalog.load();
      for (const mirror of catalog.mirrors) {
        await mirror.catchUp();
      }
      this.isShown = isLive;
      this.faults.storage = undefined;
    } catch (error) {
      this.faults.storage = messageOf(error);
    }
    await this.publish().catch(() => this.status.publish());
  }

  private async publish(): Promise<void> {
    const { store } = this;
    const [totals, uncommitted, problems, ...owed] = await Promise.all([
      store.totals(),
      this.context.catalog.countUncommitted(),
      store.problems(),
      ...[...this.context.nodes.keys()].map((node) => store.countOwedTo(node)),
    ]);
    if (!this.closed.signal.aborted) {
      this.totals = {
        unconfirmed: totals.unconfirmed + uncommitted,
        pending: Math.max(...owed),
        problems: problems.length,
      };
      this.problems.next(problems);
      const { state, error } = this.status.publish();
      this.context.catalog.fail(state === "failed" ? error : undefined);
    }
  }

  private bestNode(): Condition {
    const nodes = this.links.filter(({ isNode }) => isNode);
    const best = STATES.flatMap((state) => nodes.filter((it) => it.state === state))[0];
    const isLoading = best === undefined || (best.state === "live" && !this.isShown);
    return {
      state: isLoading ? "connecting" : best.state,
      error: best?.error ?? this.faults.browsers,
    };
  }

  private counts(): Omit<PeerStatus, keyof Condition> {
    return {
      ...this.totals,
      isPersistent: this.isPersistent,
      peers: this.isStopped ? [] : this.links,
    };
  }
}
