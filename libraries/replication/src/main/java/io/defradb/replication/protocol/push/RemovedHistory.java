package io.defradb.replication.protocol.push;

import io.defradb.db.DocumentSummary;
import io.defradb.db.Transaction;
import io.defradb.document.DocId;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Cid;
import io.defradb.schema.CollectionVersion;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/**
 * Obtains from keepers what a commit needs of an evicted or cut document. Its methods read the
 * store. Thread-safe.
 */
public interface RemovedHistory {

  /**
   * Completes when a commit of an evicted document is known to be old, or when the document has
   * returned.
   */
  CompletionStage<Void> prepare(CollectionVersion collection, DocId docId, Cid commit, PeerId from);

  /** A keeper's findings about the blocks of a fetch. */
  enum Verdict {
    /** The fetched blocks can be merged. */
    NONE,
    /** The keeper's result is stored, and the fetch begins again. */
    STORED,
    /** No keeper has the history any more, so only a summary helps. */
    UNKNOWN
  }

  /**
   * Asks a keeper which blocks this node has applied and pruned.
   *
   * @param possiblyPruned received blocks within the horizon of the cut
   * @param unavailable linked blocks that no peer has sent
   */
  CompletionStage<Verdict> classifyBlocks(
      CollectionVersion collection, DocId docId, Set<Cid> possiblyPruned, Set<Cid> unavailable);

  /**
   * Returns the number of a document's new commits above which this node prefers the sender's
   * summary; empty if it needs all commits.
   */
  default OptionalLong commitsMax(
      Transaction transaction, CollectionVersion collection, PeerId sender) {
    return OptionalLong.empty();
  }

  /** Requests the newest state of a document as a summary, also if no history is cut. */
  default CompletionStage<DocumentSummary> shortcut(
      CollectionVersion collection, DocId docId, Cid commit, PeerId from) {
    return summary(collection, docId, commit, from, true);
  }

  /**
   * Requests the summary of a document from the sender of a commit. Fails if it gives none.
   *
   * @param isNewest see {@link io.defradb.db.retention.summary.SummaryRequest#of}
   */
  CompletionStage<DocumentSummary> summary(
      CollectionVersion collection, DocId docId, Cid commit, PeerId from, boolean isNewest);
}
