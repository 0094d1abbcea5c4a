package io.defradb.replication.protocol.push;

import io.defradb.dag.Block;
import io.defradb.db.BlockMerger;
import io.defradb.db.retention.marker.ForgottenCommits;
import io.defradb.document.DocId;
import io.defradb.multiformats.Cid;
import io.defradb.schema.CollectionVersion;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Collects the blocks of one fetch that this node may have applied and pruned. It ends the fetch
 * early, which would otherwise get the whole pruned history. Thread-safe.
 */
final class PossiblyPrunedBlocks {
  private final String collectionId;
  private final @Nullable DocId docId;
  private final int blocksMax;
  private final Set<Cid> possiblyPruned = new LinkedHashSet<>();
  private final Set<Cid> unavailable = new LinkedHashSet<>();

  /** {@code docId} is {@code null} if this node has removed nothing of the commit's document. */
  PossiblyPrunedBlocks(String collectionId, @Nullable DocId docId, int blocksMax) {
    this.collectionId = collectionId;
    this.docId = docId;
    this.blocksMax = blocksMax;
  }

  boolean arePossible() {
    return docId != null;
  }

  /** Makes a merger recognize the document's removed blocks. */
  @Nullable ForgottenCommits select(BlockMerger merger) {
    return docId == null ? null : merger.select(collectionId, docId);
  }

  /** Notes a block that is not applied, and returns whether to follow its links. */
  synchronized boolean follows(BlockMerger merger, Cid cid, Block block) {
    ForgottenCommits forgotten = select(merger);
    if (forgotten == null || !forgotten.isPossiblyPruned(cid, block.delta())) {
      return true;
    }
    possiblyPruned.add(cid);
    return possiblyPruned.size() < blocksMax;
  }

  synchronized void addUnavailable(Cid cid) {
    if (arePossible()) {
      unavailable.add(cid);
    }
  }

  /** Asks a keeper after the fetch. */
  synchronized CompletionStage<RemovedHistory.Verdict> resolve(
      RemovedHistory history, CollectionVersion collection) {
    return docId == null || (possiblyPruned.isEmpty() && unavailable.isEmpty())
        ? CompletableFuture.completedFuture(RemovedHistory.Verdict.NONE)
        : history.classifyBlocks(collection, docId, possiblyPruned, unavailable);
  }
}
