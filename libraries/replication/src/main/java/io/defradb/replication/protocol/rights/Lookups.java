package io.defradb.replication.protocol.rights;

import io.defradb.acp.DocumentRights;
import io.defradb.document.DocId;
import io.defradb.error.Causes;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.gate.RightsEntry;
import io.defradb.replication.gate.reader.RightsPage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Requests the rights of documents whose commits a peer has delivered. Documents that arrive during
 * a request share the next one. Thread-safe and non-blocking.
 */
@SuppressWarnings("FutureReturnValueIgnored") // every result is passed to the waiting lookups
final class Lookups {
  private static final int BATCH_MAX = 512;

  private final RightsContext context;
  private final RightsReceiver receiver;

  /** The lookups of each peer that has a running request. Guarded by itself. */
  private final Map<PeerId, Deque<Waiting>> queues = new HashMap<>();

  private record Waiting(
      String collectionId, DocId docId, CompletableFuture<Optional<DocumentRights>> result) {}

  Lookups(RightsContext context, RightsReceiver receiver) {
    this.context = context;
    this.receiver = receiver;
  }

  /**
   * Stores the peer's rights of a document if they are accepted, and returns them; empty if the
   * peer states none.
   */
  CompletableFuture<Optional<DocumentRights>> request(
      PeerId peer, String collectionId, DocId docId) {
    var waiting = new Waiting(collectionId, docId, new CompletableFuture<>());
    boolean isFirst;
    synchronized (queues) {
      isFirst = !queues.containsKey(peer);
      queues.computeIfAbsent(peer, _ -> new ArrayDeque<>()).add(waiting);
    }
    if (isFirst) {
      sendNext(peer);
    }
    return waiting.result;
  }

  private void sendNext(PeerId peer) {
    List<Waiting> batch = new ArrayList<>();
    synchronized (queues) {
      Deque<Waiting> queue = Objects.requireNonNull(queues.get(peer));
      if (queue.isEmpty()) {
        queues.remove(peer);
        return;
      }
      String collectionId = queue.element().collectionId;
      while (batch.size() < BATCH_MAX
          && !queue.isEmpty()
          && queue.element().collectionId.equals(collectionId)) {
        batch.add(queue.remove());
      }
    }
    List<DocId> docIds = batch.stream().map(Waiting::docId).distinct().toList();
    send(peer, batch.getFirst().collectionId, docIds, new HashMap<>())
        .whenComplete((stated, failure) -> {
          context.host().loop().execute(() -> sendNext(peer));
          for (Waiting waiting : batch) {
            if (failure == null) {
              waiting.result.complete(Optional.ofNullable(stated.get(waiting.docId)));
            } else {
              waiting.result.completeExceptionally(failure);
            }
          }
        });
  }

  /** Adds the rights that the peer states to {@code stated}, and returns it. */
  private CompletionStage<Map<DocId, DocumentRights>> send(
      PeerId peer, String collectionId, List<DocId> docIds, Map<DocId, DocumentRights> stated) {
    return new RightsRequest.Lookup(collectionId, docIds)
        .send(context.host(), peer)
        .exceptionallyCompose(Lookups::emptyIfUnsupported)
        .thenCompose(page -> context.identifyRelay(peer, page))
        .thenComposeAsync(
            page -> {
              List<RightsEntry> entries =
                  page.entries().stream()
                      .filter(entry -> entry.collectionId().equals(collectionId))
                      .filter(entry -> docIds.contains(entry.docId()))
                      .toList();
              receiver.receive(peer, entries);
              entries.forEach(entry -> stated.put(entry.docId(), entry.rights()));
              if (!page.isMore() || entries.isEmpty()) {
                return CompletableFuture.completedFuture(stated);
              }
              int next = docIds.indexOf(entries.getLast().docId()) + 1;
              return send(peer, collectionId, docIds.subList(next, docIds.size()), stated);
            },
            context.workers());
  }

  private static CompletionStage<RightsPage> emptyIfUnsupported(Throwable failure) {
    return Causes.hasCode(failure, ErrorCode.PROTOCOL_NOT_SPOKEN)
        ? CompletableFuture.completedFuture(RightsPage.EMPTY)
        : CompletableFuture.failedFuture(failure);
  }
}
