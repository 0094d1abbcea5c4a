import { pause } from "./pause.js";

const PING_MS = 2500;

/** A leader that has missed this many pings is frozen. */
const MISSED_MAX = 4;

/**
 * Runs work under a lock, unless the signal is aborted first. Chromium keeps a request that is
 * aborted at once, so this function does not wait for its rejection.
 */
export function withLock(
  name: string,
  options: LockOptions,
  signal: AbortSignal,
  work: () => Promise<void>,
): Promise<void> {
  return new Promise((resolve, reject) => {
    const giveUp = () => resolve();
    signal.addEventListener("abort", giveUp);
    navigator.locks
      .request(name, options.steal ? options : { ...options, signal }, () => {
        signal.removeEventListener("abort", giveUp);
        return signal.aborted ? undefined : work();
      })
      .then(resolve, (error) => (signal.aborted ? resolve() : reject(error)));
  });
}

/** Chooses the one tab of a database that uses the network, and replaces it if it is frozen. */
export class Election {
  private missed = 0;
  private watched: AbortController | undefined;

  /**
   * @param lead runs until its signal is aborted
   * @param ping asks the leader for a message
   */
  constructor(
    private readonly name: string,
    private readonly lead: (term: AbortSignal) => Promise<void>,
    private readonly ping: () => void,
  ) {}

  /** Call it for each message of the leader. */
  noteLeader(): void {
    if (!this.watched?.signal.aborted) {
      this.missed = 0;
    }
  }

  /** Takes the lead from another tab at once. */
  takeOver(): void {
    this.missed = MISSED_MAX;
    this.watched?.abort();
  }

  async run(stopped: AbortSignal): Promise<void> {
    let isStealing = false;
    while (!stopped.aborted) {
      const term = new AbortController();
      const signal = AbortSignal.any([term.signal, stopped]);
      const elected = new AbortController();
      const isFrozen = this.watch(AbortSignal.any([elected.signal, signal]), term);
      let leading: Promise<void> | undefined;
      await withLock(this.name, { steal: isStealing }, signal, () => {
        elected.abort();
        leading = this.lead(signal);
        return leading;
      }).catch(() => {}); // another tab has taken the lock
      term.abort();
      isStealing = await isFrozen;
      await leading;
    }
  }

  /** Ends the wait for the lock and returns true if the leader does not respond. */
  private async watch(ended: AbortSignal, term: AbortController): Promise<boolean> {
    for (this.missed = 0; this.missed < MISSED_MAX;) {
      this.missed++;
      this.ping();
      this.watched = new AbortController();
      await pause(PING_MS, AbortSignal.any([ended, this.watched.signal]));
      if (ended.aborted) {
        return false;
      }
    }
    term.abort();
    return true;
  }
}
