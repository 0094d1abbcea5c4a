package io.defradb.fleet.rights;

import io.defradb.db.account.AccountEntry;
import io.defradb.fleet.MemberAccount;
import io.defradb.fleet.MemberReport;
import io.defradb.fleet.hub.RegisteredDevice;
import io.defradb.fleet.hub.RegisteredDevice.Contact;
import io.defradb.fleet.hub.Registry;
import io.defradb.fleet.signed.Revocation;
import io.defradb.fleet.signed.Signed;
import io.defradb.fleet.state.FleetState;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.schema.CollectionVersion;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * On a hub, finds the revoked devices that may have created documents of a collection without
 * delivering them. With a key, such a document can have the DocID of one that other members have.
 */
record RevokedWriters(FleetState state, Registry registry, CollectionVersion collection) {
  /** A revocation asks a connected device for a report first, and both times are rounded. */
  private static final Duration REPORT_AGE_MAX = Duration.ofSeconds(2);

  /** Returns the devices; there are none if the collection has no key. */
  Stream<PeerId> all() {
    if (!collection.identity().hasKey()) {
      return Stream.empty();
    }
    return state.revocations().all().stream()
        .map(Signed::value)
        .filter(revocation -> wasWriter(revocation.peer()) && !hasDeliveredAll(revocation))
        .map(Revocation::peer);
  }

  /** Returns whether the last report of a device has undelivered documents of the collection. */
  boolean hasReportedBacklog(PeerId device) {
    MemberAccount account =
        contact(device).map(Contact::report).map(MemberReport::account).orElse(null);
    String name = collection.name();
    return account != null
        && (account.pending().stream().anyMatch(it -> it.collection().equals(name))
            || account.entries().stream()
                .anyMatch(it ->
                    it.state() == AccountEntry.State.WITHHELD && it.collection().equals(name)));
  }

  private boolean wasWriter(PeerId peer) {
    return registry.find(peer).isPresent()
        && registry.history(peer).stream()
            .flatMap(history -> history.grants().stream())
            .anyMatch(
                it -> !it.isReadable() && it.collectionId().equals(collection.collectionId()));
  }

  private boolean hasDeliveredAll(Revocation revocation) {
    Instant time = revocation.time();
    return time != null
        && contact(revocation.peer())
            .filter(contact -> !contact.reported().isBefore(time.minus(REPORT_AGE_MAX)))
            .map(Contact::report)
            .filter(MemberReport::hasDelivered)
            .map(MemberReport::account)
            .filter(account -> account.countWithheld() == 0)
            .isPresent();
  }

  private Optional<Contact> contact(PeerId device) {
    return registry.find(device).map(RegisteredDevice::contact);
  }
}
