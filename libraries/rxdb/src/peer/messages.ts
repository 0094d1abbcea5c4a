import { Reader, Writer } from "./bytes.js";
import { docIDOf, uuidOf } from "./value.js";

/** The protocols of Java nodes, which `docs/formats` describes. */
export const PULL = "/defradb-jvm/pull/1.0.0";
export const SUB_DAG = "/defradb-jvm/sub-dag/1.0.0";
export const BLOCK_PARTS = "/defradb-jvm/block-parts/1.0.0";
export const HEAD_EXCHANGE = "/defradb-jvm/head-exchange/1.1.0";
export const SCHEMA = "/defradb-jvm/schema/1.0.0";
export const FLEET = "/defradb-jvm/fleet/hello/1.0.0";

/** The first byte of each request. */
export const Request = {
  CHANGES: 1,
  HEADS: 2,
  BLOCKS: 1,
  COMPARISON: 1,
  OFFER: 2,
  INQUIRY: 4,
} as const;

/** Where a page of changes begins. */
export const Start = { RESUMED: 0, NEW_SELECTION: 1, NEW_LOG: 2 } as const;

/** The filter that selects all documents. */
export const ALL = "{}";

export const DOCUMENTS_MAX = 256;
export const ROOTS_MAX = 512;

/** The newest commits of a document. */
export interface Chain {
  docID: string;
  heads: string[];
}

/** The documents of one collection in a page. */
export interface Part {
  isAccepted: boolean;
  isListed: boolean;
  error: string;
  chains: Chain[];
}

export interface Page {
  start: number;
  position: Uint8Array;
  isMore: boolean;
  parts: Part[];
}

export function writeChains(out: Writer, chains: Chain[]): Writer {
  return out.list(chains, (it) => out.bytes(uuidOf(it.docID)).cids(it.heads.slice(0, 256)));
}

export function readChains(from: Reader): Chain[] {
  return from.list(() => ({ docID: docIDOf(from.bytes()), heads: from.cids() }));
}

export function changesRequest(collectionIds: string[], position: Uint8Array, waitMs: number) {
  const out = new Writer().number(Request.CHANGES);
  out.list(collectionIds, (id) => out.text(id).text(ALL));
  return out.bytes(position).number(waitMs).finish();
}

export function writePage({ start, position, isMore, parts }: Page): Uint8Array {
  const out = new Writer().number(start).bytes(position).number(isMore);
  for (const { isAccepted, isListed, error, chains } of parts) {
    writeChains(out.number(isAccepted).number(isListed).text(error), chains).number(0);
  }
  return out.finish();
}

export function readPage(message: Uint8Array, collections: number): Page {
  const from = new Reader(message);
  return {
    start: from.number(),
    position: from.bytes(),
    isMore: from.number() === 1,
    parts: Array.from({ length: collections }, () => ({
      isAccepted: from.number() === 1,
      isListed: from.number() === 1,
      error: from.text(),
      chains: readChains(from).concat(readChains(from)),
    })),
  };
}

export function headsRequest(collectionId: string, docIDs: string[]): Uint8Array {
  const out = new Writer().number(Request.HEADS).text(collectionId);
  return out.list(docIDs, (docID) => out.bytes(uuidOf(docID))).finish();
}

export function offerRequest(collectionId: string, chains: Chain[]): Uint8Array {
  return writeChains(new Writer().number(Request.OFFER).text(collectionId), chains).finish();
}

/** Compares the whole range of DocIDs. */
export function comparisonRequest(collectionId: string, fingerprint: Uint8Array): Uint8Array {
  const out = new Writer().number(Request.COMPARISON).text(collectionId).number(1);
  return out.bytes(new Uint8Array(16)).bytes(new Uint8Array()).bytes(fingerprint).finish();
}

export function isEqualResult(message: Uint8Array): boolean {
  const from = new Reader(message);
  return from.number() === 1 && from.number() === 0;
}

export function inquiryRequest(collectionId: string, chains: Chain[]): Uint8Array {
  const out = new Writer().number(Request.INQUIRY).text(collectionId).text(ALL).number(false);
  return writeChains(out, chains).finish();
}

/** What a node has of the named commits of a document. */
export type Holding = "all" | "some" | "erased";

/** Also returns whether the node has ever removed documents of the collection without a marker. */
export function readHoldings(message: Uint8Array) {
  const from = new Reader(message);
  const status = from.number();
  if (status !== 0) {
    throw new Error(status === 1 ? "the node does not exchange the collection" : from.text());
  }
  const skip = (count: number) => Array.from({ length: count }, () => from.number());
  const hasRemoved = skip(3)[2] !== 0;
  const holdings = from.list((): Holding => {
    if (from.number() === 1) {
      return "all";
    }
    const [holding, presence] = skip(2);
    from.cids();
    skip(4);
    return presence === 3 ? "erased" : holding === 0 ? "all" : "some";
  });
  return { holdings, hasRemoved };
}
