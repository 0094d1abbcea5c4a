package io.defradb.fleet.service;

import io.defradb.db.Transaction;
import io.defradb.db.log.LogEntry;
import io.defradb.db.log.LogReader;
import io.defradb.db.log.Origin;
import io.defradb.fleet.hub.MemberHistory;
import io.defradb.fleet.hub.RegisteredDevice;
import io.defradb.fleet.peer.Membership;
import io.defradb.fleet.signed.Revocation;
import io.defradb.fleet.signed.Signed;
import io.defradb.fleet.state.FleetState;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.LoggedCollection;
import io.defradb.replication.service.LinkServices;
import io.defradb.schedule.Backoff;
import io.defradb.schedule.Outcome;
import io.defradb.schedule.Task;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * On a hub, finds the members that were connected after their revocation, because the hub was
 * restored or cut off and did not know of it. It adds the contact to the member's history, and
 * warns of the documents whose changes the member has delivered in that time. Thread-safe.
 */
final class LateContacts implements AutoCloseable {
  private static final String CAUSE = "after_revocation";

  /** The time in which a revocation reaches the other hubs, plus the difference of their clocks. */
  private static final Duration SPREAD_TIME = Duration.ofMinutes(1);

  private final Membership membership;
  private final LinkServices links;
  private final Instant started;
  private final Task task;
  private final Map<PeerId, Period> unrecorded = new ConcurrentSkipListMap<>();

  private record Period(Instant from, Instant until) {
    boolean includes(LogEntry entry) {
      return entry.time().isAfter(from);
    }
  }

  LateContacts(Membership membership, LinkServices links) {
    this.membership = membership;
    this.links = links;
    this.started = membership.clock().instant().truncatedTo(ChronoUnit.SECONDS); // like contacts
    this.task =
        links
            .scheduler()
            .task("Examining the access of revoked members", Backoff.LOCAL, () -> record().now());
  }

  /**
   * Compares the revocations with the last contacts. Call it as soon as the records change, because
   * another hub's contacts then replace those of this hub. Does not block.
   */
  void examine(FleetState state) {
    for (Signed<Revocation> revocation : state.revocations().all()) {
      PeerId peer = revocation.value().peer();
      Instant revoked = revocation.value().time();
      if (revoked != null
          && state.isRevoked(peer)
          && membership.registry().history(peer).map(MemberHistory::lateContact).isEmpty()) {
        lastContact(state, peer)
            .filter(contact -> isLate(contact, revoked))
            .ifPresent(until -> unrecorded.putIfAbsent(peer, new Period(revoked, until)));
      }
    }
    if (!unrecorded.isEmpty()) {
      task.request();
    }
  }

  /** A hub that has started after the revocation needs no time to learn of it. */
  private boolean isLate(Instant contact, Instant revoked) {
    return contact.isAfter(revoked.plus(SPREAD_TIME))
        || (started.isAfter(revoked) && !contact.isBefore(started));
  }

  private Optional<Instant> lastContact(FleetState state, PeerId peer) {
    return membership.sessions().isConnected(peer)
        ? Optional.of(membership.clock().instant())
        : membership.contact(state, peer).map(RegisteredDevice.Contact::time);
  }

  private Outcome record() {
    Map<PeerId, Period> periods = Map.copyOf(unrecorded);
    if (!periods.isEmpty()) {
      warnOfWrites(periods);
      membership
          .registry()
          .mergeHistories(
              periods.entrySet().stream()
                  .sorted(Map.Entry.comparingByKey())
                  .map(it -> history(it.getKey()).withLateContact(it.getValue().until))
                  .toList());
      unrecorded.keySet().removeAll(periods.keySet());
    }
    return Outcome.DONE;
  }

  private MemberHistory history(PeerId peer) {
    return membership.registry().history(peer).orElse(MemberHistory.of(peer, ""));
  }

  /** Reads the log once for all members. */
  private void warnOfWrites(Map<PeerId, Period> periods) {
    Map<Origin, PeerId> senders = new HashMap<>();
    periods.keySet().forEach(peer -> senders.put(new Origin.Remote(peer.toString()), peer));
    try (Transaction transaction = links.database().begin(true);
        LogReader.Entries entries = transaction.log().after(0)) {
      entries.stream()
          .filter(it -> it.kind() == LogEntry.Kind.DOCUMENT)
          .forEach(
              entry ->
                  Optional.ofNullable(senders.get(entry.origin()))
                      .filter(peer -> Objects.requireNonNull(periods.get(peer)).includes(entry))
                      .ifPresent(peer -> warn(transaction, entry, peer)));
    }
  }

  private void warn(Transaction transaction, LogEntry entry, PeerId peer) {
    String detail =
        "a member has delivered changes after its revocation, of which this hub did not know yet."
            + " They stay, so review the documents. Member: "
            + history(peer).name();
    transaction
        .catalog()
        .activeById(LoggedCollection.id(transaction, entry))
        .ifPresent(
            collection ->
                links.warn(
                    CAUSE, collection.name(), Objects.requireNonNull(entry.docId()), detail));
  }

  @Override
  public void close() {
    task.close();
  }
}
