import type { Stored } from "../instance.js";

/** Names the peer's own writes, and the property of `_meta` that has a document's mark. */
export const PEER = "defradbPeer";

/**
 * Who has last written a document in RxDB:
 *
 * - `peer`: a peer with this store.
 * - `other`: a program without the peer, such as an older version of the application.
 * - `evicted`: a peer whose store is gone.
 */
export type Writer = "peer" | "other" | "evicted";

/** Every later write changes the time, while a migration keeps it. */
export function markOf(epoch: string, meta: Stored["_meta"]): string {
  return `${epoch} ${meta.lwt}`;
}

export function writerOf(epoch: string, document: Stored | undefined): Writer {
  const mark = document?._meta[PEER];
  if (document === undefined || mark === markOf(epoch, document._meta)) {
    return "peer";
  }
  if (typeof mark !== "string" || mark.startsWith(epoch)) {
    return "other";
  }
  return document._deleted ? "peer" : "evicted"; // a tombstone has no values to keep
}
