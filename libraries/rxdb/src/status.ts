import { BehaviorSubject, distinctUntilChanged, filter, type Observable } from "rxjs";
import { isEqual } from "./values.js";

/** `offline`: the other side cannot be reached. `failed`: it can, but the sync fails. Both are retried. */
export type State = "connecting" | "live" | "offline" | "failed";

export interface Condition {
  state: State;
  error?: string;
}

/** The status of a sync in one tab, and the end of that sync. Each mode supplies its own counts. */
export class TabStatus<Counts> {
  readonly status$: Observable<Condition & Counts>;

  private readonly status = new BehaviorSubject<(Condition & Counts) | undefined>(undefined);
  private readonly stop = new AbortController();
  private ending: Condition | undefined;

  /** Is aborted by {@link end}. */
  readonly stopped = this.stop.signal;

  /**
   * @param stopMessage the error after a stop that the application has asked for
   * @param read returns what the leading tab has reported, and a fault of this tab
   */
  constructor(
    private readonly stopMessage: string,
    private readonly read: () => { reported: Condition; fault?: string; counts: Counts },
  ) {
    this.status$ = this.status.pipe(
      filter(Boolean),
      distinctUntilChanged<Condition & Counts>(isEqual),
    );
  }

  /** The end outranks a fault of this tab, and that fault outranks the leader's report. */
  publish(): Condition {
    const { reported, fault, counts } = this.read();
    const own = fault === undefined ? undefined : ({ state: "failed", error: fault } as const);
    const { state, error } = this.ending ?? own ?? reported;
    this.status.next({ state, ...(error && { error }), ...counts });
    return { state, error };
  }

  /**
   * Ends the sync, and returns the cause.
   *
   * @param failure undefined for a stop that the application has asked for
   */
  end(failure?: string): string {
    const error = failure ?? this.stopMessage;
    this.ending = { state: failure === undefined ? "offline" : "failed", error };
    this.stop.abort(new Error(error));
    this.publish();
    return error;
  }

  complete(): void {
    this.status.complete();
  }
}
