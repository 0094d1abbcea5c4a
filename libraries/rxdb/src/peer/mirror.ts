import {
  type BulkWriteRow,
  createRevision,
  getChangedDocumentsSince,
  now,
  type RxCollection,
} from "rxdb";
import { DOC_ID } from "../local.js";
import type { Instance, Stored } from "../storage.js";
import { changedFields, isSameDocument, pick, type Values } from "../values.js";
import { messageOf } from "./errors.js";
import { type PeerProblem, problemOf } from "./options.js";
import type { Replica } from "./replica.js";
import type { StoredDocument } from "./store.js";
import type { Type } from "./type.js";
import { View } from "./view.js";

/** Names the peer's own writes, and the property of `_meta` that has the epoch of the store. */
export const PEER = "defradbPeer";

const PAGE = 500;
const ATTEMPTS_MAX = 100;

/** How far an RxDB collection shows the store. */
interface Progress {
  fingerprint: string;
  seq: number;
  /** Whether it may have documents from before the store was created. */
  hasStrays: boolean;
}

/** A primary key in RxDB and in the store. */
export interface Slot {
  id: string;
  shown: Stored | undefined;
  /** The documents that have had the key. */
  candidates: StoredDocument[];
  /** The active document. */
  holder: StoredDocument | undefined;
  /** The properties that RxDB must show; null for no document. */
  values: Values | null;
  /** Why an active document of the key is not shown. */
  fault?: string;
}

/** Keeps an RxDB collection equal to the documents of the store, which has all acknowledged writes. */
export class Mirror {
  readonly view: View;
  private progress: Progress;

  /** Throws if the two schemas do not fit. */
  constructor(
    private readonly replica: Replica,
    private readonly collection: RxCollection,
    readonly type: Type,
  ) {
    this.view = new View(collection, type);
    this.progress = { fingerprint: this.view.fingerprint, seq: 0, hasStrays: false };
  }

  private get setting(): string {
    return `shown/${this.collection.name}`;
  }

  private get instance(): Instance {
    return this.collection.storageInstance.originalStorageInstance;
  }

  /**
   * Reads the progress.
   *
   * @param adopt commits the documents that RxDB had before any peer was started
   */
  async open(adopt: (documents: Stored[]) => Promise<void>): Promise<void> {
    const stored = await this.replica.store.setting<Progress>(this.setting);
    const isEmpty = (await getChangedDocumentsSince(this.instance, 1)).documents.length === 0;
    const { fingerprint } = this.view;
    const seq = stored?.fingerprint === fingerprint && !isEmpty ? stored.seq : 0;
    this.progress = { fingerprint, seq, hasStrays: stored?.hasStrays ?? !isEmpty };
    for await (const page of stored === undefined ? this.strays() : []) {
      await adopt(page.filter((it) => it._meta[PEER] === undefined));
    }
    await this.replica.store.putSetting(this.setting, this.progress);
  }

  private async *strays(): AsyncGenerator<Stored[]> {
    let page = await getChangedDocumentsSince(this.instance, PAGE);
    while (page.documents.length > 0) {
      yield page.documents.filter((it) => this.isStray(it));
      page = await getChangedDocumentsSince(this.instance, PAGE, page.checkpoint);
    }
  }

  private isStray(document: Stored | undefined): boolean {
    const isForeign = document?._meta[PEER] !== this.replica.store.self.epoch;
    return this.progress.hasStrays && document?._deleted === false && isForeign;
  }

  /** Turns the documents without commits into problems. Call it after a node has listed all. */
  async removeStrays(): Promise<void> {
    if (this.progress.hasStrays) {
      for await (const page of this.strays()) {
        await this.replica.transact(() => this.show(page.map((it) => this.idOf(it))));
      }
      this.progress = { ...this.progress, hasStrays: false };
      await this.replica.store.putSetting(this.setting, this.progress);
    }
  }

  /** Shows all commits that were stored before the call, by any tab. */
  async catchUp(): Promise<void> {
    while (await this.replica.transact(() => this.showPage())) {
      // Local writes run between the pages.
    }
  }

  private async showPage(): Promise<boolean> {
    const { store } = this.replica;
    const stored = await store.setting<Progress>(this.setting);
    if (stored?.fingerprint === this.progress.fingerprint && stored.seq > this.progress.seq) {
      this.progress = stored;
    }
    const page = await store.changedAfter(this.progress.seq, PAGE);
    const last = page.at(-1);
    if (last === undefined) {
      return false;
    }
    const documents = page.filter((it) => it.collectionId === this.type.id);
    await this.show([...new Set(documents.flatMap((it) => this.view.idsOf(it)))]);
    const lacksKey = (it: StoredDocument) => !it.isDeleted && this.view.idsOf(it).length === 0;
    const faults = documents.map(
      (it) => [it.docID, lacksKey(it) ? "the key is empty" : undefined] as const,
    );
    await this.report(this.view.isByDocID ? [] : faults);
    this.progress = { ...this.progress, seq: last.seq };
    await store.putSetting(this.setting, this.progress);
    return true;
  }

  idOf(document: Values): string {
    return document[this.view.primaryKey] as string;
  }

  /** Returns the primary key of a document, or its DocID if it has none. */
  keyOf(document: StoredDocument): string {
    return this.view.idsOf(document).at(-1) ?? document.docID;
  }

  /** Reads RxDB before the store, so that a write from the result cannot undo a later commit. */
  async read(ids: string[]): Promise<Slot[]> {
    const { view, type } = this;
    const stored = await this.instance.findDocumentsById(ids, true);
    const shown = new Map(stored.map((document) => [this.idOf(document), document]));
    const found = view.isByDocID
      ? (await this.replica.documents(type, ids)).map((document) => [document])
      : await this.replica.byKeys(
          type,
          ids.map((id) => view.storedKey(id)),
        );
    return ids.map((id, index) => {
      const candidates = found[index] ?? [];
      const slot: Slot = { id, shown: shown.get(id), candidates, holder: undefined, values: null };
      try {
        const [holder, other] = view.holders(id, candidates);
        slot.holder = holder;
        slot.fault = other && `the document ${other.docID} has the same key, and is not shown`;
        slot.values = holder ? view.show(holder) : null;
      } catch (error) {
        slot.fault = messageOf(error);
      }
      return slot;
    });
  }

  /** Returns whether RxDB has what it must show. */
  isCurrent({ shown, values }: Slot): boolean {
    return !this.isStray(shown) && isSameDocument(this.valuesOf(shown), values);
  }

  private valuesOf(shown: Stored | undefined): Values | null {
    return shown?._deleted === false ? pick(shown, [DOC_ID, ...this.view.fieldNames]) : null;
  }

  /** Writes the documents of some primary keys to RxDB. It needs {@link Replica.transact}. */
  async show(ids: string[]): Promise<void> {
    const invalid = new Map<string, string>();
    let open = ids;
    for (let attempt = 0; open.length > 0; attempt++) {
      if (attempt === ATTEMPTS_MAX) {
        throw new Error(`${this.type.name}: a document is written too often to be shown`);
      }
      const slots = (await this.read(open)).map((it) =>
        invalid.has(it.id) ? { ...it, values: null, fault: invalid.get(it.id) } : it,
      );
      await this.report(slots.map(({ id, fault }) => [id, fault] as const));
      await this.replica.save(
        [],
        slots.flatMap((slot) => this.lossOf(slot)),
      );
      const rows = slots.filter((it) => !this.isCurrent(it)).map((it) => this.rowOf(it));
      const write = () => this.instance.bulkWrite(rows, PEER);
      const errors = rows.length > 0 ? (await this.collection.database.lockedRun(write)).error : [];
      for (const error of errors) {
        if (error.status === 422 && !invalid.has(error.documentId)) {
          const causes = JSON.stringify(error.validationErrors);
          invalid.set(error.documentId, `the document does not match the RxDB schema: ${causes}`);
        } else if (error.status !== 409) {
          throw new Error(
            `${this.type.name}: RxDB has rejected a write with status ${error.status}`,
          );
        }
      }
      open = errors.map(({ documentId }) => documentId);
    }
  }

  /** Stores or removes the problem of each key. */
  private async report(faults: (readonly [string, string | undefined])[]): Promise<void> {
    const open = await this.replica.store.problemIds();
    const { name: collection } = this.type;
    const idOf = (key: string) => `skipped/${collection}/${key}`;
    const problems = faults.flatMap(([key, message]) =>
      message ? [problemOf({ id: idOf(key), kind: "skipped", collection, key, message })] : [],
    );
    const solved = faults.filter(([, message]) => !message).map(([key]) => idOf(key));
    await this.replica.save(
      [],
      problems,
      solved.filter((id) => open.has(id)),
    );
  }

  /** Keeps the values of a document whose commits are gone, unless a peer has brought them back. */
  private lossOf({ id: key, shown, values: theirs }: Slot): PeerProblem[] {
    const mine = this.valuesOf(shown);
    const isUnset = (name: string) =>
      shown?._meta[PEER] === undefined && mine?.[name] === undefined;
    const fields = this.isStray(shown)
      ? changedFields(mine, theirs).filter((it) => !isUnset(it))
      : [];
    if (fields.length === 0) {
      return [];
    }
    const { name: collection } = this.type;
    const message = "the commits of these values are not in the browser's storage";
    const id = `evicted/${collection}/${key}`;
    return [problemOf({ id, kind: "evicted", collection, key, fields, mine, theirs, message })];
  }

  private rowOf({ id, shown: previous, values }: Slot): BulkWriteRow<Values> {
    const base = {
      _attachments: previous?._attachments ?? {},
      _rev: createRevision(this.collection.database.token, previous),
      _meta: { ...previous?._meta, lwt: now() },
      _deleted: values === null,
    };
    const properties = values ?? { ...this.valuesOf(previous), [this.view.primaryKey]: id };
    return { previous, document: this.documentOf(base, properties) };
  }

  /** Returns a document with the internal properties of `base`, and the mark of this store. */
  documentOf({ _attachments, _rev, _meta, _deleted }: Stored, values: Values): Stored {
    const meta = { ..._meta, [PEER]: this.replica.store.self.epoch };
    return { ...values, _attachments, _rev, _deleted, _meta: meta };
  }

  /** Describes a merge in which local writes have lost. Without fields, a delete has won. */
  conflictOf(before: StoredDocument, after: StoredDocument, fields: string[]): PeerProblem {
    const show = (document: StoredDocument) => {
      try {
        return document.isDeleted ? null : this.view.show(document);
      } catch {
        return null; // the document is reported as skipped
      }
    };
    return problemOf({
      id: `conflict/${after.docID}/${fields.join()}`,
      kind: "conflict",
      collection: this.type.name,
      key: this.keyOf(before),
      fields,
      mine: show(before),
      theirs: show(after),
      message: after.isDeleted
        ? "another peer has deleted the document at the same time"
        : "another peer has written the same fields at the same time, and its values have won",
    });
  }
}
