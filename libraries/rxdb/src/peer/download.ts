import type { Connection, Stream } from "@libp2p/interface";
import { breathe } from "../pause.js";
import { type Block, type Blocks, below, cidOf, decodeBlock, isCommit } from "./block.js";
import { Reader, Writer } from "./bytes.js";
import { BLOCK_PARTS, Request, ROOTS_MAX, SUB_DAG } from "./messages.js";
import type { Store } from "./store.js";
import { exchange, messages, readToEnd } from "./stream.js";

export const DOWNLOAD_BYTES_MAX = 128 << 20;

const BLOCK_BYTES_MAX = 4 << 20;
const PARTS_AT_ONCE = 8;

/** The missing blocks below some commits, as far as a peer has them. */
export class Download {
  /** The received blocks. Each matches a CID that a commit or another block has named. */
  readonly raw: Blocks = new Map();

  /** The received blocks that are well-formed commits. */
  readonly commits = new Map<string, Block>();

  private readonly wanted = new Set<string>();
  private unchecked: string[] = [];
  private bytes = 0;

  constructor(private readonly store: Store) {}

  /** Whether blocks are missing because of {@link DOWNLOAD_BYTES_MAX}. */
  get isTruncated(): boolean {
    return this.wanted.size > 0 && this.bytes > DOWNLOAD_BYTES_MAX;
  }

  /** @param known commits that this browser has, with everything below them */
  async run(connection: Connection, commits: string[], known: string[]): Promise<void> {
    this.want(commits);
    await this.dropStored();
    while (this.wanted.size > 0 && !this.isTruncated) {
      const roots = [...this.wanted].slice(0, ROOTS_MAX);
      const request = new Writer()
        .number(Request.BLOCKS)
        .cids(roots)
        .cids(known.slice(0, ROOTS_MAX));
      const framed = new Writer().bytes(request.finish()).finish();
      const before = this.raw.size;
      await exchange(connection, SUB_DAG, framed, (stream) => this.read(stream));
      // A node leaves the large blocks out of a history.
      const rest = this.raw.size === before ? roots : [];
      while (rest.length > 0 && !this.isTruncated) {
        await Promise.all(
          rest.splice(0, PARTS_AT_ONCE).map((cid) => this.fetchAlone(connection, cid)),
        );
        await this.dropStored();
      }
    }
  }

  private async fetchAlone(connection: Connection, cid: string): Promise<void> {
    const request = new Writer().cid(cid).number(0).number(BLOCK_BYTES_MAX).finish();
    const response = await exchange(connection, BLOCK_PARTS, request, readToEnd);
    const block = response.slice(4);
    if (response.length < 4 || new DataView(response.buffer).getUint32(0) !== block.length) {
      throw new Error("the peer has sent an incomplete block");
    }
    this.add(block);
    this.wanted.delete(cid); // the peer lacks it, unless it has just arrived
  }

  /** Ends early, because a peer that lacks the known commits sends whole histories. */
  private async read(stream: Stream): Promise<void> {
    for await (const message of messages(stream)) {
      for (const from = new Reader(message); from.left > 0;) {
        this.add(from.bytes());
      }
      await this.dropStored();
      await breathe();

      if (this.wanted.size === 0 || this.isTruncated) {
        return;
      }
    }
  }

  private add(bytes: Uint8Array): void {
    const cid = cidOf(bytes);
    if (!this.wanted.delete(cid)) {
      return;
    }
    this.raw.set(cid, bytes);
    this.bytes += bytes.length;
    try {
      if (isCommit(bytes)) {
        const block = decodeBlock(bytes);
        this.commits.set(cid, block);
        this.want(below(block));
      }
    } catch {
      // The merge of its document reports it.
    }
  }

  private want(cids: string[]): void {
    for (const cid of cids.filter((it) => !this.raw.has(it))) {
      this.wanted.add(cid);
      this.unchecked.push(cid);
    }
  }

  private async dropStored(): Promise<void> {
    const cids = this.unchecked.filter((cid) => this.wanted.has(cid));
    this.unchecked = [];
    (await this.store.blocks(cids)).forEach((bytes, index) => {
      if (bytes !== undefined) {
        this.wanted.delete(cids[index] as string);
      }
    });
  }
}
