import { TIMES } from "./checks.js";
import type { Inbox } from "./inbox.js";
import type { Journal, Problem } from "./journal.js";
import { Layout } from "./layout.js";
import { type NodeApi, NodeError, type Page, userWithoutRole } from "./node.js";
import type { Values } from "./values.js";

const PAGE_ENTRIES = 200;
const RESETS_MAX = 3;

/** The age from which a snapshot is loaded again, because counts miss changes that cancel out. */
const SNAPSHOT_AGE_MAX_MS = 24 * 3600_000;

const RESTORED: Problem = {
  id: "restored",
  kind: "restored",
  collection: "",
  key: "",
  fields: [],
  base: null,
  mine: null,
  theirs: null,
  message: "the node was restored or replaced, and may have lost changes that it had acknowledged",
};

/** A completed snapshot of a collection. */
interface Snapshot {
  /** The last entry of the feed that it contains; null if the roles deny the collection. */
  seq: number | null;
  time: number;
  fingerprint: string;
}

export interface PullState {
  position?: { feedId: string; seq: number; time?: string };
  snapshots: Record<string, Snapshot>;
}

/** Loads snapshots of the collections, and follows the change feed from there. */
export class Pull {
  private state: PullState = { snapshots: {} };
  private isBehind = true;
  private recheckedAt = 0;

  constructor(
    private readonly node: NodeApi,
    private readonly journal: Journal,
    private readonly inboxes: Map<string, Inbox>,
    private readonly recheckMs: number,
  ) {}

  async open(): Promise<void> {
    this.state = (await this.journal.load<PullState>("pull")) ?? this.state;
    for (const name of Object.keys(this.state.snapshots)) {
      if (!this.inboxes.get(name)?.local.ids.size) {
        this.invalidate(name); // the application may have removed the collection
      }
    }
  }

  /** Reads the node's types. */
  async describe(): Promise<void> {
    this.isBehind = true;
    const descriptions = await this.node.collections().catch(async (error) => {
      if (userWithoutRole(error) !== undefined) {
        this.state.snapshots = {};
        await this.save();
        await Promise.all([...this.inboxes.values()].map((inbox) => inbox.retain(new Set())));
      }
      throw error;
    });
    for (const [name, { local }] of this.inboxes) {
      const description = descriptions.find(({ version }) => version.Name === name);
      if (description === undefined) {
        throw new Error(`the node has no collection "${name}"`);
      }
      local.layout = new Layout(local, description);
    }
    const timesOf = (name: string) =>
      this.layout(name)
        .fieldsWith()
        .flatMap((it) => (it.isTime ? it.name : []));
    await this.journal.save(
      TIMES,
      Object.fromEntries([...this.inboxes.keys()].map((name) => [name, timesOf(name)])),
    );
  }

  layout(name: string): Layout {
    return this.inboxes.get(name)?.local.layout as Layout;
  }

  /** Returns the collections that the caller's roles may not read. */
  denied(): string[] {
    return [...this.inboxes.keys()].filter((name) => this.state.snapshots[name]?.seq === null);
  }

  /** Makes the next {@link catchUp} load a snapshot of a collection. */
  invalidate(name: string): void {
    delete this.state.snapshots[name];
  }

  isCurrent(): boolean {
    return (
      !this.isBehind && this.outdated().length === 0 && ageOf(this.recheckedAt) < this.recheckMs
    );
  }

  /**
   * Applies all changes that the node had made when the call began.
   *
   * @param recheckMs the time after a {@link recheck} from which the next one is due
   */
  async catchUp(recheckMs = this.recheckMs): Promise<void> {
    for (let resets = 0; ; resets++) {
      try {
        this.state.position ??= positionOf(await this.node.changes({ since: "now" }));
        const loaded = this.outdated();
        await this.loadSnapshots(loaded);
        let page = await this.read({});
        for (const end = page?.newestSeq ?? 0; page && page.lastSeq < end && this.isBehind;) {
          page = await this.read({});
        }
        if (ageOf(this.recheckedAt) >= recheckMs) {
          await this.recheck([...this.inboxes.keys()].filter((name) => !loaded.includes(name)));
        }
        await this.loadSnapshots(this.outdated());
        return;
      } catch (error) {
        if (resets === RESETS_MAX) {
          throw error;
        }
        await this.reset(error);
      }
    }
  }

  /** Waits for changes, and applies them. Returns false at once if no collection is readable. */
  async follow(timeoutMs: number, interrupt: AbortSignal): Promise<boolean> {
    try {
      return (await this.read({ feed: "longpoll", timeout: `${timeoutMs}` }, interrupt)) !== null;
    } catch (error) {
      if (!(interrupt.aborted && error instanceof NodeError && error.status === 0)) {
        await this.reset(error);
      }
      return true;
    }
  }

  /** Starts again from snapshots if the position or the roles are no longer valid; else throws. */
  private async reset(error: unknown): Promise<void> {
    if (!(error instanceof NodeError && ["FEED_GONE", "MISSING_ROLE"].includes(error.code))) {
      throw error;
    }
    if (error.code === "FEED_GONE" && !hasExpired(this.state.position, error)) {
      await this.journal.report(RESTORED);
    }
    this.state = { snapshots: {} };
    await this.describe();
  }

  /**
   * Invalidates the collections that may have changed in ways that the feed does not report:
   * revocations, new roles, evictions and truncations. Most of them change the number of documents.
   */
  private async recheck(names: string[]): Promise<void> {
    for (const name of names) {
      const { isProtected, hasProtectedFields } = this.layout(name);
      const count = hasProtectedFields ? undefined : await this.node.count(name);
      const own = (this.inboxes.get(name) as Inbox).count();
      const isValid = count !== undefined && (isProtected ? count === own : count >= own);
      if (!isValid || this.denied().includes(name)) {
        this.invalidate(name);
      }
    }
    this.recheckedAt = Date.now();
  }

  private outdated(): string[] {
    return [...this.inboxes.keys()].flatMap((name) => {
      const { fingerprint } = this.layout(name);
      const snapshot = this.state.snapshots[name];
      const isValid =
        snapshot?.fingerprint === fingerprint && ageOf(snapshot.time) < SNAPSHOT_AGE_MAX_MS;
      return isValid ? [] : [name];
    });
  }

  private async loadSnapshots(names: string[]): Promise<void> {
    for (const name of names) {
      const inbox = this.inboxes.get(name) as Inbox;
      this.invalidate(name);
      await this.save();
      const seen = new Set<string>();
      const seq = await this.loadSnapshot(inbox, seen).catch((error) => {
        if (error instanceof NodeError && error.code === "MISSING_ROLE") {
          return null;
        }
        throw error;
      });
      await inbox.retain(seen);
      const { fingerprint } = this.layout(name);
      this.state.snapshots[name] = { seq, time: Date.now(), fingerprint };
      await this.save();
    }
  }

  private async loadSnapshot(inbox: Inbox, seen: Set<string>): Promise<number> {
    const { name } = inbox.local;
    let seq = 0;
    for await (const lines of this.node.snapshot(name)) {
      const documents = new Map<string, Values>();
      for (const line of lines) {
        if ("docID" in line) {
          documents.set(line.docID, line.document);
          seen.add(line.docID);
        } else if ("feedId" in line) {
          if (line.feedId !== this.state.position?.feedId || line.seq < this.state.position.seq) {
            throw new NodeError("the node has another feed", 410, "FEED_GONE");
          }
          seq = line.seq;
        }
      }
      await inbox.store(this.layout(name), documents, (docID) => seen.has(docID));
      if (lines.some((line) => "end" in line)) {
        return seq;
      }
    }
    throw new NodeError(`the snapshot of ${name} was interrupted`, 0);
  }

  /** Reads and applies one page; returns null if there is no readable collection. */
  private async read(parameters: Record<string, string>, interrupt?: AbortSignal) {
    const { position } = this.state;
    const names = [...this.inboxes.keys()].filter((name) => !this.denied().includes(name));
    if (position === undefined || names.length === 0) {
      this.isBehind = position === undefined;
      return null;
    }
    const query = {
      ...parameters,
      feedId: position.feedId,
      since: `${position.seq}`,
      ...(position.time && { sinceTime: position.time }),
      collections: names.join(),
      kinds: "document,schema,access",
      include: "after",
      fold: "document",
      detail: "brief",
      limit: `${PAGE_ENTRIES}`,
    };
    const page = await this.node.changes(query, interrupt);
    for (const name of names) {
      await this.apply(name, page);
    }
    this.state.position = positionOf(page);
    // The newest entries may have been removed, so a page without progress is the last one, too.
    this.isBehind = page.lastSeq < page.newestSeq && page.lastSeq > position.seq;
    await this.save();
    return page;
  }

  private async apply(name: string, page: Page): Promise<void> {
    const loaded = this.state.snapshots[name]?.seq ?? null;
    if (loaded === null) {
      return; // the next snapshot contains these changes
    }
    const entries = page.results.filter((it) => it.collection === name && it.seq > loaded);
    if (entries.some(({ kind }) => kind !== "document") || page.newestSeq < loaded) {
      this.invalidate(name);
      return entries.some(({ kind }) => kind === "schema") ? this.describe() : undefined;
    }
    const documents = new Map<string, Values>();
    const deleted: string[] = [];
    for (const entry of entries) {
      if (entry.op === "delete" || entry.deleted) {
        documents.delete(entry.docID);
        deleted.push(entry.docID);
      } else if (entry.after) {
        documents.set(entry.docID, entry.after);
      }
    }
    const inbox = this.inboxes.get(name) as Inbox;
    await inbox.remove(deleted);
    await inbox.store(this.layout(name), documents, () => true);
  }

  private save(): Promise<void> {
    return this.journal.save("pull", this.state);
  }
}

function positionOf(page: Page) {
  return { feedId: page.feedId, seq: page.lastSeq, time: page.lastTime };
}

/** Returns whether a position is gone only because the node has removed old entries. */
function hasExpired(position: PullState["position"], { feed }: NodeError): boolean {
  return (
    position === undefined ||
    (feed?.feedId === position.feedId && position.seq < feed.oldestSeq - 1)
  );
}

/** Returns the milliseconds since a time, also if the clock has been set back. */
function ageOf(time: number): number {
  return Math.abs(Date.now() - time);
}
