package io.defradb.fleet.state;

import io.defradb.fleet.signed.Signed;
import io.defradb.fleet.signed.SignedRecord;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import java.io.ByteArrayOutputStream;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;

/** Signed records of one kind, at most one for each peer, which all members pass on. Immutable. */
public final class RecordSet<T> {
  private final Function<T, PeerId> peerOf;
  private final Map<PeerId, Signed<T>> byPeer;
  private final Bytes fingerprints;
  private final Bytes digest;

  /** Creates an empty set. {@code peerOf} returns the peer that a record is about. */
  RecordSet(Function<T, PeerId> peerOf) {
    this(peerOf, Map.of());
  }

  private RecordSet(Function<T, PeerId> peerOf, Map<PeerId, Signed<T>> byPeer) {
    this.peerOf = peerOf;
    this.byPeer = byPeer;
    var all = new ByteArrayOutputStream();
    byPeer.values().forEach(each -> all.writeBytes(each.fingerprint().unsafeArray()));
    fingerprints = Bytes.wrap(all.toByteArray());
    digest = SignedRecord.fingerprint(fingerprints);
  }

  /** Returns these records and others, which replace those of the same peers. */
  RecordSet<T> with(Collection<Signed<T>> others) {
    if (others.isEmpty()) {
      return this;
    }
    var all = new TreeMap<>(byPeer);
    others.forEach(each -> all.put(peerOf.apply(each.value()), each));
    return new RecordSet<>(peerOf, all);
  }

  public Optional<Signed<T>> find(PeerId peer) {
    return Optional.ofNullable(byPeer.get(peer));
  }

  public Collection<Signed<T>> all() {
    return Collections.unmodifiableCollection(byPeer.values());
  }

  /** Returns the fingerprints of all records, one after the other. */
  public Bytes fingerprints() {
    return fingerprints;
  }

  /** Returns a hash that is equal on members with the same records. */
  public Bytes digest() {
    return digest;
  }

  /** Returns at most {@code max} records that another member's fingerprints lack. */
  public List<SignedRecord> missingFrom(Bytes others, int max) {
    int size = digest.length();
    Set<Bytes> known = new HashSet<>();
    for (int at = 0; at + size <= others.length(); at += size) {
      known.add(others.slice(at, at + size));
    }
    return byPeer.values().stream()
        .filter(each -> !known.contains(each.fingerprint()))
        .limit(max)
        .map(Signed::record)
        .toList();
  }
}
