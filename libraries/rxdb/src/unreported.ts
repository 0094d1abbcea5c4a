import type { RxCollection } from "rxdb";
import { Subscription } from "rxjs";
import type { Stored } from "./instance.js";
import { LocalCollection } from "./local.js";

/** Counts the documents with edits that the leader has not reported yet, as when it is frozen. */
export class Unreported {
  /** Resolves when the last report has been compared with the storage. */
  checked: Promise<unknown> = Promise.resolve();

  private readonly locals: LocalCollection[];
  private readonly subscription = new Subscription();

  constructor(
    collections: Record<string, RxCollection>,
    isFollower: () => boolean,
    private readonly onChange: () => void,
  ) {
    this.locals = Object.entries(collections).map(([name, it]) => new LocalCollection(name, it));
    for (const local of this.locals) {
      this.subscription.add(
        local.collection.eventBulks$.subscribe(({ isLocal, events }) => {
          if (
            isFollower() &&
            !isLocal &&
            events.filter((it) => local.noteWrite(it.documentData as Stored)).length
          ) {
            onChange();
          }
        }),
      );
    }
  }

  get count(): number {
    return this.locals.reduce((sum, { pending }) => sum + pending.size, 0);
  }

  /** Marks the stored edits, except those that a leader has sent meanwhile. */
  async scan(): Promise<void> {
    for (const local of this.locals) {
      await local.scan(0);
      local.ids.clear();
      local.docIDs.clear();
      await local.recount();
    }
  }

  /** A report of no edits may be older than a write, so the documents are read again. */
  noteReport(pending: number): void {
    if (pending > 0) {
      for (const local of this.locals) {
        local.pending.clear();
      }
    } else if (this.count > 0) {
      this.checked = Promise.all(this.locals.map((it) => it.recount())).then(
        this.onChange,
        () => {},
      );
    }
  }

  close(): void {
    this.subscription.unsubscribe();
  }
}
