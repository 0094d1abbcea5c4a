import {
  getSingleDocument,
  type RxCollection,
  type RxPlugin,
  rxStorageWriteErrorToRxError,
} from "rxdb";
import type { RxMigrationState } from "rxdb/plugins/migration-schema";
import { firstValueFrom, NEVER, skipWhile } from "rxjs";
import { type Instance, pagesOf, type Stored } from "./instance.js";
import { Journal, type Problem } from "./journal.js";
import { LocalCollection } from "./local.js";
import { type Entry, hasEdits } from "./merge.js";
import { Migrator } from "./migrator.js";
import type { PullState } from "./pull.js";
import type { PushState } from "./push.js";
import { DEFRADB, writeRows } from "./storage.js";
import { changedFields, isEqual, pick } from "./values.js";

/**
 * Replaces the step of RxDB's migration that copies the documents of a replicated collection. That
 * step hides the replication state from plugins, and passes tombstones to strategies and validators.
 */
export const MIGRATION_PLUGIN: RxPlugin = {
  name: "defradb-migration",
  rxdb: true,
  hooks: { createRxCollection: { after: ({ collection }) => intercept(collection) } },
};

function intercept(collection: RxCollection): void {
  if (collection.schema.version === 0 || !(DEFRADB in collection.database.storage)) {
    return;
  }
  let state: RxMigrationState;
  try {
    state = collection.getMigrationState();
  } catch {
    return; // the application has not added RxDB's migration plugin
  }
  const migrateStorage = state.migrateStorage.bind(state);
  state.migrateStorage = async (source, target, batchSize) => {
    if (target === collection.storageInstance.originalStorageInstance) {
      const journal = await Journal.openStorage(collection.database);
      if (
        journal &&
        (await copy(state, source, journal, batchSize).finally(() => journal.close()))
      ) {
        // RxDB now finds nothing to copy, and removes the source.
        source.getChangedDocumentsSince = async (_, checkpoint) => ({ documents: [], checkpoint });
        source.changeStream = () => NEVER;
      }
    }
    return migrateStorage(source, target, batchSize);
  };
  retryAfterFailure(state);
  collection.database.onClose.push(() => stopIfAbandoned(collection));
}

/** RxDB never closes a collection whose migration has failed, so its timers keep a process alive. */
function stopIfAbandoned(collection: RxCollection): void {
  if (collection.database.collections[collection.name] !== collection) {
    collection.closed = true;
    for (const timer of collection.timeouts) {
      clearTimeout(timer);
    }
  }
}

/** Clears the stored error of an earlier page load, with which RxDB would reject a new attempt. */
function retryAfterFailure(state: RxMigrationState): void {
  const migratePromise = state.migratePromise.bind(state);
  state.migratePromise = async (batchSize) => {
    const subscription = state.$.subscribe(); // without a subscriber, it replays its first status
    try {
      let hasFailed = false;
      if ((await state.mustMigrate) && !Reflect.get(state, "started")) {
        await state.updateStatus((status) => {
          hasFailed = status.status === "ERROR";
          if (hasFailed) {
            status.status = "RUNNING";
            status.count.handled = 0;
            delete status.error;
          }
          return status;
        });
      }
      if (hasFailed) {
        await firstValueFrom(state.$.pipe(skipWhile(({ status }) => status === "ERROR")));
      }
      return await migratePromise(batchSize);
    } finally {
      subscription.unsubscribe();
    }
  };
}

async function hasReplicatedDocument(source: Instance, migrator: Migrator): Promise<boolean> {
  for await (const { documents } of pagesOf(source)) {
    if (documents.some((it) => DEFRADB in it._meta || migrator.writeOf(it))) {
      return true;
    }
  }
  return false;
}

/** Migrates all documents. Returns false instead if the collection has never been replicated. */
async function copy(
  state: RxMigrationState,
  source: Instance,
  journal: Journal,
  batchSize: number,
): Promise<boolean> {
  const { collection } = state;
  const writes = (await journal.load<PushState>("push"))?.batch?.writes ?? [];
  const migrator = new Migrator(
    collection,
    source,
    writes.filter((write) => write !== null),
  );
  // The application names its replicated collections only after their migration.
  const snapshots = Object.entries((await journal.load<PullState>("pull"))?.snapshots ?? {});
  const name = snapshots.find(([, it]) =>
    isEqual(JSON.parse(it.fingerprint)[1], source.schema),
  )?.[0];
  if (
    source.schema.encrypted?.length ||
    !(name || (await hasReplicatedDocument(source, migrator)))
  ) {
    return false;
  }
  const local = new LocalCollection(name ?? collection.name, collection);
  const idOf = (document: Stored) => document[local.primaryKey] as string;
  for await (const { documents: page } of pagesOf(source, undefined, batchSize)) {
    const results = await Promise.all(page.map((it) => migrator.migrate(it)));
    const documents = results.filter((it) => it !== undefined);
    if (state.canceled) {
      throw new Error("the migration was cancelled");
    }
    // The copies of an interrupted migration are replaced. After a completed one, the source is from
    // an older application that was opened again, and must not replace the newer one's edits.
    const stored = await getSingleDocument(state.database.internalStore, state.statusDocId);
    const wasCompleted = stored?.data.status === "DONE";
    const copies = await local.read(documents.map(idOf));
    const rows = [];
    for (const document of documents) {
      const previous = copies.get(idOf(document));
      const entry = local.entryOf(document);
      if (previous === undefined || !wasCompleted) {
        rows.push({ document, previous });
      } else if (hasEdits(entry) && document._meta.lwt !== previous._meta.lwt) {
        if (document._meta.lwt > previous._meta.lwt && !hasEdits(local.entryOf(previous))) {
          rows.push({ document, previous });
        } else {
          await journal.report(conflictOf(local, idOf(document), entry, previous));
        }
      }
    }
    const errors = await writeRows(collection.storageInstance.originalStorageInstance, rows);
    const error = errors.find(({ status }) => status !== 409);
    if (error !== undefined) {
      throw rxStorageWriteErrorToRxError(error);
    }
    await state.updateStatus((status) => {
      status.count.handled = Math.min(status.count.total, status.count.handled + page.length);
      return status;
    });
  }
  return true;
}

function conflictOf(local: LocalCollection, key: string, entry: Entry, kept: Stored): Problem {
  const base = entry.base?.values ?? null;
  return {
    id: crypto.randomUUID(),
    kind: "conflict",
    collection: local.name,
    key,
    fields: changedFields(base, entry.values),
    base,
    mine: entry.values,
    theirs: kept._deleted ? null : pick(kept, local.fieldNames),
    message: "two versions of the application have changed the document in this browser",
  };
}
