import { privateKeyFromRaw } from "@libp2p/crypto/keys";
import { peerIdFromPrivateKey } from "@libp2p/peer-id";
import { bytesToHex } from "@noble/hashes/utils.js";
import type { RxCollection } from "rxdb";
import { BehaviorSubject, distinctUntilChanged, filter, type Observable, of, Subject } from "rxjs";
import { pause } from "../pause.js";
import { isEqual, type Values } from "../values.js";
import { Catalog, type Member } from "./catalog.js";
import { cidsOf } from "./document.js";
import { Election } from "./election.js";
import { messageOf } from "./errors.js";
import { signerOf } from "./identity.js";
import { type Context, Leader } from "./leader.js";
import { parseBrowsers } from "./network.js";
import type {
  LinkStatus,
  Peer,
  PeerOptions,
  PeerProblem,
  PeerState,
  PeerStatus,
} from "./options.js";
import { hashOfSum, Replica } from "./replica.js";
import { recorderOf } from "./storage.js";
import type { Store } from "./store.js";

/** The messages between the tabs of a database. */
type Message =
  | { type: "ping" }
  | { type: "elected" }
  | { type: "links"; links: LinkStatus[] }
  | { type: "saved"; hasCommits: boolean }
  | { type: "sync"; id: string }
  | { type: "synced"; id: string; error?: string };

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

  private readonly status = new BehaviorSubject<PeerStatus | undefined>(undefined);
  private readonly problems = new BehaviorSubject<PeerProblem[]>([]);
  private readonly browsers = new BehaviorSubject<string[]>([]);
  private readonly changed = new Subject<boolean>();
  private readonly context: Context;
  private readonly channel: BroadcastChannel;
  private readonly election: Election;
  private readonly requests = new Map<string, (error?: string) => void>();
  private readonly stopped = new AbortController();
  private refreshed = new AbortController();
  private ended: Promise<unknown> = Promise.resolve();
  private leader: Leader | undefined;
  private links: LinkStatus[] = [];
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
    this.status$ = this.status.pipe(filter(Boolean), distinctUntilChanged<PeerStatus>(isEqual));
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
    this.channel = new BroadcastChannel(name);
    this.channel.onmessage = ({ data }) => {
      // The tabs that sync other types have a leader of their own.
      if (data.type === "saved" || data.group === this.context.catalog.group) {
        this.handle(data);
      }
    };
    this.election = new Election(
      `${name}/${this.context.catalog.group}`,
      (term) => this.lead(term),
      () => this.post({ type: "ping" }),
    );
    replica.saved$.subscribe((hasCommits) => this.post({ type: "saved", hasCommits }));
  }

  /** Shows the stored commits, and starts to sync. */
  async start(): Promise<void> {
    const { browsers = [] } = this.options;
    const subscription = (Array.isArray(browsers) ? of(browsers) : browsers).subscribe({
      next: (texts) => this.allow(parseBrowsers(texts)),
      error: (error) => this.allow({ ids: [], error: messageOf(error) }),
    });
    this.stopped.signal.addEventListener("abort", () => subscription.unsubscribe());
    await this.refresh();
    // Firefox asks the user, so the result may never come.
    void navigator.storage?.persist?.().then(
      (isPersistent) => {
        this.isPersistent = isPersistent;
        this.refreshed.abort();
      },
      () => {},
    );
    this.ended = Promise.all([this.election.run(this.stopped.signal), this.refreshAlways()]);
  }

  private allow({ ids, error }: ReturnType<typeof parseBrowsers>): void {
    this.faults.browsers = error && `browsers: ${error}`;
    this.browsers.next(ids);
    this.refreshed.abort();
  }

  async sync(): Promise<void> {
    await this.refresh();
    this.requireRunning();
    const error = await new Promise<string | undefined>((resolve) => {
      const id = crypto.randomUUID();
      this.requests.set(id, resolve);
      this.post({ type: "sync", id });
    });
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

  stop(): Promise<void> {
    return this.end("offline", "the peer has stopped");
  }

  /** Ends the peer because its store is gone. */
  lose(cause = "the browser has removed the storage; reload the page"): Promise<void> {
    return this.end("failed", cause);
  }

  private async end(state: PeerState, cause: string): Promise<void> {
    if (!this.stopped.signal.aborted) {
      this.status.next({ ...this.statusOf(this.status.value), state, error: cause, peers: [] });
      this.context.catalog.close(new Error(cause));
      this.stopped.abort(new Error(cause));
      this.refreshed.abort();
      for (const done of this.requests.values()) {
        done(cause);
      }
      this.ended = this.ended
        .then(() => this.context.replica.transact(async () => this.store.close()))
        .then(() => {
          this.channel.close();
        });
    }
    await this.ended;
  }

  get isStopped(): boolean {
    return this.stopped.signal.aborted;
  }

  private requireRunning(): void {
    this.stopped.signal.throwIfAborted();
  }

  private recorderOf(collection: RxCollection) {
    const member = this.members.find((it) => it.collection === collection);
    if (member === undefined) {
      throw new Error("the peer does not sync this collection");
    }
    return recorderOf(member.gate);
  }

  private async lead(term: AbortSignal): Promise<void> {
    const leader = new Leader(this.context, () =>
      this.post({ type: "links", links: leader.statuses }),
    );
    try {
      await leader.start();
      this.leader = leader;
      this.faults.network = undefined;
      this.post({ type: "elected" });
      while (!term.aborted) {
        await pause(3_600_000, term);
      }
    } catch (error) {
      this.faults.network = messageOf(error);
      this.refreshed.abort();
      for (const id of this.requests.keys()) {
        this.handle({ type: "synced", id, error: this.faults.network });
      }
      await pause(RETRY_MS, term);
    }
    this.leader = undefined;
    await leader.stop();
  }

  /** Sends a message to all tabs, including this one. */
  private post(message: Message): void {
    if (!this.stopped.signal.aborted) {
      this.channel.postMessage({ ...message, group: this.context.catalog.group });
      this.handle(message);
    }
  }

  private handle(message: Message): void {
    switch (message.type) {
      case "ping":
        if (this.leader !== undefined) {
          this.post({ type: "links", links: this.leader.statuses });
        }
        break;
      case "elected":
        for (const id of this.requests.keys()) {
          this.post({ type: "sync", id });
        }
        break;
      case "links":
        this.election.noteLeader();
        if (!isEqual(this.links, message.links)) {
          this.links = message.links;
          this.refreshed.abort();
        }
        break;
      case "saved":
        this.changed.next(message.hasCommits);
        this.refreshed.abort();
        break;
      case "sync":
        void this.leader
          ?.sync()
          .then((error) => this.post({ type: "synced", id: message.id, error }));
        break;
      case "synced":
        this.requests.get(message.id)?.(message.error);
        this.requests.delete(message.id);
        break;
    }
  }

  /** Follows the store. A closed tab may not have reported its last commit, so it also polls. */
  private async refreshAlways(): Promise<void> {
    const { signal } = this.stopped;
    while (!signal.aborted) {
      await pause(RETRY_MS, this.refreshed.signal);
      if (this.leader === undefined) {
        await this.publish().catch(() => {}); // the refresh reports the failure
        await pause(FOLLOWER_DELAY_MS, signal);
      }
      this.refreshed = new AbortController();
      await this.refresh();
    }
  }

  /** Brings RxDB, the status and the problems up to date. */
  private async refresh(): Promise<void> {
    if (this.isStopped) {
      return;
    }
    const { catalog } = this.context;
    try {
      await this.publish();
      await catalog.load();
      for (const mirror of catalog.mirrors) {
        await mirror.catchUp();
      }
      this.faults.storage = undefined;
    } catch (error) {
      this.faults.storage = messageOf(error);
    }
    await this.publish().catch(
      () => this.isStopped || this.status.next(this.statusOf(this.status.value)),
    );
  }

  private async publish(): Promise<void> {
    const { store } = this;
    const [totals, uncommitted, problems, ...owed] = await Promise.all([
      store.totals(),
      this.context.catalog.countUncommitted(),
      store.problems(),
      ...[...this.context.nodes.keys()].map((node) => store.countOwedTo(node)),
    ]);
    if (!this.isStopped) {
      const status = this.statusOf({
        unconfirmed: totals.unconfirmed + uncommitted,
        pending: Math.max(...owed),
        problems: problems.length,
      });
      this.context.catalog.fail(status.state === "failed" ? status.error : undefined);
      this.problems.next(problems);
      this.status.next(status);
    }
  }

  private statusOf(counts = { unconfirmed: 0, pending: 0, problems: 0 }): PeerStatus {
    const { unconfirmed, pending, problems } = counts;
    const nodes = this.links.filter(({ isNode }) => isNode);
    const best = STATES.flatMap((state) => nodes.filter((it) => it.state === state))[0];
    const fault = this.faults.storage ?? this.faults.network;
    const error = fault ?? best?.error ?? this.faults.browsers;
    const state = fault === undefined ? (best?.state ?? "connecting") : "failed";
    const { isPersistent, links: peers } = this;
    return { state, ...(error && { error }), unconfirmed, pending, problems, isPersistent, peers };
  }
}
