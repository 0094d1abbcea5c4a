import { useEffect, useState } from "react";
import type { Observable } from "rxjs";
import { type Sync, startSync, type Tasks } from "./database.js";

export function useLatest<T>(source: Observable<T> | undefined): T | undefined {
  const [value, setValue] = useState<T>();
  useEffect(() => {
    const subscription = source?.subscribe(setValue);
    return () => subscription?.unsubscribe();
  }, [source]);
  return value;
}

/** Syncs while the component is mounted, and starts again with a new token. */
export function useSync(
  tasks: Tasks,
  token: string,
  onError: (error: Error) => void,
): Sync | undefined {
  const [sync, setSync] = useState<Sync>();
  useEffect(() => {
    const started = startSync(tasks, token);
    started.then(setSync, onError);
    return () =>
      void started.then(
        (it) => it.stop(),
        () => {},
      );
  }, [tasks, token, onError]);
  return sync;
}
