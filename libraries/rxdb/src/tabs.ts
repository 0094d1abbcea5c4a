import { Election } from "./election.js";

/** A message between tabs. Tabs with older versions of this package read it too. */
export interface Message {
  type: string;
  [member: string]: unknown;
}

/** How the tabs of a mode find each other. */
export interface Group {
  /** The name of the channel; undefined if the database is open in one tab only. */
  channel: string | undefined;
  lock: string;
  /** The members that are added to each message. */
  marks: object;
  accepts(message: Message): boolean;
  /** The types of the request for the leader's report, and of the report. */
  ping: string;
  report: string;
}

/** The work of the one tab that uses the network. */
export interface Leadership {
  /** Returns the members of a message with the state of the sync. */
  report(): object;
  /** Exchanges all changes. Resolves with an error, or with undefined. */
  sync(): Promise<string | undefined>;
}

/** Connects the tabs of a database: elects their leader, and passes on its reports and their requests. */
export class Tabs {
  private readonly channel: BroadcastChannel | undefined;
  private readonly election: Election;
  private readonly requests = new Map<string, (error?: string) => void>();
  private leadership: Leadership | undefined;
  private isClosed = false;

  /**
   * @param lead runs until its signal is aborted, and calls {@link serve}
   * @param receive gets the reports, and the messages that only one mode has
   */
  constructor(
    private readonly group: Group,
    private readonly lead: (term: AbortSignal) => Promise<void>,
    private readonly receive: (message: Message) => void,
  ) {
    this.election = new Election(group.lock, lead, () => this.post({ type: group.ping }));
    if (group.channel !== undefined) {
      this.channel = new BroadcastChannel(group.channel);
      this.channel.onmessage = ({ data }) => group.accepts(data) && this.handle(data);
    }
  }

  get isLeading(): boolean {
    return this.leadership !== undefined;
  }

  /** Competes for the lead until the signal is aborted. */
  compete(signal: AbortSignal): Promise<void> {
    return this.channel === undefined ? this.lead(signal) : this.election.run(signal);
  }

  takeOver(): void {
    this.election.takeOver();
  }

  /** Answers the requests of all tabs while the work runs. */
  async serve(leadership: Leadership, work: () => Promise<void>): Promise<void> {
    this.leadership = leadership;
    this.post({ type: "elected" });
    try {
      await work();
    } finally {
      this.leadership = undefined;
    }
  }

  /** Sends the leader's report to all tabs, if this tab is the leader. */
  report(): void {
    if (this.leadership !== undefined) {
      this.post({ ...this.leadership.report(), type: this.group.report });
    }
  }

  /** Asks the leader to exchange all changes. Resolves with an error, or with undefined. */
  sync(): Promise<string | undefined> {
    return new Promise((resolve) => {
      const id = crypto.randomUUID();
      this.requests.set(id, resolve);
      this.post({ type: "sync", id });
    });
  }

  /** Ends the waiting requests of this tab. */
  fail(error: string): void {
    for (const id of this.requests.keys()) {
      this.handle({ type: "synced", id, error });
    }
  }

  close(cause: string): void {
    this.isClosed = true;
    this.channel?.close();
    this.fail(cause);
  }

  /** Sends a message to all tabs, including this one. */
  post(message: Message): void {
    if (!this.isClosed) {
      this.channel?.postMessage({ ...message, ...this.group.marks });
      this.handle(message);
    }
  }

  private handle(message: Message): void {
    const id = message.id as string;
    switch (message.type) {
      case this.group.ping:
        this.report();
        break;
      case "elected":
        for (const waiting of this.requests.keys()) {
          this.post({ type: "sync", id: waiting });
        }
        break;
      case "sync":
        void this.leadership?.sync().then((error) => this.post({ type: "synced", id, error }));
        break;
      case "synced":
        this.requests.get(id)?.(message.error as string | undefined);
        this.requests.delete(id);
        break;
      default:
        if (message.type === this.group.report) {
          this.election.noteLeader();
        }
        this.receive(message);
    }
  }
}
