package io.defradb.replication.protocol.docsync;

import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.transport.EventLoop;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.replication.protocol.topic.RequestReplyTopics;
import io.defradb.retry.Backoff;
import io.defradb.schedule.Outcome;
import io.defradb.schedule.Scheduler;
import io.defradb.schedule.Task;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Requests the heads (newest commits) of documents from one peer, to find out which commits that
 * peer has merged. It uses the protocol of document sync. Thread-safe and non-blocking.
 */
@SuppressWarnings("FutureReturnValueIgnored") // the caller handles the result
public record PeerHeads(RequestReplyTopics topics, Scheduler scheduler) {
  private static final Duration ANSWER_LIMIT = Duration.ofSeconds(2);

  private static final Backoff POLLS =
      Backoff.doubling(Duration.ofMillis(50), Duration.ofSeconds(2));

  /**
   * Returns the heads, without documents that the peer lacks. Empty if the peer does not respond.
   */
  public CompletionStage<Map<DocId, List<Cid>>> request(PeerId peer, Collection<DocId> docIds) {
    return require(peer, docIds).exceptionally(unavailable -> Map.of());
  }

  /** Returns the heads like {@link #request}, but fails if the peer does not respond. */
  public CompletionStage<Map<DocId, List<Cid>>> require(PeerId peer, Collection<DocId> docIds) {
    var answer = new CompletableFuture<Map<DocId, List<Cid>>>();
    Bytes request = new SyncRequest(List.copyOf(docIds)).encode();
    try {
      RequestReplyTopics.Request openRequest =
          topics.request(DocumentSync.TOPIC, request, new Answer(peer, answer), peer::equals);
      EventLoop.Timer limit =
          scheduler
              .loop()
              .schedule(
                  ANSWER_LIMIT,
                  () ->
                      answer.completeExceptionally(
                          new DefraException(
                              ErrorCode.PEER_TIMEOUT,
                              "the peer does not respond to document sync; it needs pubsub enabled")));
      answer.whenComplete((heads, failure) -> {
        limit.cancel();
        openRequest.close();
      });
    } catch (DefraException busy) {
      answer.completeExceptionally(busy);
    }
    return answer;
  }

  private record Answer(PeerId peer, CompletableFuture<Map<DocId, List<Cid>>> answer)
      implements RequestReplyTopics.Listener {
    @Override
    public void answered(PeerId from, Bytes data) {
      if (from.equals(peer)) {
        try {
          answer.complete(SyncReply.decode(data).heads());
        } catch (DefraException malformed) {
          answer.completeExceptionally(malformed);
        }
      }
    }

    @Override
    public void failed(PeerId from, String error) {
      if (from.equals(peer)) {
        answer.completeExceptionally(
            new DefraException(ErrorCode.PEER_FAULT, "document sync failed", "Error", error));
      }
    }
  }

  /** Completes when the peer has merged a commit as a head. Fails with PEER_TIMEOUT. */
  public CompletionStage<Void> await(PeerId peer, DocId docId, Cid head, Duration limit) {
    var merged = new CompletableFuture<Void>();
    long end = scheduler.loop().nanoTime() + limit.toNanos();
    Task.Job poll =
        () ->
            request(peer, List.of(docId))
                .thenApply(heads -> {
                  if (heads.getOrDefault(docId, List.of()).contains(head)) {
                    merged.complete(null);
                  } else if (scheduler.loop().nanoTime() - end >= 0) {
                    merged.completeExceptionally(
                        new DefraException(
                            ErrorCode.PEER_TIMEOUT, "the peer has not merged the commit in time"));
                  }
                  return merged.isDone() ? Outcome.DONE : Outcome.RETRY;
                });
    scheduler.task("Awaiting a merge", peer, POLLS, poll).request();
    return merged;
  }
}
