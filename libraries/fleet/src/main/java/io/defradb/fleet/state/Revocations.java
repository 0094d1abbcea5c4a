package io.defradb.fleet.state;

import io.defradb.fleet.signed.Revocation;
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
import java.util.Set;
import java.util.TreeMap;

/** The revoked members of a fleet. Immutable. */
public final class Revocations {
  /** The limit of a fleet's revocations. */
  public static final int COUNT_MAX = 20_000;

  static final Revocations NONE = new Revocations(Map.of());

  private final Map<PeerId, Signed<Revocation>> byPeer;
  private final Set<String> rejectedSigners = new HashSet<>();
  private final Set<String> keptSigners = new HashSet<>();
  private final Bytes fingerprints;
  private final Bytes digest;

  private Revocations(Map<PeerId, Signed<Revocation>> byPeer) {
    this.byPeer = byPeer;
    var all = new ByteArrayOutputStream();
    for (Signed<Revocation> each : byPeer.values()) {
      all.writeBytes(each.fingerprint().unsafeArray());
      if (!each.value().did().isEmpty()) {
        (each.value().keepsCommits() ? keptSigners : rejectedSigners).add(each.value().did());
      }
    }
    fingerprints = Bytes.wrap(all.toByteArray());
    digest = SignedRecord.fingerprint(fingerprints);
  }

  /** Returns these revocations and others, which replace those of the same peers. */
  Revocations with(Collection<Signed<Revocation>> others) {
    if (others.isEmpty()) {
      return this;
    }
    var all = new TreeMap<>(byPeer);
    others.forEach(each -> all.put(each.value().peer(), each));
    return new Revocations(all);
  }

  /** Returns whether a revocation states more than these revocations do. */
  public boolean isNew(Revocation revocation) {
    Signed<Revocation> known = byPeer.get(revocation.peer());
    return known == null || (revocation.keepsCommits() && !known.value().keepsCommits());
  }

  public boolean contains(PeerId peer) {
    return byPeer.containsKey(peer);
  }

  /** Returns whether an identity belongs to a revoked member whose commits are rejected. */
  public boolean rejectsSigner(String did) {
    return rejectedSigners.contains(did);
  }

  /** Returns whether an identity belongs to a revoked member. */
  public boolean containsSigner(String did) {
    return rejectedSigners.contains(did) || keptSigners.contains(did);
  }

  public Collection<Signed<Revocation>> all() {
    return Collections.unmodifiableCollection(byPeer.values());
  }

  /** Returns the fingerprints of all revocations, one after the other. */
  public Bytes fingerprints() {
    return fingerprints;
  }

  /** Returns a hash that is equal on members with the same revocations. */
  public Bytes digest() {
    return digest;
  }

  /** Returns at most {@code max} revocations that another member's fingerprints lack. */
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
