import { CID } from "multiformats/cid";

const encoder = new TextEncoder();
const decoder = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });

export function utf8(text: string): Uint8Array {
  return encoder.encode(text);
}

/** Decodes UTF-8, and throws if it is invalid. */
export function textOf(bytes: Uint8Array): string {
  return decoder.decode(bytes);
}

/** Compares unsigned bytes. A prefix comes first. */
export function compareBytes(one: Uint8Array, other: Uint8Array): number {
  const at = one.findIndex((byte, index) => byte !== other[index]);
  return at < 0 ? one.length - other.length : (one[at] as number) - (other[at] ?? -1);
}

export function join(parts: Uint8Array[]): Uint8Array {
  const joined = new Uint8Array(parts.reduce((sum, part) => sum + part.length, 0));
  let at = 0;
  for (const part of parts) {
    joined.set(part, at);
    at += part.length;
  }
  return joined;
}

/** Writes a message in the encodings of `docs/formats/head-exchange.md`. */
export class Writer {
  private readonly parts: Uint8Array[] = [];

  /** Writes a varint, which is one byte for a flag or a kind. */
  number(value: number | boolean): this {
    const digits = [];
    let rest = Number(value);
    for (; rest >= 128; rest = Math.floor(rest / 128)) {
      digits.push((rest % 128) + 128);
    }
    this.parts.push(Uint8Array.of(...digits, rest));
    return this;
  }

  bytes(bytes: Uint8Array): this {
    this.number(bytes.length).parts.push(bytes);
    return this;
  }

  text(text: string): this {
    return this.bytes(utf8(text));
  }

  list<T>(items: T[], write: (item: T) => unknown): this {
    this.number(items.length);
    items.forEach(write);
    return this;
  }

  cid(cid: string): this {
    this.parts.push(CID.parse(cid).bytes);
    return this;
  }

  cids(cids: string[]): this {
    return this.list(cids, (cid) => this.cid(cid));
  }

  finish(): Uint8Array {
    return join(this.parts);
  }
}

const CID_BYTES = 36;

/** Reads what a {@link Writer} has written. Throws at the end of the message. */
export class Reader {
  private at = 0;

  constructor(private readonly message: Uint8Array) {}

  get left(): number {
    return this.message.length - this.at;
  }

  number(): number {
    for (let value = 0, weight = 1; weight < 2 ** 64; weight *= 128) {
      const digit = this.take(1)[0] as number;
      value += (digit % 128) * weight;
      if (digit < 128) {
        return value;
      }
    }
    throw new Error("the peer has sent a malformed number");
  }

  bytes(): Uint8Array {
    return this.take(this.number());
  }

  text(): string {
    return textOf(this.bytes());
  }

  list<T>(read: () => T): T[] {
    const items = [];
    for (let count = this.number(); count > 0; count--) {
      items.push(read());
    }
    return items;
  }

  cid(): string {
    return CID.decode(this.take(CID_BYTES)).toString();
  }

  cids(): string[] {
    return this.list(() => this.cid());
  }

  private take(count: number): Uint8Array {
    if (count > this.left) {
      throw new Error("the peer has sent an incomplete message");
    }
    this.at += count;
    return this.message.slice(this.at - count, this.at);
  }
}
