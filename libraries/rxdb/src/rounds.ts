import { pause } from "./pause.js";

const BACKOFF_MIN_MS = 500;

/** The steps of a sync with one node or browser. */
export interface Round {
  /** Exchanges changes. Returns a fault that does not end the sync, if there is one. */
  exchange(isRequested: boolean): Promise<string | undefined>;
  /** Waits for the other side's next changes, or for the signal. */
  follow(interrupt: AbortSignal): Promise<void>;
  /** Publishes the failure of a step, and returns its message. */
  fail(cause: unknown): string;
}

/** Repeats the rounds of a sync, and waits longer after each failure. */
export class Rounds {
  private requests: ((error?: string) => void)[] = [];
  private interrupt = new AbortController();
  private failures = 0;

  constructor(private readonly backoffMaxMs = 15_000) {}

  /** Starts a round at once. Resolves with its error, or with undefined. */
  request(): Promise<string | undefined> {
    return new Promise((resolve) => {
      this.requests.push(resolve);
      this.retry();
    });
  }

  /** Starts a round for new changes, unless the last round has failed. */
  wake(): void {
    if (this.failures === 0) {
      this.retry();
    }
  }

  /** Ends the present wait, also that after a failure. */
  readonly retry = (): void => this.interrupt.abort();

  /** Runs until the signal is aborted. The next leader then answers the open requests. */
  async run(round: Round, stopped: AbortSignal): Promise<void> {
    stopped.addEventListener("abort", this.retry);
    while (!stopped.aborted) {
      const requests = this.requests.splice(0);
      this.interrupt = new AbortController();
      const { signal } = this.interrupt;
      try {
        const fault = await round.exchange(requests.length > 0);
        this.failures = 0;
        for (const done of requests.splice(0)) {
          done(fault);
        }
        await round.follow(signal);
      } catch (cause) {
        if (stopped.aborted) {
          return;
        }
        const error = round.fail(cause);
        for (const done of requests) {
          done(error);
        }
        const backoffMs = Math.min(this.backoffMaxMs, BACKOFF_MIN_MS * 2 ** this.failures++);
        await pause(backoffMs * (0.5 + Math.random() / 2), signal);
      }
    }
  }
}
