package io.defradb.db.retention.marker;

import io.defradb.crdt.Delta;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.multiformats.Cid;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes the blocks of one document that this node has applied and then removed.
 *
 * @param cut {@code null} if the history is whole
 * @param eviction {@code null} if the document is not evicted
 */
public record ForgottenCommits(
    DocumentMarkers markers,
    @Nullable HistoryCut cut,
    @Nullable Eviction eviction,
    boolean isErased) {
  /** Reads the markers of a document. */
  public static ForgottenCommits of(DocumentMarkers markers) {
    return new ForgottenCommits(markers, markers.cut(), markers.eviction(), markers.isErased());
  }

  public boolean isEmpty() {
    return cut == null && eviction == null && !isErased;
  }

  /** Returns whether the evicted history is being applied again. */
  public boolean isReturning() {
    return eviction != null && eviction.isReturning();
  }

  /**
   * Returns the commits whose histories are fetched and merged for a received commit. An evicted
   * document returns with all its heads or not at all, because it would otherwise show an outdated
   * state. A commit below these heads therefore brings nothing back.
   */
  public List<Cid> tips(Cid commit) {
    if (eviction == null
        || eviction.state() != Eviction.State.RETURNING
        || !eviction.contains(commit)) {
      return List.of(commit);
    }
    return eviction.heads().contains(commit) ? eviction.heads() : List.of();
  }

  /**
   * Returns whether a block must neither be fetched nor applied. That holds for all blocks of an
   * erased document.
   */
  public boolean contains(Cid block) {
    return isErased
        || (eviction != null && !isReturning() && eviction.contains(block))
        || cutHeight(block) > 0;
  }

  /** Returns the height of a block with a fingerprint; not above 0 for all others. */
  public long cutHeight(Cid block) {
    return cut == null ? DocumentMarkers.NONE : markers.fingerprint(block);
  }

  /** Returns whether only a keeper can tell if a block that is not stored was applied. */
  public boolean isPossiblyPruned(Cid block, Delta delta) {
    return cut != null && cut.covers(delta) && markers.fingerprint(block) == DocumentMarkers.NONE;
  }

  /** Returns whether a commit can be applied only after the evicted history has returned. */
  public boolean needsReturn(Cid commit) {
    return eviction != null && !eviction.contains(commit);
  }

  /** Returns the error for a commit that is possibly pruned, or that needs the evicted history. */
  public DefraException waitsForKeeper() {
    return new DefraException(
        ErrorCode.UNAVAILABLE,
        (eviction == null
                ? "the commit is older than the history that the receiving node has kept"
                : "the receiving node has evicted the document")
            + ", and waits for a keeper with its history",
        "DocID",
        markers.docId());
  }
}
