package io.defradb.replication.job.announce;

import io.defradb.db.Transaction;
import io.defradb.document.DocId;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Cid;
import io.defradb.replication.job.announce.LocalChanges.Newest;
import io.defradb.replication.job.announce.SubscriberCatchUp.Services;
import io.defradb.replication.protocol.push.PushLog;
import io.defradb.retry.Backoff;
import io.defradb.schedule.Outcome;
import io.defradb.schedule.Task;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Pushes to one connected, subscribing peer the commits that the peer has missed. It finds them by
 * comparing the documents that this node has changed with the peer's. Each step handles some
 * documents of the log. While too many are unacknowledged, the log is not read further. One step
 * runs at a time.
 */
final class CatchUpTask {

  /** Maximum number of documents in a step, and of unacknowledged ones. */
  private static final int DOCUMENTS_MAX = 1024;

  /**
   * Delay before the first step. A Go node that starts connects first, and can take seconds to
   * announce its subscriptions. Changes that are compared earlier would count as not subscribed.
   */
  private static final Duration FIRST_PAUSE = Duration.ofSeconds(10);

  /** Pause between steps while there is more to compare. */
  private static final Duration SHORT_PAUSE = Duration.ofSeconds(1);

  private static final Duration PAUSE = Duration.ofSeconds(30);

  /** The backoff after a failure, and while the subscriber acknowledges nothing. */
  private static final Backoff BACKOFF = Backoff.doubling(Duration.ofSeconds(2), PAUSE);

  private final PeerId peer;
  private final Services services;
  private final Task task;

  /** The pushes since the subscriber has connected, by the name of the document or collection. */
  private final Map<String, Push> pushes = new HashMap<>();

  private @Nullable SubscriberProgress stored;
  private SubscriberProgress progress = new SubscriberProgress(0, Set.of());

  /**
   * The newest log entry at the previous step. Later ones may still be on their way to the
   * subscriber. It is -1 before the stored progress is read.
   */
  private long announced = -1;

  /**
   * The last push of a document or collection. A subscriber acknowledges commits before it merges
   * them, and does not merge those without a key. Therefore a document's heads are compared again,
   * and the push is repeated, but only a few times.
   *
   * @param acknowledgements number of earlier pushes that were acknowledged without effect
   */
  private record Push(CompletableFuture<Void> result, int acknowledgements) {
    private static final int ACKNOWLEDGEMENTS_MAX = 3;

    boolean isAcknowledged() {
      return result.state() == Future.State.SUCCESS;
    }

    boolean isLast() {
      return isAcknowledged() && acknowledgements + 1 >= ACKNOWLEDGEMENTS_MAX;
    }
  }

  /** The changes that a step compares. */
  private record Step(long seq, boolean isMore, List<Newest> changes) {}

  CatchUpTask(PeerId peer, Services services) {
    this.peer = peer;
    this.services = services;
    this.task =
        services.scheduler().task("Comparing a subscriber's documents", peer, BACKOFF, this::step);
  }

  /** Starts with the changes after those that the subscriber is known to have. */
  void start() {
    task.request();
  }

  void stop() {
    task.close();
  }

  private Outcome begin() {
    try (Transaction transaction = services.database().begin(true)) {
      progress = SubscriberProgress.read(transaction, peer);
      announced = transaction.log().newestSeq();
    }
    if (!services.hasHeadExchange().test(peer)) {
      store(); // so that a new subscriber is known even if it disconnects before the first step
    }
    return new Outcome.Repeat(FIRST_PAUSE);
  }

  private void store() {
    if (!progress.equals(stored)) {
      progress.write(services.database(), peer);
      stored = progress;
    }
  }

  private CompletionStage<Outcome> step() {
    if (announced < 0) {
      return begin().now();
    }
    if (services.hasHeadExchange().test(peer)) {
      return Outcome.DONE.now();
    }
    Step step = read();
    return subscribed(step.changes)
        .thenCompose(changes ->
            heads(changes)
                .thenApplyAsync(heads -> compared(step, changes, heads), services.scheduler()));
  }

  private Step read() {
    Set<String> names = new LinkedHashSet<>(progress.lacking());
    names.removeIf(name -> pushes.containsKey(name) && pushes.get(name).isLast());
    pushes.keySet().retainAll(names);
    try (Transaction transaction = services.database().beginSynced()) {
      LocalChanges next =
          LocalChanges.read(transaction, progress.seq(), announced, DOCUMENTS_MAX - names.size());
      boolean isMore = next.seq() < announced;
      announced = transaction.log().newestSeq();
      names.addAll(next.names());
      List<Newest> changes = new ArrayList<>();
      for (String name : names) {
        LocalChanges.newest(transaction, name, services.host().id())
            .filter(newest -> isShared(transaction, newest.log()))
            .ifPresent(changes::add);
      }
      return new Step(next.seq(), isMore, changes);
    }
  }

  /**
   * Returns whether a document may be named to the peer. A collection's heads are not requested.
   */
  private boolean isShared(Transaction transaction, PushLog log) {
    DocId docId = log.docId();
    return docId == null || services.subscribers().isShared(transaction, peer, docId);
  }

  /** Returns the changes to which the peer subscribes, by itself or as part of a collection. */
  private CompletionStage<List<Newest>> subscribed(List<Newest> changes) {
    Set<String> ids = new HashSet<>();
    changes.forEach(next -> Collections.addAll(ids, next.log().collectionId(), next.log().chain()));
    return services
        .topics()
        .subscriptions(peer, ids)
        .thenApply(found -> changes.stream().filter(next -> isAmong(next.log(), found)).toList());
  }

  private static boolean isAmong(PushLog log, Set<String> ids) {
    return ids.contains(log.collectionId()) || ids.contains(log.chain());
  }

  private CompletionStage<Map<DocId, List<Cid>>> heads(List<Newest> changes) {
    List<DocId> documents =
        changes.stream().flatMap(next -> Stream.ofNullable(next.log().docId())).toList();
    return documents.isEmpty()
        ? CompletableFuture.completedFuture(Map.of())
        : services.heads().request(peer, documents);
  }

  private Outcome compared(Step step, List<Newest> changes, Map<DocId, List<Cid>> peerHeads) {
    if (task.isClosed()) { // the subscriptions of a disconnected peer are unknown
      return Outcome.DONE;
    }
    Set<String> lacking = new HashSet<>();
    for (Newest next : changes) {
      PushLog log = next.log();
      List<Cid> known =
          log.docId() == null ? List.of() : peerHeads.getOrDefault(log.docId(), List.of());
      if (!new HashSet<>(known).containsAll(next.heads())) {
        lacking.add(log.chain());
        push(log);
      }
    }
    boolean isFurther = step.seq > progress.seq();
    progress = new SubscriberProgress(step.seq, lacking);
    store();
    if (!step.isMore) {
      return new Outcome.Repeat(services.scheduler().vary(PAUSE));
    }
    return isFurther ? new Outcome.Repeat(SHORT_PAUSE) : Outcome.RETRY;
  }

  private void push(PushLog log) {
    Push last = pushes.get(log.chain());
    int acknowledgements;
    if (log.docId() == null) { // the heads of collections cannot be requested
      acknowledgements = Push.ACKNOWLEDGEMENTS_MAX - 1;
    } else {
      acknowledgements = last == null ? 0 : last.acknowledgements + (last.isAcknowledged() ? 1 : 0);
    }
    pushes.put(log.chain(), new Push(services.subscribers().call(peer, log), acknowledgements));
  }
}
