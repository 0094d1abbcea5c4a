import type { Inbox } from "./inbox.js";
import type { Journal, Problem } from "./journal.js";
import { OtherUserError } from "./login.js";
import { hasEdits, type Outcome, receive, remoteOf, settle, type Write } from "./merge.js";
import { type NodeApi, NodeError } from "./node.js";
import type { Pull } from "./pull.js";
import { changedFields, type Values } from "./values.js";

const BATCH_WRITES_MAX = 100;

/** A batch ends after this size. With its last operation, it stays below the node's 16 MiB. */
const BATCH_BYTES = 512 * 1024;
const OPERATION_BYTES_MAX = 15 * 1024 * 1024;

interface Batch {
  client: string;
  number: number;
  operations: string;
  /** The writes in the order of their operations; null if the local document no longer exists. */
  writes: (Write | null)[];
}

export interface PushState {
  /** The principal that owns the local edits. */
  user: string;
  client: string;
  /** The number of the client's last batch. */
  number: number;
  /** It is stored before it is sent, and is sent unchanged until its results are merged. */
  batch?: Batch;
}

/** Sends the local edits to the node, one batch at a time, each batch exactly once. */
export class Push {
  private state: PushState | undefined;

  constructor(
    private readonly node: NodeApi,
    private readonly journal: Journal,
    private readonly inboxes: Map<string, Inbox>,
    private readonly pull: Pull,
  ) {}

  async open(): Promise<void> {
    const state = await this.journal.load<PushState>("push");
    const writes = state?.batch?.writes ?? [];
    for (const [index, stored] of writes.entries()) {
      const write =
        stored && (this.inbox(stored.collection).local.migratedWrites.get(stored.uuid) ?? stored);
      writes[index] = write;
      // A collection that the application has removed must not look like a set of deletes.
      if (write && (await this.inbox(write.collection).local.read([write.id])).size === 0) {
        writes[index] = null;
      }
    }
    if (state !== undefined) {
      await this.save(state);
    }
  }

  /** Sends one batch and merges its results. Returns false if there was nothing to do. */
  async next(): Promise<boolean> {
    let state = this.state ?? (await this.register());
    const isNew = state.batch === undefined;
    if (isNew) {
      const inbox = [...this.inboxes.values()].find(({ local }) => local.pending.size > 0);
      if (inbox === undefined) {
        return false;
      }
      state = await this.freeze(state, inbox);
    }
    if (state.batch !== undefined) {
      const { writes } = state.batch;
      const outcomes = await this.deliver(state.batch, isNew);
      await this.merge(writes.flatMap((it, i) => (it ? [[it, outcomes[i] as Outcome]] : [])));
      await this.save({ ...(this.state as PushState), batch: undefined });
    }
    return true;
  }

  /** Stores a batch with edits of one collection, if it has any that can be sent. */
  private async freeze(state: PushState, inbox: Inbox): Promise<PushState> {
    const { local } = inbox;
    const ids = [...local.pending.keys()].slice(0, BATCH_WRITES_MAX);
    const documents = await local.read(ids);
    const unsent: string[] = [];
    const invalid: [Write, Outcome][] = [];
    const writes: Write[] = [];
    const operations: string[] = [];
    let bytes = 0;
    for (const id of ids) {
      const entry = local.entryOf(documents.get(id));
      if (!hasEdits(entry) || local.hasEditedRewrites(documents.get(id))) {
        unsent.push(id);
      } else if (bytes < BATCH_BYTES) {
        const uuid = crypto.randomUUID();
        const write = { collection: local.name, id, uuid, base: entry.base, sent: entry.values };
        try {
          const operation = this.pull.layout(local.name).operation(id, entry);
          bytes += requireSize(operation);
          operations.push(operation);
          writes.push(write);
        } catch (error) {
          const { message } = error as Error;
          invalid.push([write, { kind: "rejected", code: "INVALID_VALUE", message }]);
        }
      }
    }
    // The batch is stored first, so that no pull changes the base of its documents.
    const number = state.number + 1;
    const batch = { client: state.client, number, operations: operations.join(), writes };
    const next = writes.length === 0 ? state : await this.save({ ...state, number, batch });
    await inbox.apply(unsent.map((id) => ({ id, apply: (it, to) => receive(it, to, false) })));
    await this.merge(invalid);
    return next;
  }

  /** @param isNew whether the batch has certainly never been sent */
  private async deliver(batch: Batch, isNew: boolean): Promise<Outcome[]> {
    try {
      return await this.send(batch);
    } catch (error) {
      if (!(error instanceof NodeError)) {
        throw error;
      }
      const { code, message } = error;
      if (code === "FEED_GONE" || code === "POSITION_MISMATCH") {
        const state = await this.register();
        if (isNew) {
          const renewed = { ...batch, client: state.client, number: 1 };
          await this.save({ ...state, number: 1, batch: renewed });
          return this.send(renewed);
        }
      } else if (error.status !== 400 && error.status !== 413) {
        throw error;
      }
      return batch.writes.map(() => ({ kind: isNew ? "rejected" : "uncertain", code, message }));
    }
  }

  private async send(batch: Batch): Promise<Outcome[]> {
    const { results } = await this.node.send(batch.client, batch.number, batch.operations);
    return results.map((result) =>
      "code" in result
        ? { kind: "rejected", code: result.code, message: wordsFor(result.error) }
        : { kind: "applied", ...result },
    );
  }

  /** Registers a new client. An ID is never reused, because the node would forget its batches. */
  private async register(): Promise<PushState> {
    const client = crypto.randomUUID();
    const { user } = await this.node.send(client, 0, "");
    if (this.state !== undefined && this.state.user !== user) {
      // A login by a certificate or a cookie can change while the token stays the same.
      throw new OtherUserError(this.state.user, user);
    }
    return this.save({ user, client, number: 0, batch: this.state?.batch });
  }

  /** Merges the results of writes to one collection. It can be repeated after an interruption. */
  private async merge(results: [Write, Outcome][]): Promise<void> {
    const name = results[0]?.[0].collection;
    if (name === undefined) {
      return;
    }
    const isMissing = ([, it]: [Write, Outcome]) =>
      "code" in it && it.code === "DOCUMENT_NOT_FOUND";
    if (results.some(isMissing) && this.pull.layout(name).isProtected) {
      this.pull.invalidate(name); // a relationship may have been revoked
    }
    await this.pull.catchUp();
    const inbox = this.inbox(name);
    const documents = await inbox.local.read(results.map(([{ id }]) => id));
    for (const [write, outcome] of results) {
      const entry = inbox.local.entryOf(documents.get(write.id));
      const problem = problemOf(write, outcome, remoteOf(entry)?.values ?? null);
      if (problem !== undefined && entry.settled !== write.uuid) {
        await this.journal.report(problem);
      }
    }
    const layout = this.pull.layout(name);
    await inbox.apply(
      results.map(([write, outcome]) => ({
        id: write.id,
        apply: (entry, remote) =>
          settle(entry, remote, write, outcome, layout.fieldsWith(entry.removed)),
      })),
    );
  }

  private async save(state: PushState): Promise<PushState> {
    await this.journal.save("push", state);
    this.state = state;
    for (const [name, { inFlight }] of this.inboxes) {
      inFlight.clear();
      for (const write of state.batch?.writes ?? []) {
        if (write?.collection === name) {
          inFlight.add(write.id);
        }
      }
    }
    return state;
  }

  private inbox(name: string): Inbox {
    const inbox = this.inboxes.get(name);
    if (inbox === undefined) {
      throw new Error(`${name} has unacknowledged writes, so it must be among the collections`);
    }
    return inbox;
  }
}

/** The node's text for a key of another user's document describes its access control. */
function wordsFor(error: string): string {
  return error.startsWith("failed to register document with acp")
    ? "another user has a document with this key; use keys that are unique among all users"
    : error;
}

function requireSize(operation: string): number {
  const bytes = new TextEncoder().encode(operation).length;
  if (bytes > OPERATION_BYTES_MAX) {
    throw new Error(`the change has ${bytes} bytes, and the limit is ${OPERATION_BYTES_MAX}`);
  }
  return bytes;
}

function problemOf(write: Write, outcome: Outcome, theirs: Values | null): Problem | undefined {
  const { collection, id: key, sent: mine } = write;
  const base = write.base?.values ?? null;
  const common = { id: write.uuid, collection, key, base, mine, theirs };
  if (outcome.kind === "applied") {
    const message = "the fields were changed on the node in the meantime";
    const fields = outcome.conflicts;
    return fields.length === 0 ? undefined : { ...common, kind: "conflict", fields, message };
  }
  const isGone = outcome.code === "DOCUMENT_NOT_FOUND" && mine !== null && theirs === null;
  return {
    ...common,
    ...outcome,
    ...(isGone && { kind: "conflict" }),
    fields: changedFields(base, mine),
  };
}
