// Runs in a page, and stops it at a chosen moment.

/**
 * The open transactions that need the tab to end. If the tab stopped inside such a transaction, the
 * writes of other tabs would wait until Chromium aborts it, which takes a minute.
 */
const blocking = new Set<IDBTransaction>();

let onChange: ((isPeerRead: boolean) => void) | undefined;

/** Lets a test stop this tab. Call it before a database is opened. */
export function allowFreezing(): void {
  const { transaction } = IDBDatabase.prototype;
  IDBDatabase.prototype.transaction = function (...values) {
    const begun = transaction.apply(this, values);
    const isPeerRead = this.name.startsWith("defradb-peer-") && begun.mode === "readonly";
    if (!isPeerRead) {
      blocking.add(begun);
    }
    for (const end of ["complete", "abort"]) {
      begun.addEventListener(end, () => blocking.delete(begun) && onChange?.(false));
    }
    onChange?.(isPeerRead);
    return begun;
  };
  Object.assign(globalThis, { freezeTab });
}

/**
 * Stops the tab in a synchronous request.
 *
 * @param whileReading whether to wait until the peer has begun to read its store
 */
async function freezeTab(url: string, whileReading: boolean): Promise<void> {
  do {
    await new Promise<void>((resolve) => {
      onChange = (isPeerRead) => (isPeerRead || !whileReading) && resolve();
      if (blocking.size === 0) {
        onChange(false);
      }
    });
    await Promise.resolve(); // the code that has begun the transaction ends first
  } while (blocking.size > 0);
  const request = new XMLHttpRequest();
  request.open("GET", url, false);
  request.send();
}
