import type { RxCollection, RxDatabase } from "rxdb";
import { pause } from "./pause.js";
import { RemovalWatch } from "./removal.js";

/** The sync of a database in this tab, in either mode. */
export interface Run {
  readonly isStopped: boolean;
  /**
   * Releases all that the run holds.
   *
   * @param failure why the database cannot be used any more
   */
  close(failure?: string): Promise<void>;
}

const runs = new WeakMap<RxDatabase, Promise<Run | undefined>>();

/**
 * Starts a run after the former run of the database has ended, and ends it with the database.
 *
 * @param refusal the message if the former run has not been stopped
 */
export function startRun<T extends Run>(
  database: RxDatabase,
  collections: RxCollection[],
  refusal: string,
  start: () => Promise<T>,
): Promise<T> {
  const former = runs.get(database);
  const started = Promise.resolve(former).then(async (last) => {
    if (last !== undefined) {
      // The cleanup of an effect stops a run only when its start has resolved.
      await pause(0, new AbortController().signal);
      if (!last.isStopped) {
        throw new Error(refusal);
      }
      await last.close();
    }
    const { ended$ } = RemovalWatch.of(database);
    const run = await start();
    ended$.subscribe((cause) => void run.close(cause));
    for (const owner of [database, ...collections]) {
      owner.onClose.push(() => run.close());
    }
    return run;
  });
  runs.set(
    database,
    started.catch(() => former),
  );
  return started;
}

/**
 * Returns whether the browser promises not to evict the storage. Firefox asks the user, so the
 * result may never come.
 */
export async function persistence(isRequested = true): Promise<boolean> {
  const storage = globalThis.navigator?.storage;
  return (
    (await (isRequested ? storage?.persist?.() : storage?.persisted?.())?.catch(() => false)) ??
    false
  );
}
