package io.defradb.replication.protocol.fieldkey;

import io.defradb.crdt.Delta;
import io.defradb.dag.Block;
import io.defradb.dag.SealedBlocks;
import io.defradb.db.BlockMerger;
import io.defradb.db.Transaction;
import io.defradb.db.merge.MergeRequest;
import io.defradb.db.merge.SenderRights;
import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.heap.PeerMemory;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.replication.protocol.fieldkey.KeyMessages.SentKey;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Holds the keys that the sender of some commits has given, and stores them in the transaction of
 * the merge. A node that may read a field therefore shows no null between two of its values, and
 * acknowledges a commit only together with its keys.
 */
record DeliveredKeys(KeyContext context, PeerId sender, Map<DocId, List<SentKey>> keys) {
  /** Limits the search of one delivery. Older keys are fetched after the merge. */
  private static final int BLOCKS_MAX = Math.min(50_000, PeerMemory.ofProcess().trackedBlocks());

  /**
   * Requests the keys for commits of one peer. Fails with BUSY, so that the delivery is repeated.
   */
  static CompletableFuture<DeliveredKeys> request(KeyContext context, List<MergeRequest> requests) {
    var delivered =
        new DeliveredKeys(
            context, PeerId.parse(requests.getFirst().peerId()), new ConcurrentHashMap<>());
    return CompletableFuture.allOf(
            requests.stream()
                .collect(Collectors.groupingBy(MergeRequest::collectionId))
                .entrySet()
                .stream()
                .map(group -> delivered.add(group.getKey(), group.getValue()))
                .toArray(CompletableFuture<?>[]::new))
        .handleAsync(
            (done, failure) -> {
              if (failure != null) {
                throw busy(failure);
              }
              return delivered;
            },
            context.workers());
  }

  static DefraException busy(Throwable failure) {
    return new DefraException(
        ErrorCode.BUSY, "the keys of protected fields have not arrived", failure.getCause());
  }

  private CompletableFuture<Void> add(String collectionId, List<MergeRequest> requests) {
    return context
        .read(collectionId, (transaction, collection) -> needed(transaction, collection, requests))
        .thenCompose(needed -> new KeyClient(context).request(sender, collectionId, needed))
        .thenAcceptAsync(
            sent -> {
              new KeyClient(context).keepReturning(sender, collectionId, sent);
              keys.putAll(sent.stream().collect(Collectors.groupingBy(key -> key.block().docId())));
            },
            context.workers());
  }

  /** Lists the keys of the unapplied commits, whose blocks were just fetched or are pending. */
  private static List<Cid> needed(
      Transaction transaction, CollectionVersion collection, List<MergeRequest> requests) {
    BlockMerger merger = transaction.merger();
    List<Cid> needed = new ArrayList<>();
    Set<Cid> seen = new HashSet<>();
    for (MergeRequest request : requests) {
      Deque<Cid> open = new ArrayDeque<>(List.of(request.cid()));
      while (!open.isEmpty() && seen.size() < BLOCKS_MAX) {
        Cid cid = open.remove();
        Block block =
            seen.add(cid) && !merger.isApplied(cid)
                ? block(transaction, merger, request, cid)
                : null;
        if (block != null && SealedBlocks.isSealed(block)) {
          needed.add(Objects.requireNonNull(block.encryption()));
        } else if (block != null) {
          open.addAll(block.heads());
          block.links().stream()
              .filter(link ->
                  block.delta() instanceof Delta.Collection || collection.isSecret(link.name()))
              .forEach(link -> open.add(link.cid()));
        }
      }
    }
    return needed;
  }

  private static @Nullable Block block(
      Transaction transaction, BlockMerger merger, MergeRequest request, Cid cid) {
    Bytes raw =
        request.fetched().containsKey(cid)
            ? request.fetched().get(cid)
            : transaction.commits().raw(cid);
    try {
      return raw == null ? null : merger.decode(cid, raw);
    } catch (DefraException malformed) {
      return null; // the merge reports it
    }
  }

  /** Returns rights that store a document's keys as soon as they have stored its owner. */
  SenderRights storingAfter(SenderRights rights) {
    return rights.andThen((transaction, collection, docId) ->
        new KeyClient(context)
            .keep(transaction, collection, sender, keys.getOrDefault(docId, List.of())));
  }
}
