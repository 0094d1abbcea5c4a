import type { Values } from "./values.js";

/** A bearer token, or a function that returns the current one before each request and write. */
export type Token = string | (() => string | undefined | Promise<string | undefined>);

/** A collection as `GET /collections` describes it. */
export interface CollectionDescription {
  version: {
    Name: string;
    VersionID: string;
    Key?: string[];
    Policy: { Fields?: { Name: string }[] } | null;
    Fields: { Name: string; DefaultValue: unknown }[];
  };
  schema: { Fields: { Name: string; Kind: unknown; Typ: number }[] };
}

/** A page of the change feed. */
export interface Page {
  feedId: string;
  lastSeq: number;
  lastTime?: string;
  newestSeq: number;
  results: {
    seq: number;
    kind: "document" | "schema" | "access";
    op: "create" | "update" | "delete";
    collection: string;
    docID: string;
    deleted?: boolean;
    after?: Values | null;
  }[];
}

/** A line of a snapshot. */
export type SnapshotLine =
  { feedId: string; seq: number } | { docID: string; document: Values } | { end: true };

/** The response to a batch of writes. */
export interface BatchResponse {
  user: string;
  results: ({ docID: string; conflicts: string[] } | { code: string; error: string })[];
}

/** A request has failed. */
export class NodeError extends Error {
  /**
   * @param status the HTTP status; 0 if no complete response has arrived
   * @param code the node's error code, or an empty string
   * @param feed the entries that the node has, if a position in the change feed is gone
   */
  constructor(
    message: string,
    readonly status: number,
    readonly code = "",
    readonly feed?: { feedId: string; oldestSeq: number },
  ) {
    super(message);
  }
}

/** The code of a request whose token is missing, expired or revoked. */
export const REJECTED_TOKEN = "REJECTED_TOKEN";

/** Returns the caller's principal if a request has failed because it has no role on the node. */
export function userWithoutRole(error: unknown): string | undefined {
  return error instanceof NodeError
    ? /(did:.*) has no role on this node/.exec(error.message)?.[1]
    : undefined;
}

/** The time after which a request without any sign of life is given up. */
const IDLE_MS = 60_000;

/** The slowest upload that is awaited. */
const UPLOAD_CHARACTERS_PER_MS = 10;

/** Calls the HTTP API of a node. */
export class NodeApi {
  /** @param stopped ends all requests */
  constructor(
    private readonly url: string,
    private readonly token: Token | undefined,
    private readonly stopped: AbortSignal,
  ) {}

  /** Returns the caller's principal, which is empty without a login. */
  async caller(): Promise<string> {
    return (await this.json<{ principal: string }>("node/caller")).principal;
  }

  collections(): Promise<CollectionDescription[]> {
    return this.json("collections");
  }

  changes(parameters: Record<string, string>, interrupt?: AbortSignal): Promise<Page> {
    return this.json(`changes?${new URLSearchParams(parameters)}`, undefined, interrupt);
  }

  /** Returns the number of documents that the caller may read, unless its roles deny them all. */
  async count(collection: string): Promise<number | undefined> {
    const query = new URLSearchParams({ query: `{_count(${collection}:{})}` });
    return (await this.json<{ data?: { _count: number } | null }>(`graphql?${query}`)).data?._count;
  }

  send(client: string, batch: number, operations: string): Promise<BatchResponse> {
    const body = `{"client":"${client}","batch":${batch},"operations":[${operations}]}`;
    return this.json("ingest/client", body);
  }

  /** Returns the lines of a snapshot in the groups in which they arrive. */
  async *snapshot(collection: string): AsyncGenerator<SnapshotLine[]> {
    let rest = "";
    for await (const chunk of this.chunks(`changes/snapshot?collections=${collection}`)) {
      const lines = chunk.split("\n");
      lines[0] = rest + lines[0];
      rest = lines.pop() ?? "";
      yield lines.filter((line) => line !== "").map((line) => parseExactly<SnapshotLine>(line));
    }
  }

  private async json<T>(path: string, body?: string, interrupt?: AbortSignal): Promise<T> {
    let text = "";
    for await (const chunk of this.chunks(path, body, interrupt)) {
      text += chunk;
    }
    return parseExactly(text);
  }

  private async *chunks(path: string, body?: string, interrupt?: AbortSignal) {
    const request = new AbortController();
    const abort = () => request.abort();
    for (const signal of [this.stopped, interrupt]) {
      if (signal?.aborted) {
        throw new NodeError("the request was cancelled", 0);
      }
      signal?.addEventListener("abort", abort);
    }
    let timer = setTimeout(abort, IDLE_MS + (body?.length ?? 0) / UPLOAD_CHARACTERS_PER_MS);
    const unreachable = () => {
      throw new NodeError(`${this.url} is unreachable, or lacks this site in --allowed-origins`, 0);
    };
    try {
      const token = await this.currentToken(request.signal);
      const response = await fetch(`${this.url.replace(/\/+$/, "")}/api/v0/${path}`, {
        method: body === undefined ? "GET" : "POST",
        headers: token ? { Authorization: `Bearer ${token}` } : {},
        body,
        cache: "no-store",
        signal: request.signal,
      }).catch(unreachable);
      if (!response.ok || response.body === null) {
        throw await this.failureOf(response);
      }
      const reader = response.body.getReader();
      const decoder = new TextDecoder();
      const next = () => reader.read().catch(unreachable);
      for (let part = await next(); !part.done; part = await next()) {
        clearTimeout(timer);
        timer = setTimeout(abort, IDLE_MS);
        yield decoder.decode(part.value, { stream: true });
      }
    } finally {
      clearTimeout(timer);
      this.stopped.removeEventListener("abort", abort);
      interrupt?.removeEventListener("abort", abort);
      abort();
    }
  }

  private async failureOf(response: Response): Promise<NodeError> {
    const { status } = response;
    const text = await response.text().catch(() => "");
    try {
      const { error, code, feedId, oldestSeq } = JSON.parse(text);
      if (typeof error === "string") {
        return new NodeError(
          error,
          status,
          status === 401 ? REJECTED_TOKEN : code,
          feedId && { feedId, oldestSeq },
        );
      }
    } catch {
      // The node rejects tokens in plain text, and a proxy may send a page of its own.
    }
    const isToken = text.startsWith("forbidden");
    const message = isToken
      ? `${this.url} has rejected the token: ${text.trim()}`
      : `${this.url} has responded with ${status}`;
    return new NodeError(message, status, isToken || status === 401 ? REJECTED_TOKEN : "");
  }

  private currentToken(signal: AbortSignal): Promise<string | undefined> {
    return new Promise((resolve, reject) => {
      signal.addEventListener("abort", () =>
        reject(new NodeError("no token was provided in time", 0)),
      );
      Promise.resolve(typeof this.token === "function" ? this.token() : this.token).then(
        resolve,
        reject,
      );
    });
  }
}

/** Parses JSON. Integers above 2^53 become `bigint` where the engine provides their digits. */
export function parseExactly<T>(text: string): T {
  if (!/\d{16}/.test(text)) {
    return JSON.parse(text);
  }
  return JSON.parse(text, (_, value, context?: { source?: string }) => {
    const source = context?.source ?? "";
    return /^-?\d+$/.test(source) && !Number.isSafeInteger(value) ? BigInt(source) : value;
  });
}
