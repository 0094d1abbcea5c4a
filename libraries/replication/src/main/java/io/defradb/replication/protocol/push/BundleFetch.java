package io.defradb.replication.protocol.push;

import io.defradb.acp.Principal;
import io.defradb.dag.BlockCodec;
import io.defradb.db.Transaction;
import io.defradb.db.merge.MergeQueue;
import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.replication.protocol.push.BundleIntake.CommitBundle;
import io.defradb.replication.protocol.subdag.SubDagRequest;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Fetches the missing history of many documents per round trip, and merges them together. It stops
 * at the first failure, and if the histories are too long for memory. The caller then fetches the
 * remaining heads one by one. Thread-safe and non-blocking.
 */
final class BundleFetch {
  private static final int HEADS_PER_REQUEST = 128;
  private static final int REQUEST_BYTES_MAX = 2 << 20;

  private final DagFetch.Services services;
  private final BundleIntake intake;
  private final PeerId from;
  private final Principal assumedAuthor;
  private final Queue<CommitBundle> waiting = new ArrayDeque<>();
  private final Set<Cid> stored = ConcurrentHashMap.newKeySet();

  BundleFetch(
      DagFetch.Services services, BundleIntake intake, PeerId from, Principal assumedAuthor) {
    this.services = services;
    this.intake = intake;
    this.from = from;
    this.assumedAuthor = assumedAuthor;
  }

  /** See {@link HeadFetcher#fetchAndMergeAll}. Two requests run at a time. */
  CompletionStage<Set<Cid>> run(String collectionId, Map<Cid, DocId> heads) {
    heads.forEach((cid, docId) ->
        waiting.add(new CommitBundle(collectionId, docId, cid, new HashMap<>(), Map.of())));
    return requestRest().thenCombine(requestRest(), (one, other) -> stored);
  }

  private CompletionStage<Void> requestRest() {
    List<CommitBundle> next = new ArrayList<>();
    synchronized (waiting) {
      while (next.size() < HEADS_PER_REQUEST && !waiting.isEmpty()) {
        next.add(waiting.remove());
      }
    }
    if (next.isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    var request = new Request();
    return CompletableFuture.completedFuture(next)
        .thenComposeAsync(request::fetch, services.workers())
        .exceptionally(this::stop)
        .thenComposeAsync(fetched -> request.merge(), services.workers())
        .exceptionally(this::stop)
        .thenCompose(merged -> {
          request.release();
          return requestRest();
        });
  }

  private boolean stop(Throwable ignored) {
    synchronized (waiting) {
      waiting.clear();
    }
    return false;
  }

  /** One request, with the blocks that have arrived for it. Guarded by itself. */
  private final class Request {
    private final List<CommitBundle> bundles = new ArrayList<>();

    /** The bundle to which each linked block is added when it arrives. */
    private final Map<Cid, CommitBundle> wanted = new HashMap<>();

    private long bytes;

    synchronized CompletionStage<Boolean> fetch(List<CommitBundle> heads) {
      Set<Cid> known = new HashSet<>();
      try (Transaction transaction = services.database().begin(true)) {
        CollectionVersion collection =
            MergeQueue.collection(transaction.catalog(), heads.getFirst().collectionId());
        for (CommitBundle bundle : heads) {
          DocId docId = bundle.docId();
          if (docId != null && !transaction.merger().isStored(bundle.cid())) {
            known.addAll(IncomingCommit.heads(transaction.commits(), collection, docId));
            bundles.add(bundle);
            wanted.put(bundle.cid(), bundle);
          }
        }
      }
      if (bundles.isEmpty()) {
        return CompletableFuture.completedFuture(true);
      }
      var request =
          new SubDagRequest(bundles.stream().map(CommitBundle::cid).toList(), List.copyOf(known));
      return services
          .subDags()
          .fetch(
              from,
              request,
              blocks ->
                  CompletableFuture.completedFuture(blocks)
                      .thenApplyAsync(this::take, services.workers()))
          .thenApply(done -> true);
    }

    private synchronized boolean take(List<Bytes> blocks) {
      long before = bytes;
      for (Bytes block : blocks) {
        Cid cid = BlockCodec.cid(block.unsafeArray());
        CommitBundle bundle = wanted.remove(cid);
        if (bundle != null) {
          bundle.blocks().put(cid, block);
          bytes += block.length();
          services.memoryBudget().hold(block.length());
          if (BlockCodec.isCommit(block.unsafeArray())) {
            BlockCodec.read(block.unsafeArray())
                .below()
                .forEach(link -> wanted.putIfAbsent(link, bundle));
          }
        }
      }
      if (bytes > REQUEST_BYTES_MAX || services.memoryBudget().isFull(bytes)) {
        throw new DefraException(ErrorCode.BUSY, "too many blocks are being fetched");
      }
      return bytes > before;
    }

    synchronized CompletionStage<Boolean> merge() {
      wanted.clear(); // late blocks are ignored
      return intake
          .receive(from, bundles, assumedAuthor)
          .thenApply(receipts -> {
            for (int i = 0; i < receipts.size(); i++) {
              if (receipts.get(i).status() == Receipt.Status.STORED) {
                stored.add(bundles.get(i).cid());
              }
            }
            return true;
          });
    }

    synchronized void release() {
      wanted.clear();
      services.memoryBudget().hold(-bytes);
    }
  }
}
