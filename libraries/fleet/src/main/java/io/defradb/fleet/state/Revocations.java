package io.defradb.fleet.state;

import io.defradb.fleet.signed.Revocation;
import io.defradb.fleet.signed.Signed;
import io.defradb.libp2p.peer.PeerId;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;

/** The revoked members of a fleet. Immutable. */
public final class Revocations {
  /** The limit of a fleet's revocations. */
  public static final int COUNT_MAX = 20_000;

  static final Revocations NONE = new Revocations(new RecordSet<>(Revocation::peer));

  private final RecordSet<Revocation> records;
  private final Set<String> rejectedSigners = new HashSet<>();
  private final Set<String> keptSigners = new HashSet<>();

  private Revocations(RecordSet<Revocation> records) {
    this.records = records;
    for (Signed<Revocation> each : records.all()) {
      if (!each.value().did().isEmpty()) {
        (each.value().keepsCommits() ? keptSigners : rejectedSigners).add(each.value().did());
      }
    }
  }

  /** Returns these revocations and others, which replace those of the same peers. */
  Revocations with(Collection<Signed<Revocation>> others) {
    return others.isEmpty() ? this : new Revocations(records.with(others));
  }

  /** Returns whether a revocation states more than these revocations do. */
  public boolean isNew(Revocation revocation) {
    return records
        .find(revocation.peer())
        .map(known -> revocation.keepsCommits() && !known.value().keepsCommits())
        .orElse(true);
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
    return rejectedSigners.contains(did) || keptSigners.contains(did);
  }

  public Collection<Signed<Revocation>> all() {
    return records.all();
  }

  public RecordSet<Revocation> records() {
    return records;
  }
}
