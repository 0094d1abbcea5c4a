package io.defradb.replication.protocol.rights;

import io.defradb.db.Slice;
import io.defradb.db.Slices;
import io.defradb.db.Transaction;
import io.defradb.db.UnloggedRights;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.LoggedCollection;
import io.defradb.replication.gate.Offer;
import io.defradb.replication.gate.PeerRights;
import io.defradb.replication.gate.reader.RightsReader;
import io.defradb.retry.Backoff;
import io.defradb.schedule.Outcome;
import io.defradb.schedule.Task;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Sends a notice to the peers that have read all rights, when there are new ones for them. One pass
 * over new log entries serves all peers. Thread-safe and non-blocking.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a failed notice is repeated periodically
final class Subscribers {
  private static final Duration DELAY = Duration.ofMillis(10);

  /** Limits the share of time that passes take among many peers. */
  private static final Duration DELAY_PER_PEER = Duration.ofNanos(100_000);

  private static final int ENTRIES_MAX = 2_000;

  private final RightsContext context;
  private final Map<PeerId, Subscriber> waiting = new ConcurrentSkipListMap<>();
  private final Task passes;
  private final AtomicBoolean isPeriodic = new AtomicBoolean();

  /** A peer that waits for a notice. Only the running pass uses its plain fields. */
  private static final class Subscriber {
    private final Bytes offers;
    private final long unlogged;
    private long seq;
    private boolean isDue;
    private long generation = -1;
    private List<Slice> slices = List.of();
    private volatile boolean isSending;

    Subscriber(Bytes offers, long seq, long unlogged) {
      this.unlogged = unlogged;
      this.offers = offers;
      this.seq = seq;
    }
  }

  Subscribers(RightsContext context) {
    this.context = context;
    this.passes =
        context.scheduler().task("Notifying peers of changed rights", Backoff.LOCAL, this::pass);
  }

  /** Adds a peer that has caught up, as {@link RightsReader.Listener} describes. */
  void add(PeerId peer, Bytes offers, long seq, long unlogged) {
    waiting.put(peer, new Subscriber(offers, seq, unlogged));
    if (!context.host().isConnected(peer)) {
      remove(peer);
    }
    schedule();
  }

  void remove(PeerId peer) {
    waiting.remove(peer);
  }

  /** Notifies the peers whose offers have changed, and repeats failed notices. */
  void poll() {
    isPeriodic.set(true);
    schedule();
  }

  /** Examines the new log entries after a short delay. */
  void schedule() {
    if (!waiting.isEmpty()) {
      passes.request(DELAY.plus(DELAY_PER_PEER.multipliedBy(waiting.size())));
    }
  }

  private CompletionStage<Outcome> pass() {
    boolean isComplete = isPeriodic.getAndSet(false);
    var subscribers = new TreeMap<>(waiting);
    try (Transaction transaction = context.database().begin(true)) {
      long newest = transaction.log().newestSeq();
      long from =
          subscribers.values().stream()
              .filter(subscriber -> !subscriber.isDue)
              .mapToLong(subscriber -> subscriber.seq)
              .min()
              .orElse(newest);
      long to = Math.min(newest, from + ENTRIES_MAX);
      boolean isProtected = !PeerRights.protectedCollections(transaction).isEmpty();
      Slices.Changes changes = transaction.slices().changes(isProtected ? from : to, to);
      subscribers.forEach((peer, subscriber) -> {
        boolean wasDue = subscriber.isDue;
        if (!wasDue
            && (isComplete
                || mayConcern(changes, subscriber, transaction.catalog().generation()))) {
          subscriber.isDue = isDue(transaction, peer, subscriber, changes);
        }
        subscriber.seq = Math.max(subscriber.seq, to);
        if (subscriber.isDue && (!wasDue || isComplete) && !subscriber.isSending) {
          sendNotice(peer, subscriber);
        }
      });
      return (to < newest ? new Outcome.Repeat(DELAY) : Outcome.DONE).now();
    }
  }

  /** Returns whether changes lie in the slices that a subscriber had at its last examination. */
  private static boolean mayConcern(
      Slices.Changes changes, Subscriber subscriber, long generation) {
    return !changes.all().isEmpty()
        && (subscriber.generation != generation
            || subscriber.slices.stream().anyMatch(it -> !changes.of(it).isEmpty()));
  }

  private boolean isDue(
      Transaction transaction, PeerId peer, Subscriber subscriber, Slices.Changes changes) {
    Map<String, Offer> offers = context.views().of(transaction, peer).rightsOffers();
    subscriber.slices = offers.values().stream().flatMap(it -> it.slices().stream()).toList();
    subscriber.generation = transaction.catalog().generation();
    return !Offer.hash(offers.values()).equals(subscriber.offers)
        || (!offers.isEmpty() && new UnloggedRights(transaction).last() != subscriber.unlogged)
        || subscriber.slices.stream()
            .flatMap(it -> changes.of(it).stream())
            .filter(entry -> entry.seq() > subscriber.seq)
            .anyMatch(entry -> {
              Offer offer = offers.get(LoggedCollection.id(transaction, entry));
              return offer != null && offer.isAffectedBy(entry);
            });
  }

  private void sendNotice(PeerId peer, Subscriber subscriber) {
    subscriber.isSending = true;
    new RightsRequest.Notice()
        .send(context.host(), peer)
        .whenComplete((page, failure) -> {
          if (failure == null) {
            waiting.remove(peer, subscriber);
          } else {
            subscriber.isSending = false;
          }
        });
  }
}
