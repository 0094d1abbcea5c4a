package io.defradb.fleet.signed;

import io.defradb.crypto.Signer;
import io.defradb.fleet.description.Hub;
import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Sha256;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The list of a fleet's hubs, signed by the fleet's key. The hubs sign all other records with their
 * peer keys, so the fleet's key can stay offline.
 *
 * @param successors the keys that have replaced the first key, each signed by its predecessor
 */
public record Charter(
    PeerId firstKey, List<SignedRecord> successors, long number, List<CharterHub> hubs) {
  private static final int ID_BYTES = 16;

  /**
   * A hub of the charter.
   *
   * @param addresses the hub's addresses when it joined
   */
  public record CharterHub(String name, PeerId peer, String did, List<Multiaddr> addresses) {
    public Member toMember() {
      return new Member(name, peer, did, Hub.ROLE, Map.of());
    }
  }

  /** Copies the lists. */
  public Charter {
    successors = List.copyOf(successors);
    hubs = List.copyOf(hubs);
  }

  /** Returns the ID of the fleet: a hash of its first key. */
  public Bytes fleetId() {
    return Bytes.wrap(Arrays.copyOf(Sha256.hash(firstKey.bytes().unsafeArray()), ID_BYTES));
  }

  /** Returns the fleet's current public key. */
  public PeerId key() {
    return successors.isEmpty() ? firstKey : new PeerId(successors.getLast().payload());
  }

  public Optional<CharterHub> hub(PeerId peer) {
    for (CharterHub hub : hubs) {
      if (hub.peer.equals(peer)) {
        return Optional.of(hub);
      }
    }
    return Optional.empty();
  }

  /** Returns whether a hub of this charter has signed a record. */
  public boolean isSignedByHub(SignedRecord record, SignedRecord.Kind kind) {
    return hub(record.issuer()).isPresent() && record.isSigned(kind, fleetId());
  }

  /** Returns the next charter, with other hubs. */
  public Charter withHubs(List<CharterHub> others) {
    return new Charter(firstKey, successors, number + 1, others);
  }

  /** Returns the next charter, in which the current key names its successor. */
  public Charter withKey(Signer current, PeerId next) {
    List<SignedRecord> longer = new ArrayList<>(successors);
    longer.add(SignedRecord.sign(SignedRecord.Kind.KEY, fleetId(), next.bytes(), current));
    return new Charter(firstKey, longer, number + 1, hubs);
  }

  /** Signs the charter with the fleet's current key. */
  public Signed<Charter> sign(Signer key) {
    return Signed.decode(
        SignedRecord.sign(SignedRecord.Kind.CHARTER, fleetId(), encode(), key), Charter::decode);
  }

  /** Returns a charter if an unbroken chain of signatures leads to it from the fleet's ID. */
  public static Optional<Signed<Charter>> verify(SignedRecord record, Bytes fleetId) {
    Signed<Charter> signed = Signed.decode(record, Charter::decode);
    PeerId key = signed.value().firstKey;
    if (!signed.value().fleetId().equals(fleetId)) {
      return Optional.empty();
    }
    for (SignedRecord successor : signed.value().successors) {
      if (!successor.issuer().equals(key) || !successor.isSigned(SignedRecord.Kind.KEY, fleetId)) {
        return Optional.empty();
      }
      key = new PeerId(successor.payload());
    }
    return record.issuer().equals(key) && record.isSigned(SignedRecord.Kind.CHARTER, fleetId)
        ? Optional.of(signed)
        : Optional.empty();
  }

  /**
   * Returns whether a charter replaces another charter. A replaced key can sign no such charter,
   * whatever its number.
   */
  public static boolean replaces(Signed<Charter> next, Signed<Charter> current) {
    List<SignedRecord> keys = next.value().successors;
    List<SignedRecord> known = current.value().successors;
    if (keys.size() < known.size() || !keys.subList(0, known.size()).equals(known)) {
      return false;
    }
    return Comparator.<Signed<Charter>>comparingInt(each -> each.value().successors.size())
            .thenComparingLong(each -> each.value().number)
            .thenComparing(Signed::fingerprint)
            .compare(next, current)
        > 0;
  }

  private Bytes encode() {
    return new Fields()
        .put("firstKey", firstKey)
        .put("successors", successors.stream().map(SignedRecord::toFields).toList())
        .put("number", number)
        .put("hubs", hubs.stream().map(Charter::toFields).toList())
        .encode();
  }

  private static Fields toFields(CharterHub hub) {
    return new Fields()
        .put("name", hub.name)
        .put("peer", hub.peer)
        .put("did", hub.did)
        .put("addresses", hub.addresses.stream().map(Multiaddr::toBytes).toList());
  }

  /** Decodes a charter without checking it. */
  public static Charter decode(Bytes payload) {
    Fields fields = Fields.decode(payload);
    return new Charter(
        fields.peer("firstKey"),
        fields.list("successors", Fields.class).stream().map(SignedRecord::of).toList(),
        fields.number("number"),
        fields.list("hubs", Fields.class).stream().map(Charter::hubOf).toList());
  }

  private static CharterHub hubOf(Fields hub) {
    return new CharterHub(hub.text("name"), hub.peer("peer"), hub.text("did"), addressesOf(hub));
  }

  /** Decodes the field {@code addresses}, without addresses of unknown transports. */
  public static List<Multiaddr> addressesOf(Fields fields) {
    return fields.list("addresses", Bytes.class).stream()
        .flatMap(bytes -> Multiaddr.read(bytes).stream())
        .toList();
  }
}
