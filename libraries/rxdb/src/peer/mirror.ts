import {
  type BulkWriteRow,
  createRevision,
  getChangedDocumentsSince,
  now,
  type RxCollection,
  type RxStorageDefaultCheckpoint,
} from "rxdb";
import { checkpointBefore, type Instance, pagesOf, type Stored } from "../instance.js";
import { breathe } from "../pause.js";
import { changedFields, DOC_ID, isSameDocument, pick, type Values } from "../values.js";
import { messageOf } from "./errors.js";
import type { Loss } from "./loss.js";
import { markOf, PEER, type Writer, writerOf } from "./mark.js";
import { type PeerProblem, problemOf } from "./options.js";
import type { Replica } from "./replica.js";
import type { Change, StoredDocument } from "./store.js";
import type { Type } from "./type.js";
import { View } from "./view.js";

const PAGE = 500;
const ATTEMPTS_MAX = 100;

/** How far an RxDB collection shows the store. */
interface Progress {
  collectionId: string;
  fingerprint: string;
  seq: number;
  /** The time of the last write in RxDB that was checked for its writer. */
  lwt: number;
  /** Whether it may have documents from before the store was created. */
  hasEvicted: boolean;
  /** Whether it may have the values that a migration has set. */
  isMigrated?: boolean;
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
  /** The values of required fields that the active document lacks. */
  standIns?: Values;
  /** Why an active document of the key is not shown. */
  fault?: string;
}

/** Keeps an RxDB collection equal to the documents of the store, which has all acknowledged writes. */
export class Mirror {
  readonly view: View;
  private progress: Progress;
  private checkpoint: RxStorageDefaultCheckpoint = { id: "", lwt: 0 };

  /** Makes the commits of a document that was inserted without the peer. */
  private adopt!: (slot: Slot) => Promise<Change>;

  /** Throws if the two schemas do not fit. */
  constructor(
    private readonly replica: Replica,
    private readonly collection: RxCollection,
    readonly type: Type,
  ) {
    this.view = new View(collection, type);
    const { fingerprint } = this.view;
    this.progress = { collectionId: type.id, fingerprint, seq: 0, lwt: 0, hasEvicted: false };
  }

  private get setting(): string {
    return `shown/${this.collection.name}`;
  }

  private get instance(): Instance {
    return this.collection.storageInstance.originalStorageInstance;
  }

  /** Reads the progress. Throws if the collection shows another type. */
  async open(adopt: Mirror["adopt"]): Promise<void> {
    this.adopt = adopt;
    const stored = await this.replica.store.setting<Progress>(this.setting);
    const isEmpty = (await getChangedDocumentsSince(this.instance, 1)).documents.length === 0;
    const last = isEmpty ? undefined : stored;
    if (last !== undefined && last.collectionId !== this.type.id) {
      throw new Error(
        `${this.collection.name} has the documents of another type than ${this.type.name}; use a collection with another name`,
      );
    }
    const seq = last?.fingerprint === this.view.fingerprint ? last.seq : 0;
    const lwt = last?.lwt ?? 0;
    this.checkpoint = checkpointBefore(lwt);
    const isMigrated = last && (last.isMigrated || last.fingerprint !== this.view.fingerprint);
    await this.advance({ seq, lwt, isMigrated, hasEvicted: last?.hasEvicted ?? !isEmpty });
    if (isMigrated) {
      await this.catchUp(); // before a node confirms the writes of the earlier schema
      await this.advance({ isMigrated: false });
    }
  }

  private advance(progress: Partial<Progress>): Promise<void> {
    this.progress = { ...this.progress, ...progress };
    return this.replica.store.putSetting(this.setting, this.progress);
  }

  private writerOf(document: Stored | undefined): Writer {
    return writerOf(this.replica.store.self.epoch, document);
  }

  /** Shows the documents of a writer again that RxDB has after a checkpoint, and returns its end. */
  private async replace(writer: Writer, after: RxStorageDefaultCheckpoint) {
    let checkpoint = after;
    for await (const page of pagesOf(this.instance, after)) {
      const found = page.documents.filter((it) => this.writerOf(it) === writer);
      if (found.length > 0) {
        await this.replica.transact(() => this.show(found.map((it) => this.idOf(it))));
      }
      checkpoint = page.checkpoint;
    }
    return checkpoint;
  }

  /** Turns the documents without commits into problems. Call it after a node has listed all. */
  async removeEvicted(): Promise<void> {
    if (this.progress.hasEvicted) {
      await this.replace("evicted", { id: "", lwt: 0 });
      await this.advance({ hasEvicted: false });
    }
  }

  /** Commits the documents that were inserted without the peer, and reports other such writes. */
  async checkWriters(): Promise<void> {
    this.checkpoint = await this.replace("other", this.checkpoint);
    if (this.checkpoint.lwt > this.progress.lwt) {
      await this.advance({ lwt: this.checkpoint.lwt });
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
    await this.advance({ seq: last.seq });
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
    return Promise.all(
      ids.map(async (id, index) => {
        const candidates = found[index] ?? [];
        const slot: Slot = {
          id,
          shown: shown.get(id),
          candidates,
          holder: undefined,
          values: null,
        };
        try {
          const [holder, other] = view.holders(id, candidates);
          slot.holder = holder;
          slot.fault = other && `the document ${other.docID} has the same key, and is not shown`;
          slot.standIns =
            holder && (await view.standIns(holder, this.valuesOf(slot.shown) ?? undefined));
          slot.values = holder ? view.show(holder, slot.standIns) : null;
        } catch (error) {
          slot.fault = messageOf(error);
        }
        return slot;
      }),
    );
  }

  /** Returns whether RxDB has what it must show. */
  isCurrent({ shown, values }: Slot): boolean {
    const isMarked = this.writerOf(shown) === "peer" || shown?._deleted === true;
    return isMarked && isSameDocument(this.valuesOf(shown), values);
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
      const adopted = await this.adoptAll(await this.read(open));
      const slots = adopted.slots.map((it) =>
        invalid.has(it.id) ? { ...it, values: null, fault: invalid.get(it.id) } : it,
      );
      await this.report(slots.map(({ id, fault }) => [id, fault] as const));
      await this.replica.save(
        [],
        slots.flatMap((slot) => this.lossOf(slot, adopted.refusals.get(slot.id))),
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

  /** Returns the slots after their adoption, and why some documents have got no commits. */
  private async adoptAll(slots: Slot[]) {
    const refusals = new Map<string, string>();
    const changes: Change[] = [];
    for (const slot of slots) {
      if (slot.shown?._deleted === false && !(PEER in slot.shown._meta) && !slot.holder) {
        await this.adopt(slot).then(
          (change) => changes.push(change),
          (error) => refusals.set(slot.id, messageOf(error)),
        );
        await breathe();
      }
    }
    await this.replica.save(changes);
    return {
      refusals,
      slots: changes.length > 0 ? await this.read(slots.map(({ id }) => id)) : slots,
    };
  }

  /** Keeps the values in RxDB that no commit has. */
  private lossOf(slot: Slot, refusal: string | undefined): PeerProblem[] {
    const { id: key, shown, values: theirs } = slot;
    const writer = this.writerOf(shown);
    const mine = this.valuesOf(shown);
    // A document that was inserted without the peer lacks its defaults and its DocID.
    const isUnset = (name: string) =>
      mine !== null && !(name in mine) && !(PEER in (shown?._meta ?? {}));
    const fields =
      writer === "peer"
        ? this.renamedFields(slot)
        : changedFields(mine, theirs).filter((it) => !isUnset(it));
    if (fields.length === 0) {
      return [];
    }
    const kind = writer === "evicted" ? "evicted" : "rejected";
    const message = {
      peer: "a migration has made these values from local writes to fields that the schema lacks now",
      other: `the document was written without the peer, and has no commit: ${refusal ?? "write it again"}`,
      evicted: "the commits of these values are not in the browser's storage",
    }[writer];
    const { name: collection } = this.type;
    const id = `${kind}/${collection}/${key}/${shown?._rev}`;
    return [problemOf({ id, kind, collection, key, fields, mine, theirs, message })];
  }

  /** Returns the fields into which a migration may have moved a local write that no node has moved. */
  private renamedFields({ shown, holder, values }: Slot): string[] {
    const mine = this.valuesOf(shown);
    const isRemoved = (name: string) => !this.view.fieldNames.includes(name);
    if (mine === null || holder === undefined || ![...holder.ownBlocks.keys()].some(isRemoved)) {
      return [];
    }

    const isMoved = (name: string) =>
      (mine[name] ?? null) !== null &&
      (holder.unconfirmed > 0 || (values?.[name] ?? null) === null);
    return this.progress.isMigrated ? changedFields(mine, values).filter(isMoved) : [];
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
    const meta = {
      ..._meta,
      [PEER]: markOf(this.replica.store.self.epoch, _meta),
    };
    return { ...values, _attachments, _rev, _deleted, _meta: meta };
  }

  /** Describes a merge in which local writes have lost. */
  conflictOf(
    before: StoredDocument,
    after: StoredDocument,
    { fields, message }: Loss,
  ): PeerProblem {
    const show = (document: StoredDocument) => {
      try {
        return document.isDeleted ? null : this.view.show(document, null);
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
      message,
    });
  }
}
