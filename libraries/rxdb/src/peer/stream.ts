import type { Connection, Stream } from "@libp2p/interface";
import { join, Reader } from "./bytes.js";

/** The longest time for which a peer may send nothing. */
const IDLE_MS = 60_000;

/** Above the limit of every message in the protocols. */
const MESSAGE_BYTES_MAX = 6 << 20;

/** Writes bytes, and waits while the peer does not read. */
export async function send(stream: Stream, bytes: Uint8Array): Promise<void> {
  if (!stream.send(bytes)) {
    await stream.onDrain({ signal: AbortSignal.timeout(IDLE_MS) });
  }
}

/** Ends this side's direction of a stream. */
export function closeWrite(stream: Stream): Promise<void> {
  return stream.close({ signal: AbortSignal.timeout(IDLE_MS) });
}

async function* chunks(stream: Stream): AsyncGenerator<Uint8Array> {
  const start = () => setTimeout(() => stream.abort(new Error("the peer is silent")), IDLE_MS);
  let timer = start();
  try {
    for await (const chunk of stream) {
      clearTimeout(timer);
      timer = start();
      yield chunk.subarray();
    }
  } finally {
    clearTimeout(timer);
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
  const stream = await connection.newStream(protocol, { signal: AbortSignal.timeout(IDLE_MS) });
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
