import type { Stream } from "@libp2p/interface";
import { filter, type Observable } from "rxjs";
import { breathe, pause } from "../pause.js";
import { below, isCommit, readBlock } from "./block.js";
import { join, Reader, textOf, utf8, Writer } from "./bytes.js";
import type { Catalog } from "./catalog.js";
import { cidsOf } from "./document.js";
import {
  ALL,
  type Chain,
  DOCUMENTS_MAX,
  type Page,
  Request,
  ROOTS_MAX,
  Start,
  writeChains,
  writePage,
} from "./messages.js";
import type { Store, StoredDocument } from "./store.js";
import { closeWrite, readToEnd, send } from "./stream.js";
import { docIDOf } from "./value.js";

const WAIT_MS_MAX = 50_000;
const MESSAGE_BYTES = 64 << 10;
const READ_BLOCKS = 256;

/** A peer requests the rest again. */
const RESPONSE_BLOCKS_MAX = 500_000;

export function chainOf({ docID, heads }: StoredDocument): Chain {
  return { docID, heads: cidsOf(heads) };
}

/** Lists this browser's documents to other browsers, and sends blocks to all peers. */
export class Server {
  /** @param changed$ reports the changes of all tabs, and whether they have added commits */
  constructor(
    private readonly store: Store,
    private readonly catalog: Catalog,
    private readonly changed$: Observable<boolean>,
  ) {}

  /** Serves a request of the pull protocol. */
  async pull(stream: Stream): Promise<void> {
    const request = new Reader(await readToEnd(stream));
    const kind = request.number();
    if (kind !== Request.CHANGES && kind !== Request.HEADS) {
      throw new Error("unknown request");
    }
    await send(
      stream,
      await (kind === Request.CHANGES ? this.changes(request, stream) : this.heads(request)),
    );
    await closeWrite(stream);
  }

  private async heads(request: Reader): Promise<Uint8Array> {
    const collectionId = request.text();
    const docIDs = request.list(() => docIDOf(request.bytes())).slice(0, DOCUMENTS_MAX);
    const documents = await this.store.documents(docIDs);
    const chains = documents.flatMap((it) =>
      it?.collectionId === collectionId ? [chainOf(it)] : [],
    );
    return writeChains(new Writer(), chains).finish();
  }

  private async changes(request: Reader, stream: Stream): Promise<Uint8Array> {
    const selections = request.list(() => ({ id: request.text(), filter: request.text() }));
    const position = textOf(request.bytes());
    const waitMs = Math.min(request.number(), WAIT_MS_MAX);
    const woken = new AbortController();
    const subscription = this.changed$.pipe(filter(Boolean)).subscribe(() => woken.abort());
    stream.addEventListener("close", () => woken.abort());
    try {
      const page = await this.page(selections, position);
      if (textOf(page.position) !== position || waitMs === 0) {
        return writePage(page);
      }
      await pause(waitMs, woken.signal);
      return writePage(await this.page(selections, position));
    } finally {
      subscription.unsubscribe();
    }
  }

  /** A position names this store, the listed collections, and the last document. */
  private async page(
    selections: { id: string; filter: string }[],
    position: string,
  ): Promise<Page> {
    const served = this.catalog.mirrors.map(({ type }) => type.id);
    const listed = selections.map(({ id, filter }) => served.includes(id) && filter === ALL);
    const ids = selections.filter((_, index) => listed[index]).map(({ id }) => id);
    const prefix = `${this.store.self.epoch} ${ids.join()} `;
    const named = position.startsWith(prefix) ? Number(position.slice(prefix.length)) : -1;
    const isResumed = named >= 0 && named <= (await this.store.totals()).seq;
    const seq = isResumed ? named : 0;
    const documents = await this.store.changedAfter(seq, DOCUMENTS_MAX);
    return {
      start: isResumed ? Start.RESUMED : Start.NEW_SELECTION,
      position: utf8(prefix + (documents.at(-1)?.seq ?? seq)),
      isMore: documents.length === DOCUMENTS_MAX,
      parts: selections.map(({ id, filter }, index) => ({
        isAccepted: false,
        isListed: served.includes(id),
        error: filter === ALL ? "" : "a browser peer does not support filters",
        chains: documents.filter((it) => listed[index] && it.collectionId === id).map(chainOf),
      })),
    };
  }

  /** Serves a request for a part of one block, which follows the length of the whole block. */
  async part(stream: Stream): Promise<void> {
    const request = new Reader(await readToEnd(stream));
    const [block = new Uint8Array()] = await this.store.blocks([request.cid()]);
    const [offset, count] = [request.number(), request.number()];
    const length = new Uint8Array(4);
    new DataView(length.buffer).setUint32(0, block.length);
    await send(stream, join([length, block.subarray(offset, offset + count)]));
    await closeWrite(stream);
  }

  /** Serves a request for the blocks below some commits, level by level. */
  async blocks(stream: Stream): Promise<void> {
    const request = new Reader(new Reader(await readToEnd(stream)).bytes());
    if (request.number() !== Request.BLOCKS) {
      throw new Error("unknown request");
    }
    const open = request.cids().slice(0, ROOTS_MAX);
    const seen = new Set([...open, ...request.cids()]);
    let message = new Writer();
    let length = 0;
    const flush = async () => {
      await send(stream, new Writer().bytes(message.finish()).finish());
      message = new Writer();
      length = 0;
    };
    while (open.length > 0 && seen.size < RESPONSE_BLOCKS_MAX) {
      for (const bytes of await this.store.blocks(open.splice(0, READ_BLOCKS))) {
        if (bytes === undefined) {
          continue;
        }
        if (length > 0 && length + bytes.length > MESSAGE_BYTES) {
          await flush();
        }
        message.bytes(bytes);
        length += bytes.length;
        const block = isCommit(bytes) ? readBlock(bytes) : undefined;
        // A composite on the way links to each earlier block of a field.
        const next = block
          ? below(block.kind === "composite" ? block : { ...block, heads: [] })
          : [];
        open.push(...next.filter((cid) => !seen.has(cid) && seen.add(cid)));
      }
      await breathe();
    }
    await (length > 0 ? flush() : undefined);
    await closeWrite(stream);
  }
}
