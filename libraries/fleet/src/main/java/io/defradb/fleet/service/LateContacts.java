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
import java.util.List;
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

  /** The time in which a revocation ordinarily reaches the other hubs. */
  private static final Duration SPREAD_TIME = Duration.ofSeconds(5);

  private final Membership membership;
  private final LinkServices links;
  private final Task task;
  private final Map<PeerId, Period> unrecorded = new ConcurrentSkipListMap<>();

  private record Period(Instant from, Instant until) {}

  LateContacts(Membership membership, LinkServices links) {
    this.membership = membership;
    this.links = links;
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
        Instant from = revoked.plus(SPREAD_TIME);
        lastContact(state, peer)
            .filter(from::isBefore)
            .ifPresent(until -> unrecorded.putIfAbsent(peer, new Period(from, until)));
      }
    }
    if (!unrecorded.isEmpty()) {
      task.request();
    }
  }

  private Optional<Instant> lastContact(FleetState state, PeerId peer) {
    return membership.sessions().isConnected(peer)
        ? Optional.of(membership.clock().instant())
        : membership.contact(state, peer).map(RegisteredDevice.Contact::time);
  }

  private Outcome record() {
    unrecorded.forEach(
        (peer, period) -> {
          MemberHistory history =
              membership.registry().history(peer).orElse(MemberHistory.of(peer, ""));
          warnOfWrites(history, period.from);
          membership.registry().mergeHistories(List.of(history.withLateContact(period.until)));
          unrecorded.remove(peer);
        });
    return Outcome.DONE;
  }

  private void warnOfWrites(MemberHistory member, Instant from) {
    var origin = new Origin.Remote(member.peer().toString());
    String detail =
        "a member has delivered changes after its revocation, of which this hub did not know yet."
            + " They stay, so review the documents. Member: "
            + member.name();
    try (Transaction transaction = links.database().begin(true);
        LogReader.Entries entries = transaction.log().after(0)) {
      entries.stream()
          .filter(it -> it.kind() == LogEntry.Kind.DOCUMENT && it.origin().equals(origin))
          .filter(it -> it.time().isAfter(from))
          .forEach(
              entry ->
                  transaction
                      .catalog()
                      .activeById(LoggedCollection.id(transaction, entry))
                      .ifPresent(
                          collection ->
                              links.warn(
                                  CAUSE,
                                  collection.name(),
                                  Objects.requireNonNull(entry.docId()),
                                  detail)));
    }
  }

  @Override
  public void close() {
    task.close();
  }
}
