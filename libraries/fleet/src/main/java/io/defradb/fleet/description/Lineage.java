package io.defradb.fleet.description;

import io.defradb.multiformats.Bytes;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;

/**
 * The origin of a description. It shows whether a description is based on another one, and which of
 * two was applied later.
 *
 * @param hub the name of the hub at which it was applied
 * @param applied the time at that hub, but always after the time of the previous description
 * @param ancestors the fingerprints of the previous descriptions, newest first
 */
public record Lineage(String hub, Instant applied, List<Bytes> ancestors) {
  private static final int ANCESTORS_MAX = 32;

  /** Keeps the newest ancestors, and whole milliseconds. */
  public Lineage {
    applied = applied.truncatedTo(ChronoUnit.MILLIS);
    ancestors = ancestors.stream().limit(ANCESTORS_MAX).toList();
  }

  /** Returns the lineage of the description that follows {@code previous}. */
  public static Lineage after(Description previous, Bytes fingerprint, String hub, Instant now) {
    List<Bytes> ancestors = new ArrayList<>(List.of(fingerprint));
    previous.lineage().ifPresent(it -> ancestors.addAll(it.ancestors));
    Instant applied =
        previous.lineage().map(it -> it.applied.plusMillis(1)).filter(now::isBefore).orElse(now);
    return new Lineage(hub, applied, ancestors);
  }

  /**
   * Returns whether the description is certainly not based on another one.
   *
   * @param distance by how much the number of the other description is lower
   */
  public boolean excludes(long distance, Bytes fingerprint) {
    return distance <= ancestors.size() && !ancestors.contains(fingerprint);
  }
}
