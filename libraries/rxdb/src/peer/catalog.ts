import type { RxCollection } from "rxdb";
import { messageOf } from "./errors.js";
import type { Signer } from "./identity.js";
import { Mirror } from "./mirror.js";
import { Recorder } from "./recorder.js";
import { noteKey, type Replica } from "./replica.js";
import type { Gate } from "./storage.js";
import { parseTypes, type Type } from "./type.js";

/** An RxDB collection that the peer syncs. */
export interface Member {
  typeName: string;
  collection: RxCollection;
  gate: Gate;
}

/** Keeps the node's types, and binds the collections of this tab to them. */
export class Catalog {
  /** The collections that are bound: none or all. */
  mirrors: Mirror[] = [];

  private bound: string | undefined;
  private queue: Promise<unknown> = Promise.resolve();
  private isClosed = false;

  constructor(
    private readonly replica: Replica,
    private readonly members: Member[],
    private readonly signer: Signer,
  ) {}

  get names(): string[] {
    return this.members.map(({ typeName }) => typeName);
  }

  /** Binds the collections to the stored types, unless these are missing or older than the schemas. */
  load(): Promise<void> {
    return this.inTurn(async () => {
      const text = await this.replica.store.setting<string>("types");
      const mirrors = text === undefined || text === this.bound ? undefined : this.tryMirrors(text);
      return mirrors && this.bind(text as string, mirrors);
    });
  }

  private tryMirrors(text: string): Mirror[] | undefined {
    try {
      return this.mirrorsOf(parseTypes(text, this.names));
    } catch {
      return undefined; // the next response of a node reports the cause
    }
  }

  /** Takes the types that a node has sent. Throws if they cannot be used. */
  update(text: string): Promise<void> {
    return this.inTurn(async () => {
      if (text === this.bound) {
        return;
      }
      const types = parseTypes(text, this.names);
      const mirrors = this.mirrorsOf(types);
      const { store } = this.replica;
      const known = (await store.setting<Record<string, [string, string]>>("collections")) ?? {};
      for (const type of types) {
        const [id, key] = known[type.name] ?? [type.id, type.key.join()];
        if (id !== type.id) {
          throw new Error(
            `${type.name}: the node has another collection of this name than the one whose ` +
              "commits are stored here; use a database with another name",
          );
        }
        if (key !== type.key.join()) {
          await this.replica.rewrite((it) => it.collectionId === id && noteKey(type, it));
        }
        known[type.name] = [id, type.key.join()];
      }
      await store.putSetting("collections", known);
      await store.putSetting("types", text);
      await this.bind(text, mirrors);
      this.replica.saved$.next(true);
    });
  }

  /** Makes writes fail at once with a cause for which the types cannot be received. */
  fail(cause: string | undefined): void {
    for (const { gate } of this.bound === undefined && !this.isClosed ? this.members : []) {
      gate.next(cause === undefined ? undefined : new Error(cause));
    }
  }

  /** Makes all further writes fail. */
  close(cause: unknown): void {
    this.isClosed = true;
    for (const { gate } of this.members) {
      gate.next(new Error(messageOf(cause)));
    }
  }

  private mirrorsOf(types: Type[]): Mirror[] {
    return this.members.map(
      (it, index) => new Mirror(this.replica, it.collection, types[index] as Type),
    );
  }

  private async bind(text: string, mirrors: Mirror[]): Promise<void> {
    const recorders = mirrors.map((mirror) => new Recorder(this.replica, mirror, this.signer));
    for (const recorder of recorders) {
      await recorder.mirror.open((documents) => recorder.adopt(documents));
    }
    this.mirrors = mirrors;
    this.bound = text;
    for (const [index, { gate }] of this.isClosed ? [] : this.members.entries()) {
      gate.next(recorders[index]);
    }
  }

  private inTurn(work: () => Promise<void>): Promise<void> {
    const result = this.queue.then(work);
    this.queue = result.catch(() => {});
    return result;
  }
}
