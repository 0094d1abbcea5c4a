package io.defradb.replication.protocol.docsync;

import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.replication.protocol.push.HeadFetcher;
import io.defradb.replication.protocol.topic.RequestReplyTopics;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Runs one request to synchronize documents from all connected peers: collects the heads (newest
 * commits) that the peers report, and fetches and merges them.
 */
final class SyncOperation implements RequestReplyTopics.Listener {
  /** Maximum number of heads in all responses together; a document usually has a few. */
  private static final int HEADS_MAX = 100_000;

  /** Heads fetched concurrently; the number accepted from one peer is limited. */
  private static final int AT_ONCE = 32;

  private final String collectionId;
  private final Set<DocId> pending;
  private final HeadFetcher fetcher;
  private final CompletableFuture<Void> end = new CompletableFuture<>();
  private final Set<DocId> reported = new HashSet<>();
  private final Set<Cid> heads = new HashSet<>();
  private final Queue<Head> waiting = new ArrayDeque<>();
  private boolean isFetching;
  private final List<Head> underWay = new ArrayList<>();
  private final Map<Cid, Throwable> failures = new HashMap<>();

  /** A head to fetch. */
  private record Head(DocId docId, Cid cid, PeerId peer) {}

  SyncOperation(String collectionId, List<DocId> docIds, HeadFetcher fetcher) {
    this.collectionId = collectionId;
    this.pending = Set.copyOf(docIds);
    this.fetcher = fetcher;
  }

  CompletableFuture<Void> end() {
    return end;
  }

  @Override
  public void answered(PeerId peer, Bytes data) {
    SyncReply reply;
    try {
      reply = SyncReply.decode(data);
    } catch (DefraException malformed) {
      return;
    }
    reply.heads().forEach((docId, cids) -> report(peer, docId, cids));
    endWhenDone();
  }

  private void report(PeerId peer, DocId docId, List<Cid> cids) {
    if (!pending.contains(docId)) {
      return;
    }
    synchronized (this) {
      for (Cid cid : cids) {
        if (heads.size() + failures.size() < HEADS_MAX && heads.add(cid)) {
          waiting.add(new Head(docId, cid, peer));
        }
      }
      reported.add(docId);
    }
    fetchWaiting();
  }

  private void fetchWaiting() {
    synchronized (this) {
      if (isFetching) {
        return; // a fetch completed immediately; the loop below continues
      }
      isFetching = true;
    }
    for (Head head = next(); head != null; head = next()) {
      Head begun = head;
      fetcher
          .fetchAndMerge(collectionId, head.docId, head.cid, head.peer, List.of())
          .whenComplete((done, problem) -> fetched(begun, problem));
    }
  }

  /** Returns the next head to fetch, or {@code null} if there is none at the moment. */
  private synchronized @Nullable Head next() {
    if (underWay.size() >= AT_ONCE || waiting.isEmpty() || end.isDone()) {
      isFetching = false;
      return null;
    }
    Head head = waiting.remove();
    underWay.add(head);
    return head;
  }

  /** Returns the peers from which heads are being fetched. */
  synchronized List<PeerId> senders() {
    return underWay.stream().map(Head::peer).toList();
  }

  /**
   * Handles the end of a fetch. After a failure, the head is fetched from the next peer that
   * reports it.
   */
  private void fetched(Head head, @Nullable Throwable problem) {
    synchronized (this) {
      underWay.remove(head);
      if (problem == null) {
        failures.remove(head.cid);
      } else {
        failures.put(head.cid, problem);
        heads.remove(head.cid);
      }
    }
    fetchWaiting();
    endWhenDone();
  }

  private void endWhenDone() {
    boolean isDone;
    synchronized (this) {
      isDone = isIdle() && failures.isEmpty() && reported.containsAll(pending);
    }
    if (isDone) {
      end.complete(null);
    }
  }

  /** Guarded by this. */
  private boolean isIdle() {
    return underWay.isEmpty() && waiting.isEmpty();
  }

  /** Ends the operation. Running fetches continue. */
  void timeOut() {
    Throwable reason;
    boolean hasAny;
    List<String> absent;
    synchronized (this) {
      absent =
          pending.stream()
              .filter(docId -> !reported.contains(docId))
              .map(DocId::text)
              .sorted()
              .toList();
      reason = failures.isEmpty() ? null : failures.values().iterator().next();
      hasAny = !reported.isEmpty() && isIdle();
    }
    if (reason == null && hasAny && absent.isEmpty()) {
      end.complete(null);
    } else if (reason == null && hasAny) {
      end.completeExceptionally(
          new DefraException(
              ErrorCode.PEER_TIMEOUT,
              "timeout while syncing doc: no peer has some of the documents; the others have arrived",
              "Missing",
              absent.size(),
              "First",
              absent.getFirst()));
    } else {
      end.completeExceptionally(
          reason != null
              ? reason
              : new DefraException(ErrorCode.PEER_TIMEOUT, "timeout while syncing doc"));
    }
  }
}
