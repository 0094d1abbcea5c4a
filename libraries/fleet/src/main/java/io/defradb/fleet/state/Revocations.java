package io.defradb.fleet.state;

import io.defradb.fleet.signed.Revocation;
import io.defradb.fleet.signed.Signed;
import io.defradb.libp2p.peer.PeerId;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The revoked members of a fleet. Immutable. */
public final class Revocations {
  /** The limit of a fleet's revocations. */
  public static final int COUNT_MAX = 20_000;

  static final Revocations NONE = new Revocations(new RecordSet<>(Revocation::peer));

  private final RecordSet<Revocation> records;
  private final Set<String> rejectedSigners = new HashSet<>();
  private final Map<String, PeerId> keptSigners = new HashMap<>();

  private Revocations(RecordSet<Revocation> records) {
    this.records = records;
    for (Signed<Revocation> each : records.all()) {
      Revocation revocation = each.value();
      if (revocation.did().isEmpty()) {
        continue;
      }
      if (revocation.keepsCommits()) {
        keptSigners.put(revocation.did(), revocation.peer());
      } else {
        rejectedSigners.add(revocation.did());
      }
    }
  }

  /** Returns these revocations and others, which replace those of the same peers. */
  Revocations with(Collection<Signed<Revocation>> others) {
    return others.isEmpty() ? this : new Revocations(records.with(others));
  }

  /** Returns whether a revocation states more than these revocations do. */
  public boolean isNew(Revocation revocation) {
    return find(revocation.peer()).map(revocation::prevailsOver).orElse(true);
  }

  public Optional<Revocation> find(PeerId peer) {
    return records.find(peer).map(Signed::value);
  }

  public boolean contains(PeerId peer) {
    return records.find(peer).isPresent();
  }

  /** Returns whether an identity belongs to a revoked member whose commits are rejected. */
  public boolean rejectsSigner(String did) {
    return rejectedSigners.contains(did);
  }

  /** Returns whether an identity belongs to a revoked member. */
  public boolean containsSigner(String did) {
    return rejectedSigners.contains(did) || keptSigners.containsKey(did);
  }

  /** Returns the revoked member with an identity, if its commits are kept. */
  public Optional<PeerId> findKeptSigner(String did) {
    return Optional.ofNullable(keptSigners.get(did));
  }

  public Collection<Signed<Revocation>> all() {
    return records.all();
  }

  public RecordSet<Revocation> records() {
    return records;
  }
}
