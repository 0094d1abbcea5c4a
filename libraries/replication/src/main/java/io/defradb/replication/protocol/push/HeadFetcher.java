package io.defradb.replication.protocol.push;

import io.defradb.document.DocId;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Cid;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Fetches a document's or collection's head (newest commit) and its whole history from a peer, and
 * merges them into this node's database.
 */
@FunctionalInterface
public interface HeadFetcher {
  /**
   * Completes when the commit is applied, or completely stored and waiting for its key. Must not
   * block.
   *
   * @param docId {@code null} for a commit of the collection's own chain
   * @param below known ancestors of the commit; may be empty
   */
  CompletionStage<Void> fetchAndMerge(
      String collectionId, @Nullable DocId docId, Cid head, PeerId from, List<Cid> below);

  /**
   * Fetches and merges those of many heads that are cheap to get together, and returns them. Never
   * fails and must not block. The caller passes the others to {@link #fetchAndMerge}.
   */
  default CompletionStage<Set<Cid>> fetchAndMergeAll(
      String collectionId, Map<Cid, DocId> heads, PeerId from) {
    return CompletableFuture.completedFuture(Set.of());
  }
}
