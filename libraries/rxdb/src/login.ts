import { BehaviorSubject } from "rxjs";
import type { Journal } from "./journal.js";
import { NodeApi, type Token, userWithoutRole } from "./node.js";
import { pause } from "./pause.js";

/** The longest time for which a local write waits to learn the user of a new token. */
const CHECK_MS = 3000;

/** The time after which a token function that has not returned is called again. */
const ABANDON_MS = 60_000;

/** The part of the journal's items `push` and `owner` that names the database's user. */
type Owner = { user: string };

/** The token of a tab is not that of the database's user. */
export class OtherUserError extends Error {
  constructor(
    owner: string,
    readonly user: string,
  ) {
    super(
      `the database belongs to ${owner || "the anonymous user"}: use one database for each login`,
    );
  }
}

/** Decides whether the token of a tab is that of the database's user, who is the first to sync. */
export class Login {
  /** Has an error while the last token whose user is known is that of another user. */
  readonly refusal$ = new BehaviorSubject<OtherUserError | undefined>(undefined);

  /** The last token of each outcome. The empty string stands for no token. */
  private readonly last: {
    accepted?: string;
    unanswered?: string;
    refused?: { token: string; error: OtherUserError };
  } = {};
  private checking: { start: number; wait: Promise<void> } | undefined;

  constructor(
    private readonly url: string,
    private readonly source: Token | undefined,
    private readonly journal: Journal,
    private readonly stopped: AbortSignal,
  ) {}

  /** Returns the token for a request. Throws unless it is known to be of the database's user. */
  async token(): Promise<string> {
    const token = await this.current();
    await this.verify(token);
    return token;
  }

  /**
   * Updates {@link refusal$} if the node responds in time. Concurrent calls share one wait.
   *
   * @param isRetry whether to ask again about a token for which the node has named no user
   */
  async check(isRetry = true): Promise<void> {
    if (this.checking === undefined || Date.now() - this.checking.start > ABANDON_MS) {
      const done = new AbortController();
      this.checking = { start: Date.now(), wait: pause(CHECK_MS, done.signal) };
      void this.current()
        .then((token) =>
          isRetry || token !== this.last.unanswered ? this.verify(token) : undefined,
        )
        .catch(() => {}) // the leader reports why the node does not respond
        .then(() => {
          this.checking = undefined;
          done.abort();
        });
    }
    await this.checking.wait;
  }

  /** Asks the node again if the user of this tab's token is unknown, or was another one. */
  async retry(): Promise<void> {
    if (this.last.unanswered !== undefined || this.refusal$.value !== undefined) {
      await this.check();
    }
  }

  /** Returns why this tab must not write, if so. Without a login, edits wait for the user. */
  async checkWrite(): Promise<string | undefined> {
    if (this.stopped.aborted) {
      return undefined;
    }
    await this.check(false);
    const refusal = this.refusal$.value;
    return refusal?.user ? refusal.message : undefined;
  }

  private async current(): Promise<string> {
    return (typeof this.source === "function" ? await this.source() : this.source) ?? "";
  }

  private async verify(token: string): Promise<void> {
    const { last } = this;
    if (token !== last.accepted && token !== last.refused?.token) {
      const { user, owner } = await this.usersOf(token).catch((error) => {
        last.unanswered = token;
        throw error;
      });
      if (user === owner) {
        last.accepted = token;
      } else {
        last.refused = { token, error: new OtherUserError(owner, user) };
      }
    }
    last.unanswered = undefined;
    const refusal = token === last.accepted ? undefined : last.refused?.error;
    if (refusal !== this.refusal$.value) {
      this.refusal$.next(refusal);
    }
    if (refusal !== undefined) {
      throw refusal;
    }
  }

  private async usersOf(token: string): Promise<{ user: string; owner: string }> {
    const { journal } = this;
    const stored = (await journal.load<Owner>("push")) ?? (await journal.load<Owner>("owner"));
    const user = await new NodeApi(this.url, token, this.stopped).caller().catch((error) => {
      const named = userWithoutRole(error);
      // A user whom the node does not admit must not become the owner.
      return named !== undefined && stored !== undefined ? named : Promise.reject(error);
    });
    return { user, owner: (stored ?? (await journal.saveIfAbsent("owner", { user }))).user };
  }
}
