import type { Connection } from "@libp2p/interface";
import { type Round, Rounds } from "../rounds.js";
import { Audit } from "./audit.js";
import { compareBytes, Reader, textOf, utf8 } from "./bytes.js";
import type { Catalog } from "./catalog.js";
import { messageOf, UnsupportedError } from "./errors.js";
import {
  changesRequest,
  DOCUMENTS_MAX,
  headsRequest,
  type Page,
  PULL,
  readChains,
  readPage,
  SCHEMA,
  Start,
} from "./messages.js";
import type { Mirror } from "./mirror.js";
import type { LinkStatus } from "./options.js";
import { Receiver } from "./receiver.js";
import type { Replica } from "./replica.js";
import { Sender } from "./sender.js";
import { exchange, readToEnd } from "./stream.js";

const POLL_MS = 25_000;

/** A browser that returns dials by itself. */
const BROWSER_BACKOFF_MAX_MS = 60_000;

/** The way to a peer. */
export interface Route {
  /** Returns an open connection. */
  connect(signal: AbortSignal): Promise<Connection>;
  /** Throws if the peer cannot be used. Returns a fault that does not prevent the sync. */
  prepare(connection: Connection): Promise<string | undefined>;
}

/** Syncs with one peer: pulls its changes, and offers a node what it lacks. */
export class Link implements Round {
  status: LinkStatus;
  readonly rounds: Rounds;

  private readonly receiver: Receiver;
  private readonly sender: Sender | undefined;
  private readonly audit: Audit | undefined;
  private readonly stopped = new AbortController();

  /** The connection of the present round, once it is open. */
  private connection: Connection | undefined;

  /** The connection on which the types were read, and the skipped documents were tried again. */
  private prepared: Connection | undefined;

  constructor(
    private readonly id: string,
    readonly isNode: boolean,
    private readonly route: Route,
    private readonly replica: Replica,
    private readonly catalog: Catalog,
    private readonly onStatus: () => void,
  ) {
    this.status = { id, isNode, state: "connecting" };
    this.rounds = isNode ? new Rounds() : new Rounds(BROWSER_BACKOFF_MAX_MS);
    this.receiver = new Receiver(replica, catalog, id, isNode);
    this.sender = isNode ? new Sender(replica, this.receiver, id) : undefined;
    this.audit = isNode ? new Audit(replica, id) : undefined;
  }

  /** Starts a node's next round for new commits or browsers, unless it waits after a failure. */
  wake(): void {
    if (this.isNode) {
      this.rounds.wake();
    }
  }

  /** Ends the wait after a failure, because the peer may be reachable now. */
  noteRoute(): void {
    if (this.status.state !== "live" && this.status.state !== "failed") {
      this.rounds.retry();
    }
  }

  stop(): void {
    this.stopped.abort();
  }

  run(): Promise<void> {
    return this.rounds.run(this, this.stopped.signal);
  }

  async exchange(isRequested: boolean): Promise<string | undefined> {
    this.connection = undefined;
    const connection = await this.route.connect(this.stopped.signal);
    this.connection = connection;
    const isNew = this.prepared !== connection;
    this.prepared = undefined;
    const error = await this.route.prepare(connection);
    if (isNew) {
      await this.readTypes(connection);
      await this.retrySkipped(connection);
    }
    const pull = () => this.pull(connection);
    if (isNew || isRequested) {
      await pull();
    }
    if (this.isNode) {
      await this.catalog.noteListed();
      for (const mirror of this.catalog.mirrors) {
        await mirror.removeEvicted();
      }
    }
    const { mirrors } = this.catalog;
    const send = () => this.sender?.send(connection, mirrors, pull, isRequested);
    await send();
    if (
      await this.audit?.run(
        connection,
        mirrors.map(({ type }) => type),
        isNew || isRequested,
      )
    ) {
      await send();
    }
    this.prepared = connection;
    this.publish("live", error ?? this.sender?.fault);
    return this.sender?.fault;
  }

  async follow(signal: AbortSignal): Promise<void> {
    const waitMs = Math.min(POLL_MS, this.sender?.dueInMs() ?? POLL_MS);
    try {
      await this.pull(this.connection as Connection, waitMs, signal);
    } catch (error) {
      if (!signal.aborted) {
        throw error;
      }
    }
  }

  fail(cause: unknown): string {
    const { connection } = this;
    const isOffline = connection?.status !== "open" && !(cause instanceof UnsupportedError);
    const error = isOffline && connection ? "the connection was lost" : messageOf(cause);
    this.prepared = undefined;
    this.publish(isOffline ? "offline" : "failed", error);
    return error;
  }

  private publish(state: LinkStatus["state"], error: string | undefined): void {
    if (state !== this.status.state || error !== this.status.error) {
      this.status = { id: this.id, isNode: this.isNode, state, ...(error && { error }) };
      this.onStatus();
    }
  }

  private async readTypes(connection: Connection): Promise<void> {
    if (this.isNode) {
      const request = utf8(JSON.stringify({ Collections: this.catalog.names }));
      await this.catalog.update(textOf(await exchange(connection, SCHEMA, request, readToEnd)));
    } else if (this.catalog.mirrors.length === 0) {
      throw new Error("no node has sent the types yet");
    }
  }

  private async retrySkipped(connection: Connection): Promise<void> {
    for (const mirror of this.catalog.mirrors) {
      const docIDs = await this.receiver.skipped(mirror.type.name);
      while (docIDs.length > 0) {
        const request = headsRequest(mirror.type.id, docIDs.splice(0, DOCUMENTS_MAX));
        const response = await exchange(connection, PULL, request, readToEnd);
        await this.receiver.receive(connection, mirror, readChains(new Reader(response)));
      }
    }
  }

  /** Receives the changes after the stored position. Only the first request waits for changes. */
  private async pull(connection: Connection, waitMs = 0, signal?: AbortSignal): Promise<void> {
    const { store } = this.replica;
    const setting = `position/${this.id}/${this.catalog.group}`;
    let position = await store.setting<Uint8Array>(setting);
    const ids = this.catalog.mirrors.map(({ type }) => type.id);
    for (let isFirst = true, isMore = true; isMore; isFirst = false) {
      const request = changesRequest(ids, position ?? new Uint8Array(), isFirst ? waitMs : 0);
      const response = await exchange(
        connection,
        PULL,
        request,
        readToEnd,
        isFirst ? signal : undefined,
      );
      const page = readPage(response, ids.length);
      await this.store(connection, page, position === undefined);
      if (position === undefined || compareBytes(position, page.position) !== 0) {
        await store.putSetting(setting, page.position);
      }
      ({ position, isMore } = page);
    }
  }

  private async store(connection: Connection, page: Page, isFirstContact: boolean): Promise<void> {
    if (this.isNode && page.start !== Start.RESUMED) {
      await this.readTypes(connection);
    }
    if (this.isNode && (isFirstContact || page.start === Start.NEW_LOG)) {
      const ids = this.catalog.mirrors.map(({ type }) => type.id);
      await this.replica.owe(this.id, ({ collectionId }) => ids.includes(collectionId));
    }
    for (const [index, { isAccepted, isListed, error, chains }] of page.parts.entries()) {
      const mirror = this.catalog.mirrors[index] as Mirror;
      if (error !== "" || (this.isNode && !(isAccepted && isListed))) {
        throw new Error(error || `the node does not sync ${mirror.type.name} in both directions`);
      }
      await this.receiver.receive(connection, mirror, chains);
    }
  }
}
