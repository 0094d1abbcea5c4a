package io.defradb.db.merge;

import io.defradb.document.DocId;
import io.defradb.multiformats.Cid;
import java.time.Instant;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A commit received from a peer that cannot be merged yet because blocks or encryption keys are
 * missing.
 *
 * @param cid of the commit
 * @param docId {@code null} for a commit of the collection's own chain
 * @param peerId the peer that sent it last
 * @param reason what kind of block is missing
 * @param missing some of the missing blocks, at most {@value #NAMED_MAX}
 * @param since when it was first received
 * @param isTrusted whether permission checks are skipped, see {@link MergeRequest#assumedAuthor}
 * @param bytes the size of the blocks of a commit that waits for keys; 0 if it is unknown
 */
public record PendingCommit(
    Cid cid,
    String collectionId,
    @Nullable DocId docId,
    String peerId,
    Reason reason,
    Set<Cid> missing,
    Instant since,
    boolean isTrusted,
    long bytes) {
  static final int NAMED_MAX = 32;

  public enum Reason {
    BLOCKS,
    KEYS
  }

  public PendingCommit {
    missing = Set.copyOf(missing);
  }
}
