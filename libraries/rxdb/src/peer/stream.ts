import type { Connection, Stream } from "@libp2p/interface";
import { join, Reader } from "./bytes.js";

/** The longest time for which a peer may send nothing. */
const IDLE_MS = 60_000;

/** A large message is written in pieces, each of which counts as progress. */
const PIECE_BYTES = 64 << 10;

/** Above the limit of every message in the protocols. */
const MESSAGE_BYTES_MAX = 6 << 20;

/** How often a wait is extended while other streams of its connection make progress. */
const EXTENSIONS_MAX = 30;

const connections = new WeakMap<Stream, Connection>();

/** The number of events that have shown that the peer of a connection sends or reads. */
const progress = new WeakMap<Connection, number>();

/** Lets a stream wait for the other streams of its connection, which may fill a slow link. */
export function watched(stream: Stream, connection: Connection): Stream {
  connections.set(stream, connection);
  noteProgress(stream);
  return stream;
}

function noteProgress(stream: Stream): void {
  const connection = connections.get(stream) as Connection;
  progress.set(connection, (progress.get(connection) ?? 0) + 1);
}

/** Waits for the peer, and ends the connection if nothing moves on it. */
async function unlessSilent<T>(stream: Stream, wait: Promise<T>): Promise<T> {
  const connection = connections.get(stream) as Connection;
  let [seen, extensions] = [progress.get(connection), 0];
  const timer = setInterval(() => {
    if (seen === progress.get(connection)) {
      connection.abort(new Error("the peer is silent"));
    } else if (extensions++ === EXTENSIONS_MAX) {
      stream.abort(new Error("the peer has not responded in time"));
    }
    seen = progress.get(connection);
  }, IDLE_MS);
  const result = await wait.finally(() => clearInterval(timer));
  noteProgress(stream);
  return result;
}

/** Writes bytes, and waits while the peer does not read. */
export async function send(stream: Stream, bytes: Uint8Array): Promise<void> {
  for (let start = 0; start < bytes.length; start += PIECE_BYTES) {
    if (!stream.send(bytes.subarray(start, start + PIECE_BYTES))) {
      await unlessSilent(stream, stream.onDrain());
    }
  }
}

/** Ends this side's direction of a stream. */
export function closeWrite(stream: Stream): Promise<void> {
  return unlessSilent(stream, stream.close());
}

async function* chunks(stream: Stream): AsyncGenerator<Uint8Array> {
  const source = stream[Symbol.asyncIterator]();
  try {
    for (
      let next = await unlessSilent(stream, source.next());
      !next.done;
      next = await unlessSilent(stream, source.next())
    ) {
      yield next.value.subarray();
    }
  } finally {
    await source.return?.(undefined);
  }
}

function requireBounded(length: number): void {
  if (length > MESSAGE_BYTES_MAX) {
    throw new Error("the peer has sent a message that is too large");
  }
}

export async function readToEnd(stream: Stream): Promise<Uint8Array> {
  const parts = [];
  let length = 0;
  for await (const chunk of chunks(stream)) {
    length += chunk.length;
    requireBounded(length);
    parts.push(chunk);
  }
  return join(parts);
}

/** Returns the messages of a stream, each of which follows its length. */
export async function* messages(stream: Stream): AsyncGenerator<Uint8Array> {
  let parts: Uint8Array[] = [];
  let missing = 1;
  for await (const chunk of chunks(stream)) {
    parts.push(chunk);
    missing -= chunk.length;
    while (missing <= 0) {
      const buffer = parts.length === 1 ? (parts[0] as Uint8Array) : join(parts);
      const start = buffer.findIndex((byte) => byte < 128) + 1;
      requireBounded(start === 0 ? 128 ** buffer.length : 0);
      const end = start === 0 ? buffer.length + 1 : start + new Reader(buffer).number();
      requireBounded(end);
      parts = [end <= buffer.length ? buffer.subarray(end) : buffer];
      missing = end <= buffer.length ? 1 - (buffer.length - end) : end - buffer.length;
      if (end <= buffer.length) {
        yield buffer.subarray(start, end);
      }
    }
  }
  if (parts.some((part) => part.length > 0)) {
    throw new Error("the peer has sent an incomplete message");
  }
}

/** Sends a request on a new stream, and reads the response. The signal resets the stream. */
export async function exchange<T>(
  connection: Connection,
  protocol: string,
  request: Uint8Array,
  read: (stream: Stream) => Promise<T>,
  signal?: AbortSignal,
): Promise<T> {
  const seen = progress.get(connection);
  const opened = connection.newStream(protocol, { signal: AbortSignal.timeout(IDLE_MS) });
  const stream = watched(
    await opened.catch((error) => {
      if (error?.name === "TimeoutError" && seen === progress.get(connection)) {
        connection.abort(error);
      }
      throw error;
    }),
    connection,
  );
  const reset = () => stream.abort(new Error("the request has ended"));
  signal?.addEventListener("abort", reset);
  try {
    signal?.throwIfAborted();
    const written = send(stream, request).then(() => closeWrite(stream));
    return (await Promise.all([read(stream), written]))[0];
  } finally {
    signal?.removeEventListener("abort", reset);
    if (!stream.readableEnded) {
      reset();
    }
  }
}
