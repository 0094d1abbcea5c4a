package io.defradb.db.merge;

import io.defradb.db.local.RecordKind;
import io.defradb.heap.PeerMemory;

/**
 * Limits the commits from peers that are not applied yet.
 *
 * @param queued waiting and running merges; further ones fail with BUSY
 * @param waitingCommits stored commits that wait for encryption keys
 * @param waitingBytes the size of the blocks of these commits
 * @param memory limits the heap that their fetches and merges use
 */
public record MergeLimits(int queued, long waitingCommits, long waitingBytes, PeerMemory memory) {
  public static final MergeLimits DEFAULT =
      new MergeLimits(10_000, RecordKind.WAIT_FOR_KEYS.max(), 2L << 30, PeerMemory.ofProcess());
}
