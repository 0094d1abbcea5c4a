package io.defradb.replication.protocol.docsync;

import io.defradb.acp.Principal;
import io.defradb.db.Database;
import io.defradb.document.DocId;
import io.defradb.libp2p.host.ProgressTimeout;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.transport.EventLoop;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.replication.DocumentHeads;
import io.defradb.replication.FetchedDocument;
import io.defradb.replication.gate.Check;
import io.defradb.replication.gate.PeerAccess;
import io.defradb.replication.protocol.push.HeadFetcher;
import io.defradb.replication.protocol.rpc.Protocol;
import io.defradb.replication.protocol.rpc.ProtocolServer;
import io.defradb.replication.protocol.topic.RequestReplyTopics;
import io.defradb.retry.Backoff;
import io.defradb.schedule.Outcome;
import io.defradb.schedule.Scheduler;
import io.defradb.schedule.Task;
import io.defradb.schema.CollectionVersion;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Synchronizes chosen documents on demand: requests their newest commits from all connected peers
 * on a pub/sub topic, fetches them, and responds to such requests. Thread-safe and non-blocking.
 *
 * @param sinceProgress returns the time since data last moved to or from a connected peer
 * @param ownersFetcher fetches documents on behalf of their owner
 */
@SuppressWarnings("FutureReturnValueIgnored") // failures are sent to the caller
public record DocumentSync(
    Database database,
    RequestReplyTopics topics,
    PeerId self,
    Function<PeerId, Optional<Duration>> sinceProgress,
    HeadFetcher fetcher,
    HeadFetcher ownersFetcher,
    Scheduler scheduler) {
  static final String TOPIC = "doc-sync";

  /** Delay before a request is repeated, because messages can be lost and new peers lack it. */
  private static final Duration FIRST_PAUSE = Duration.ofSeconds(1);

  private static final Backoff REPEATS =
      Backoff.doubling(Duration.ofSeconds(2), Duration.ofMinutes(5));

  /** Returns the server, which must be served before a {@link #sync}. */
  public ProtocolServer.OfRequests<?, ?> server() {
    return new HeadServer(self);
  }

  /**
   * Requests documents from all connected peers and fetches them. Completes when all requested
   * documents were found and fetched. The timeout is extended while data moves to or from a peer
   * that is sending a document. Fails with PEER_TIMEOUT ({@code timeout while syncing doc}) if a
   * document is missing then, or with the error of the last fetch.
   */
  public CompletionStage<Void> sync(String collectionId, List<DocId> docIds, Duration timeout) {
    var operation = new SyncOperation(collectionId, docIds, fetcher);
    Bytes message = new SyncRequest(docIds).encode();
    RequestReplyTopics.Request request = topics.request(TOPIC, message, operation);
    Task repeats =
        scheduler.task(
            "Repeating a document sync",
            REPEATS,
            () -> {
              topics.publish(TOPIC, message);
              return Outcome.RETRY.now();
            });
    repeats.request(FIRST_PAUSE);
    EventLoop.Timer timer =
        ProgressTimeout.start(
            scheduler.loop(),
            timeout,
            () ->
                operation.senders().stream()
                    .flatMap(peer -> sinceProgress.apply(peer).stream())
                    .min(Comparator.naturalOrder()),
            operation::timeOut);
    operation
        .end()
        .whenComplete((done, failure) -> {
          timer.cancel();
          repeats.close();
          request.close();
        });
    return operation.end();
  }

  /**
   * Fetches documents with known heads from one peer. Never fails, except for malformed IDs.
   *
   * @param collection an active collection of this node
   * @param owner becomes the owner of protected documents that are new on this node; if anonymous,
   *     these documents are accessible to everyone
   */
  public CompletionStage<List<FetchedDocument>> fetch(
      PeerId peer, CollectionVersion collection, List<DocumentHeads> documents, Principal owner) {
    HeadFetcher used = owner.isAnonymous() ? fetcher : ownersFetcher;
    return new PeerFetch(database, used, scheduler.workers(), peer, collection, documents)
        .run(owner);
  }

  /** Responds to the requests of a document sync with the heads that their sender may see. */
  private record HeadServer(PeerId self)
      implements ProtocolServer.OfRequests<PeerAccess, SyncRequest> {
    @Override
    public Protocol<PeerAccess, SyncRequest> protocol() {
      return new Protocol<>(
          Protocol.Transport.TOPIC, TOPIC, Protocol.Limits.SHARED, SyncRequest::decode, Check.VIEW);
    }

    @Override
    public CompletionStage<Bytes> respond(PeerAccess sender, SyncRequest request) {
      return sender.read(view -> {
        Map<DocId, List<Cid>> found = new LinkedHashMap<>();
        request.docIds().forEach(docId -> found.put(docId, view.heads(docId)));
        found.values().removeIf(List::isEmpty);
        return new SyncReply(found, self.toString()).encode();
      });
    }
  }
}
