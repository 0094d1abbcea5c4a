import type { BulkWriteRow, RxStorageWriteError } from "rxdb";
import { type Instance, rejection, type Stored } from "../instance.js";
import { breathe } from "../pause.js";
import type { Values } from "../values.js";
import { DOC_ID } from "../values.js";
import { messageOf } from "./errors.js";
import type { Signer } from "./identity.js";
import type { Mirror, Slot } from "./mirror.js";
import type { Relations } from "./relations.js";
import type { Replica } from "./replica.js";
import type { Change } from "./store.js";
import { Writes } from "./writes.js";

type Row = BulkWriteRow<Values>;
type WriteError = RxStorageWriteError<Values>;

/** Stores the application's writes to one collection: first as commits, and then in RxDB. */
export class Recorder {
  private readonly writes: Writes;

  constructor(
    private readonly replica: Replica,
    readonly mirror: Mirror,
    signer: Signer,
    private readonly relations: Relations,
  ) {
    this.writes = new Writes(replica, mirror.type, signer);
  }

  /**
   * Returns the errors of the rows that were not committed.
   *
   * @param store writes rows to RxDB
   */
  write(instance: Instance, rows: Row[], store: (rows: Row[]) => Promise<unknown>) {
    const { mirror } = this;
    return this.replica.transact(async () => {
      const slots = await this.currentSlots(rows.map((row) => mirror.idOf(row.document)));
      const errors: WriteError[] = [];
      const changes: Change[] = [];
      const accepted = new Map<string, [Row, Stored]>();
      for (const [index, row] of rows.entries()) {
        const slot = slots[index] as Slot;
        const { id: documentId, shown: documentInDb } = slot;
        if (documentInDb !== undefined && documentInDb._rev !== row.previous?._rev) {
          errors.push({
            status: 409,
            isError: true,
            documentId,
            writeRow: row,
            documentInDb,
            context: "defradb",
          });
          continue;
        }
        try {
          if (accepted.has(documentId)) {
            throw new Error("one write has the same primary key twice");
          }
          const change = await this.commit(slot, row.document);
          const document = change?.document ?? slot.holder;
          const isShown = document !== undefined && !row.document._deleted;
          const values = isShown ? mirror.view.show(document, slot.standIns) : row.document;
          accepted.set(documentId, [row, mirror.documentOf(row.document, values)]);
          changes.push(...(change ? [change] : []));
        } catch (error) {
          errors.push(rejection(instance, row, messageOf(error)));
        }
        await breathe();
      }
      await this.replica.save(await this.relations.moved(changes));
      // RxDB returns these documents, which have the defaults and the DocID. The writes have
      // succeeded by now. If RxDB fails to store them, the mirror does so later.
      const committed = [...accepted.values()].map(([row, document]) =>
        Object.assign(row, { document }),
      );
      await (committed.length > 0 ? store(committed).catch(() => {}) : undefined);
      return errors;
    });
  }

  /** Shows the commits that have just arrived, so that a write from older values is a conflict. */
  private async currentSlots(ids: string[]): Promise<Slot[]> {
    const slots = await this.mirror.read(ids);
    const stale = slots.filter((slot) => !this.mirror.isCurrent(slot)).map(({ id }) => id);
    if (stale.length === 0) {
      return slots;
    }
    await this.mirror.show([...new Set(stale)]);
    return this.mirror.read(ids);
  }

  private async commit(slot: Slot, written: Stored): Promise<Change | undefined> {
    const { view } = this.mirror;
    const before = slot.shown?._deleted === false ? slot.shown : undefined;
    if (before === undefined) {
      return written._deleted ? undefined : this.insert(slot, written);
    }
    if (slot.holder === undefined) {
      throw new Error("the document was deleted");
    }
    if (written._deleted) {
      return this.writes.delete(slot.holder);
    }
    const changes = view.written(before, written);
    return Object.keys(changes).length > 0 ? this.writes.update(slot.holder, changes) : undefined;
  }

  private async insert({ candidates, holder }: Slot, written: Stored): Promise<Change> {
    const { view } = this.mirror;
    if (view.isByDocID) {
      throw new Error(`the primary key ${DOC_ID} is derived from the values: use peer.create`);
    }
    if (holder !== undefined) {
      throw new Error("a document with this key exists, but is skipped");
    }
    if (this.mirror.idOf(written) === "") {
      throw new Error("the key is empty");
    }
    return this.writes.create(view.written(undefined, written), candidates);
  }

  /** Creates a document whatever its primary key is, and returns its DocID. */
  async create(values: Values): Promise<string> {
    const { view } = this.mirror;

    return this.replica.transact(async () => {
      const change = await this.writes.create(view.written(undefined, values));
      view.show(change.document); // throws if a required field is missing
      await this.replica.save(await this.relations.moved([change]));
      await this.mirror.show(view.idsOf(change.document)).catch(() => {}); // it is shown later
      return change.document.docID;
    });
  }

  open(): Promise<void> {
    return this.mirror.open((slot) => this.insert(slot, slot.shown as Stored));
  }
}
