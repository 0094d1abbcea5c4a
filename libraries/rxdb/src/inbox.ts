import { firstValueFrom } from "rxjs";
import type { Journal } from "./journal.js";
import type { Layout } from "./layout.js";
import type { Change, LocalCollection } from "./local.js";
import type { Version } from "./merge.js";
import { receive } from "./merge.js";
import { standInsOf } from "./strategies.js";
import type { Values } from "./values.js";

/** Stores the node's documents in one local collection, and reports those that do not fit. */
export class Inbox {
  /** The documents of the unacknowledged batch. */
  readonly inFlight = new Set<string>();
  private readonly skipped = new Set<string>();

  constructor(
    readonly local: LocalCollection,
    private readonly journal: Journal,
  ) {}

  async open(): Promise<void> {
    await this.local.scan(0);
    for (const problem of await firstValueFrom(this.journal.problems$())) {
      if (problem.kind === "skipped" && problem.collection === this.local.name) {
        this.skipped.add(problem.key);
      }
    }
  }

  /**
   * Stores documents, given by DocID.
   *
   * @param exists tells whether the node still has a document whose key another one claims
   */
  async store(layout: Layout, documents: Map<string, Values>, exists: (docID: string) => boolean) {
    const versions = new Map<string, Version>();
    const invalid = new Map<string, string>();
    for (const [docID, values] of documents) {
      try {
        const unset = layout.unset((name) => (values[name] ?? null) !== null);
        const standIns =
          unset.length > 0 ? await standInsOf(this.local.collection, values, unset) : {};
        const { id, version } = layout.decode(docID, values, standIns);
        const holder = versions.get(id)?.docID ?? this.local.docIDs.get(id) ?? docID;
        if (holder !== docID && exists(holder)) {
          throw new Error(`the document ${holder} has the same key`);
        }
        versions.set(id, version);
      } catch (error) {
        invalid.set(docID, (error as Error).message);
      }
    }
    await this.skip(invalid);
    // A peer that does not know the key can change it, which leaves the document under its old one.
    const moved = [...versions].filter(
      ([id, { docID }]) => (this.local.ids.get(docID) ?? id) !== id,
    );
    await this.drop([...invalid.keys(), ...moved.map(([, { docID }]) => docID)]);
    const rejected = await this.apply([...versions].map(([id, it]) => this.change(id, it)));
    await this.unskip([...documents.keys()].filter((it) => !invalid.has(it) && !rejected.has(it)));
  }

  /** Returns the number of documents that the node has, as far as is known here. */
  count(): number {
    return this.local.ids.size + this.skipped.size;
  }

  /** Removes documents that the node has deleted or hidden. */
  async remove(docIDs: string[]): Promise<void> {
    await this.drop(docIDs);
    await this.unskip(docIDs);
  }

  /** Removes all documents of the node but these. */
  retain(docIDs: Set<string>): Promise<void> {
    return this.remove([...this.local.ids.keys(), ...this.skipped].filter((it) => !docIDs.has(it)));
  }

  /** Applies changes, and returns the messages about documents that were skipped, by DocID. */
  async apply(changes: Change[]): Promise<Map<string, string>> {
    const invalid = await this.local.update(changes);
    await this.skip(invalid);
    return invalid;
  }

  private async drop(docIDs: string[]): Promise<void> {
    const ids = new Set(docIDs.flatMap((docID) => this.local.ids.get(docID) ?? []));
    await this.apply([...ids].map((id) => this.change(id, null)));
  }

  private change(id: string, remote: Version | null): Change {
    return { id, remote, apply: (entry, latest) => receive(entry, latest, this.inFlight.has(id)) };
  }

  private async skip(messages: Map<string, string>): Promise<void> {
    for (const [key, message] of messages) {
      this.skipped.add(key);
      await this.journal.report({
        id: `skipped/${key}`,
        kind: "skipped",
        collection: this.local.name,
        key,
        fields: [],
        base: null,
        mine: null,
        theirs: null,
        message,
      });
    }
  }

  private async unskip(docIDs: string[]): Promise<void> {
    for (const docID of docIDs.filter((it) => this.skipped.has(it))) {
      await this.journal.dismiss(`skipped/${docID}`);
      this.skipped.delete(docID);
    }
  }
}
