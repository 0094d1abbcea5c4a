package io.defradb.fleet.hub;

import io.defradb.fleet.signed.Fields;
import io.defradb.libp2p.peer.PeerId;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The hubs' record of a device, a hub or a listed peer, kept also after it has left the fleet. Two
 * records of one member merge to the same result in any order.
 *
 * @param grants all documents that the member was ever allowed to read or write
 * @param recordedUntil the grants are complete from the member's join up to the description with
 *     this number; 0 if its past is unknown, and {@link #CLOSED} if it has left
 * @param acknowledged the IDs of the entries of its account that operators have acknowledged, each
 *     with the time
 * @param contact the last report of a hub; {@code null} for other members
 * @param lateContact until when it may have been connected to a hub after its revocation; {@code
 *     null} if no hub has found that
 */
public record MemberHistory(
    PeerId peer,
    String name,
    List<Grant> grants,
    long recordedUntil,
    Map<String, Instant> acknowledged,
    RegisteredDevice.@Nullable Contact contact,
    @Nullable Instant lateContact) {
  static final long CLOSED = Long.MAX_VALUE;

  /** Only the newest acknowledgements are kept. It exceeds the number of entries in a report. */
  private static final int ACKNOWLEDGED_MAX = 128;

  /** Copies the collections. */
  public MemberHistory {
    grants = Grant.union(grants, List.of());
    acknowledged =
        acknowledged.entrySet().stream()
            .sorted(
                Map.Entry.<String, Instant>comparingByValue()
                    .reversed()
                    .thenComparing(Map.Entry::getKey))
            .limit(ACKNOWLEDGED_MAX)
            .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, Map.Entry::getValue));
  }

  /** Returns a record that says nothing but the name. */
  public static MemberHistory of(PeerId peer, String name) {
    return new MemberHistory(peer, name, List.of(), 0, Map.of(), null, null);
  }

  MemberHistory withGrants(List<Grant> granted, long until) {
    return new MemberHistory(peer, name, granted, until, acknowledged, contact, lateContact);
  }

  /** Returns a record with these acknowledgements in place of its own. */
  public MemberHistory withAcknowledged(Collection<String> ids, Instant now) {
    Map<String, Instant> times = new TreeMap<>();
    ids.forEach(id -> times.put(id, Instant.ofEpochSecond(now.getEpochSecond())));
    return new MemberHistory(peer, name, grants, recordedUntil, times, contact, lateContact);
  }

  public MemberHistory withContact(RegisteredDevice.Contact last) {
    return new MemberHistory(peer, name, grants, recordedUntil, acknowledged, last, lateContact);
  }

  public MemberHistory withLateContact(Instant until) {
    return new MemberHistory(
        peer,
        name,
        grants,
        recordedUntil,
        acknowledged,
        contact,
        until.truncatedTo(ChronoUnit.SECONDS));
  }

  /** Returns whether the grants are all that the member has had, up to a description. */
  public boolean isComplete(long description) {
    return recordedUntil >= description;
  }

  MemberHistory merge(MemberHistory other) {
    Map<String, Instant> times = new TreeMap<>(acknowledged);
    other.acknowledged.forEach((id, time) -> times.merge(id, time, (a, b) -> a.isAfter(b) ? a : b));
    return new MemberHistory(
        peer,
        name.compareTo(other.name) >= 0 ? name : other.name,
        Grant.union(grants, other.grants),
        Math.max(recordedUntil, other.recordedUntil),
        times,
        RegisteredDevice.Contact.newer(contact, other.contact),
        Stream.of(lateContact, other.lateContact)
            .filter(Objects::nonNull)
            .max(Comparator.naturalOrder())
            .orElse(null));
  }

  /** Decodes a record. */
  public static MemberHistory of(Fields fields) {
    Fields acknowledged = fields.fields("acknowledged");
    return new MemberHistory(
        fields.peer("peer"),
        fields.text("name"),
        fields.list("grants", Fields.class).stream().map(Grant::of).toList(),
        fields.number("until"),
        acknowledged.keys().stream().collect(Collectors.toMap(id -> id, acknowledged::time)),
        fields.optional("contact", RegisteredDevice.Contact::of),
        fields.has("late") ? fields.time("late") : null);
  }

  /** Encodes the record. */
  public Fields toFields() {
    var times = new Fields();
    acknowledged.forEach(times::put);
    return new Fields()
        .put("peer", peer)
        .put("name", name)
        .put("grants", grants.stream().map(Grant::toFields).toList())
        .put("until", recordedUntil)
        .put("acknowledged", times)
        .put("contact", contact == null ? null : contact.toFields())
        .put("late", lateContact);
  }
}
