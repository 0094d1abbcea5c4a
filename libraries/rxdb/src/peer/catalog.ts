import type { RxCollection } from "rxdb";
import { pagesOf } from "../instance.js";
import { isEqual } from "../values.js";

import type { Signer } from "./identity.js";
import { PEER } from "./mark.js";
import { Mirror } from "./mirror.js";
import { Recorder } from "./recorder.js";
import { Relations } from "./relations.js";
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
  relations: Relations | undefined;

  /** The responses of a node from which the types were taken. */
  private bound: string[] | undefined;
  private queue: Promise<unknown> = Promise.resolve();
  private recorders: Recorder[] = [];
  private isClosed = false;

  /** Whether writes are committed. Before the first sync, an insert could miss an existing key. */
  private isWritable = false;

  constructor(
    private readonly replica: Replica,
    private readonly members: Member[],
    private readonly signer: Signer,
  ) {}

  get names(): string[] {
    return this.members.map(({ typeName }) => typeName);
  }

  /** Is equal in the tabs that sync the same types. Another version of the application may not. */
  get group(): string {
    return this.names.sort().join();
  }

  /** Binds the collections to the stored types, unless these are missing or older than the schemas. */
  load(): Promise<void> {
    return this.inTurn(async () => {
      const { store } = this.replica;
      const texts = await Promise.all(
        this.names.map((name) => store.setting<string>(`type/${name}`)),
      );
      const mirrors = isEqual(texts, this.bound) ? undefined : this.tryMirrors(texts);
      if (mirrors !== undefined) {
        await this.bind(texts as string[], mirrors);
      }
      await this.openGates();
    });
  }

  /** Notes that a node has listed all its documents. */
  noteListed(): Promise<void> {
    return this.inTurn(async () => {
      if (!this.isWritable) {
        await Promise.all(
          this.names.map((name) => this.replica.store.putSetting(`listed/${name}`, true)),
        );
        await this.openGates();
        this.replica.saved$.next(false);
      }
    });
  }

  /** Commits the documents that were inserted without the peer, and lets writes begin. */
  private async openGates(): Promise<void> {
    const { store } = this.replica;
    const listed = await Promise.all(this.names.map((name) => store.setting(`listed/${name}`)));
    if (this.recorders.length > 0 && listed.every(Boolean)) {
      for (const mirror of this.mirrors) {
        await mirror.checkWriters();
      }
      this.isWritable = true;
      for (const [index, { gate }] of this.isClosed ? [] : this.members.entries()) {
        gate.next(this.recorders[index]);
      }
    }
  }

  /** Returns the number of documents in RxDB that wait for their first commit. */
  async countUncommitted(): Promise<number> {
    let count = 0;
    for (const { collection } of this.isWritable ? [] : this.members) {
      for await (const page of pagesOf(collection.storageInstance)) {
        count += page.documents.filter((it) => !it._deleted && !(PEER in it._meta)).length;
      }
    }
    return count;
  }

  private tryMirrors(texts: (string | undefined)[]): Mirror[] | undefined {
    try {
      return this.mirrorsOf(
        this.names.flatMap((name, index) => parseTypes(texts[index] ?? "", [name])),
      );
    } catch {
      return undefined; // the next response of a node reports the cause
    }
  }

  /** Takes the types that a node has sent. Throws if they cannot be used. */
  update(text: string): Promise<void> {
    return this.inTurn(async () => {
      const texts = this.names.map(() => text);
      if (isEqual(texts, this.bound)) {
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
      await Promise.all(this.names.map((name) => store.putSetting(`type/${name}`, text)));
      await this.bind(texts, mirrors);
      await this.openGates();
      this.replica.saved$.next(true);
    });
  }

  /** Makes writes fail at once with a cause for which the first sync fails. */
  fail(cause: string | undefined): void {
    for (const { gate } of !this.isWritable && !this.isClosed ? this.members : []) {
      gate.next(cause === undefined ? undefined : new Error(cause));
    }
  }

  /** Makes all further writes fail, or without a cause wait for the next peer. */
  close(cause: string | undefined): void {
    this.isClosed = true;
    for (const { gate } of this.members) {
      gate.next(cause === undefined ? undefined : new Error(cause));
    }
  }

  private mirrorsOf(types: Type[]): Mirror[] {
    return this.members.map(
      (it, index) => new Mirror(this.replica, it.collection, types[index] as Type),
    );
  }

  private async bind(texts: string[], mirrors: Mirror[]): Promise<void> {
    const { replica, signer } = this;
    const relations = new Relations(
      replica,
      mirrors.map(({ type }) => type),
      signer,
    );
    const recorders = mirrors.map((mirror) => new Recorder(replica, mirror, signer, relations));
    for (const recorder of recorders) {
      await recorder.open();
    }
    this.mirrors = mirrors;
    this.recorders = recorders;
    this.relations = relations;
    this.bound = texts;
  }

  private inTurn(work: () => Promise<void>): Promise<void> {
    const result = this.queue.then(work);
    this.queue = result.catch(() => {});
    return result;
  }
}
