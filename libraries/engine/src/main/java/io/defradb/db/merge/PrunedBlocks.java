package io.defradb.db.merge;

import io.defradb.dag.Block;
import io.defradb.db.account.Notice;
import io.defradb.db.account.NoticeStore;
import io.defradb.db.retention.marker.DocumentMarkers;
import io.defradb.db.retention.marker.Eviction;
import io.defradb.db.retention.marker.ForgottenCommits;
import io.defradb.db.retention.marker.MarkerIndex;
import io.defradb.db.retention.marker.Markers;
import io.defradb.document.DocId;
import io.defradb.multiformats.Cid;
import io.defradb.schema.CollectionVersion;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes the blocks of the merged document that retention or erasure has removed from this
 * node, so that they are not applied twice. Not thread-safe.
 */
final class PrunedBlocks {
  private final Markers markers;
  private final NoticeStore account;

  /** The removed blocks of the selected document; {@code null} if none is selected. */
  private @Nullable ForgottenCommits forgotten;

  PrunedBlocks(Markers markers, NoticeStore account) {
    this.markers = markers;
    this.account = account;
  }

  void deselect() {
    forgotten = null;
  }

  /** See {@link ForgottenCommits#contains}. */
  boolean contains(Cid cid) {
    return forgotten != null && forgotten.contains(cid);
  }

  /** Throws UNAVAILABLE if a commit can be applied only after the evicted history has returned. */
  void requireHistory(Cid commit) {
    if (forgotten != null && forgotten.needsReturn(commit)) {
      throw forgotten.waitsForKeeper();
    }
  }

  /** See {@link ForgottenCommits#tips}. */
  List<Cid> tips(Cid commit) {
    return forgotten == null ? List.of(commit) : forgotten.tips(commit);
  }

  /** Deletes the record that a keeper has classified an applied block as new. */
  void noteApplied(Cid cid) {
    if (forgotten != null && forgotten.cutHeight(cid) == DocumentMarkers.NEW) {
      forgotten.markers().deleteFingerprint(cid);
    }
  }

  /** See {@link io.defradb.db.BlockMerger#select}. */
  ForgottenCommits select(String collectionId, DocId docId) {
    forgotten = ForgottenCommits.of(markers.of(collectionId, docId));
    return forgotten;
  }

  /** Throws PEER_FAULT if a commit of another document leads to a document with removed blocks. */
  void requireSelected(CollectionVersion collection, DocId docId) {
    boolean isSelected = forgotten != null && forgotten.markers().docId().equals(docId);
    if (!isSelected
        && !ForgottenCommits.of(markers.of(collection.collectionId(), docId)).isEmpty()) {
      throw MergeSource.fault("a parent belongs to another document");
    }
  }

  /**
   * Throws UNAVAILABLE if a block may have been applied and pruned, so that it would count twice.
   */
  void requireNew(Cid cid, Block block) {
    if (forgotten != null && forgotten.isPossiblyPruned(cid, block.delta())) {
      throw forgotten.waitsForKeeper();
    }
  }

  /** See {@link ForgottenCommits#cutHeight}. */
  long cutHeight(Cid cid) {
    return forgotten == null ? DocumentMarkers.NONE : forgotten.cutHeight(cid);
  }

  /** Returns whether old commits of the document were pruned. */
  boolean isCut() {
    return forgotten != null && forgotten.cut() != null;
  }

  /**
   * Returns whether the merge applies an evicted history again, which this node has accepted
   * before.
   */
  boolean isReturning() {
    return forgotten != null && forgotten.isReturning();
  }

  /**
   * Records the progress of a returning history, and ends the return once all heads are applied.
   * Until then the document shows an older state, so the account lists it.
   *
   * @param commits the number of commits that this merge has applied
   * @param stages the ancestors that are merged next
   */
  void advanceReturn(
      CollectionVersion collection, int commits, List<Cid> stages, Predicate<Cid> isApplied) {
    ForgottenCommits selected = forgotten;
    if (selected == null || !selected.isReturning()) {
      return;
    }
    Eviction eviction = Objects.requireNonNull(selected.eviction());
    if (eviction.heads().stream().allMatch(isApplied)) {
      endReturn(collection, selected.markers(), eviction);
    } else if (commits > 0) {
      selected.markers().put(eviction.withParts(stages));
      if (eviction.state() != Eviction.State.RETURNING_IN_PARTS) {
        account.add(Notice.PARTLY_RETURNED, collection.name(), List.of(selected.markers().docId()));
      }
    }
  }

  /** Deletes the marker of a document that has returned, and is therefore not lost. */
  void endReturn(CollectionVersion collection, DocumentMarkers document, Eviction marker) {
    document.delete(MarkerIndex.EVICTION);
    if (marker.state() == Eviction.State.RETURNING_IN_PARTS) {
      account.subtract(Notice.PARTLY_RETURNED, collection.name(), List.of(document.docId()));
    }
    if (marker.isLost()) {
      account.subtract(Notice.KEEPER_LOST, collection.name(), List.of(document.docId()));
    }
  }
}
