package io.defradb.fleet.service;

import io.defradb.db.Transaction;
import io.defradb.db.account.Notice;
import io.defradb.db.log.LogEntry;
import io.defradb.db.log.Origin;
import io.defradb.fleet.hub.MemberHistory;
import io.defradb.fleet.hub.RegisteredDevice;
import io.defradb.fleet.peer.Membership;
import io.defradb.fleet.signed.Fields;
import io.defradb.fleet.signed.Revocation;
import io.defradb.fleet.signed.Signed;
import io.defradb.fleet.state.FleetState;
import io.defradb.fleet.state.FleetStore;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.LogBatch;
import io.defradb.replication.LoggedCollection;
import io.defradb.replication.service.LinkServices;
import io.defradb.retry.Backoff;
import io.defradb.schedule.Outcome;
import io.defradb.schedule.Task;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * On a hub, finds the members that may have been connected after their revocation, because the hub
 * was restored or cut off and did not know of it. It adds the contact to the member's history, and
 * warns of the documents whose changes the member has delivered in that time. Thread-safe.
 */
final class LateContacts implements AutoCloseable {
  private static final String DETAIL =
      "a member may have delivered changes after its revocation, of which this hub did not know"
          + " yet. They stay, so review the documents. Member: ";

  /** The time in which a revocation ordinarily reaches the other hubs. */
  private static final Duration SPREAD_TIME = Duration.ofSeconds(5);

  private final Membership membership;
  private final FleetStore store;
  private final LinkServices links;
  private final Instant started;
  private final Task task;

  /** The time of the earliest revocation of each member that is examined or queued. */
  private final Map<PeerId, Instant> known = new HashMap<>();

  private final Queue<Arrival> queued = new ConcurrentLinkedQueue<>();

  /** The head of the queue, for which the task has read the log up to {@link #position}. */
  private List<Arrival> current = List.of();

  private long position;

  /**
   * A revocation of which this hub has learnt.
   *
   * @param stated the revocation's time by the clock of its hub; the other times are by this hub's
   * @param revoked the earliest time at which the member may have been revoked
   * @param contact the latest time at which the member may have been connected
   */
  private record Arrival(
      PeerId peer, Instant stated, Instant revoked, Instant learnt, Instant contact) {
    boolean isLate() {
      return learnt.isAfter(revoked.plus(SPREAD_TIME));
    }

    FleetStore.Change toChange() {
      Fields fields = new Fields().put("peer", peer).put("time", stated);
      return new FleetStore.Change(FleetStore.Table.EXAMINED, peer.bytes(), fields);
    }
  }

  LateContacts(Membership membership, LinkServices links) {
    this.membership = membership;
    this.store = new FleetStore(links.database());
    this.links = links;
    this.started = membership.clock().instant();
    this.task =
        links
            .scheduler()
            .task("Examining the access of revoked members", Backoff.LOCAL, () -> run().now());
    store
        .list(FleetStore.Table.EXAMINED)
        .forEach(fields -> known.put(fields.peer("peer"), fields.time("time")));
  }

  /**
   * Queues the new revocations with the last contacts. Call it as soon as the records change,
   * because another hub's contacts then replace those of this hub. Does not block.
   */
  synchronized void examine(FleetState state) {
    Instant now = membership.clock().instant();
    for (Signed<Revocation> revocation : state.revocations().all()) {
      PeerId peer = revocation.value().peer();
      Instant stated = revocation.value().time();
      if (stated != null
          && state.isRevoked(peer)
          && stated.isBefore(known.getOrDefault(peer, Instant.MAX))) {
        known.put(peer, stated);
        Instant revoked = membership.earliestOwnTime(revocation.record().issuer(), stated);
        boolean isOwn = revocation.record().issuer().equals(state.self());
        Instant contact =
            membership.sessions().isConnected(peer)
                ? now
                : lastContact(state, peer, isOwn ? revoked : Instant.MIN);
        queued.add(new Arrival(peer, stated, revoked, now, contact));
      }
    }
    if (!queued.isEmpty()) {
      task.request();
    }
  }

  /**
   * A hub that stops does not record the end of its connections, so a contact from before the start
   * may have lasted until the member's next report was overdue.
   *
   * @param ended an earlier contact has ended at that time, at which this hub revoked the member
   */
  private Instant lastContact(FleetState state, PeerId peer, Instant ended) {
    Instant last =
        membership.contact(state, peer).map(RegisteredDevice.Contact::time).orElse(Instant.MIN);
    return last.isBefore(started) && last.getEpochSecond() >= ended.getEpochSecond()
        ? Collections.min(List.of(started, last.plus(Reporter.STALE_AGE)))
        : last;
  }

  private Outcome run() {
    if (current.isEmpty()) {
      current = List.copyOf(queued);
      position = 0;
    }
    List<Arrival> late = current.stream().filter(Arrival::isLate).toList();
    if (!late.isEmpty() && examineBatch(late).isFull()) {
      return Outcome.AGAIN;
    }
    store.write(current.stream().map(Arrival::toChange).toList());
    current.forEach(queued::remove);
    current = List.of();
    return queued.isEmpty() ? Outcome.DONE : Outcome.AGAIN;
  }

  /** Records the contacts, and those that the next part of the log proves after a crash. */
  private LogBatch examineBatch(List<Arrival> late) {
    Map<PeerId, Instant> contacts = new TreeMap<>();
    Map<Origin, Arrival> senders = new HashMap<>();
    for (Arrival arrival : late) {
      senders.put(new Origin.Remote(arrival.peer.toString()), arrival);
      if (arrival.contact.getEpochSecond() >= arrival.revoked.getEpochSecond()) {
        contacts.put(arrival.peer, arrival.contact);
      }
    }
    try (Transaction transaction = links.database().begin(true)) {
      LogBatch batch = LogBatch.read(transaction, position);
      for (LogEntry entry : batch.entries()) {
        Arrival sender = senders.get(entry.origin());
        if (sender != null
            && entry.kind() == LogEntry.Kind.DOCUMENT
            && entry.time().isAfter(sender.revoked)) {
          contacts.merge(sender.peer, entry.time(), (a, b) -> a.isAfter(b) ? a : b);
          warn(transaction, entry, sender.peer);
        }
      }
      membership
          .registry()
          .mergeHistories(
              contacts.entrySet().stream()
                  .map(it -> history(it.getKey()).withLateContact(it.getValue()))
                  .toList());
      position = batch.lastSeq();
      return batch;
    }
  }

  private MemberHistory history(PeerId peer) {
    return membership.registry().history(peer).orElse(MemberHistory.of(peer, ""));
  }

  private void warn(Transaction transaction, LogEntry entry, PeerId peer) {
    String detail = DETAIL + history(peer).name();
    LoggedCollection.active(transaction, entry)
        .ifPresent(it ->
            links.warn(
                Notice.AFTER_REVOCATION, it.name(), Objects.requireNonNull(entry.docId()), detail));
  }

  @Override
  public void close() {
    task.close();
  }
}
