package io.defradb.compare.run;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** Counts the verdicts, and keeps the first findings of those that an operator must look at. */
public final class Tally {
  /** The number of findings of each verdict that can be shown or repaired. */
  static final int KEPT_MAX = 25_000;

  private final Map<Verdict, Long> counts = new EnumMap<>(Verdict.class);
  private final Map<Verdict, List<Finding>> findings = new EnumMap<>(Verdict.class);

  void add(Verdict verdict) {
    counts.merge(verdict, 1L, Long::sum);
  }

  void add(Finding finding) {
    add(finding.verdict());
    if (finding.verdict().isDifference() || finding.verdict() == Verdict.UNVERIFIABLE) {
      keep(finding.verdict(), finding, KEPT_MAX);
    }
  }

  /**
   * Adds another tally.
   *
   * @param isPending whether all its documents count as pending
   * @param samplesMax the number of findings of each verdict to keep
   */
  void addAll(Tally other, boolean isPending, int samplesMax) {
    for (Verdict verdict : Verdict.values()) {
      Verdict counted = isPending ? Verdict.PENDING : verdict;
      counts.merge(counted, other.count(verdict), Long::sum);
      other.findings(verdict).forEach(finding -> keep(counted, finding, samplesMax));
    }
  }

  private void keep(Verdict verdict, Finding finding, int max) {
    List<Finding> kept = findings.computeIfAbsent(verdict, _ -> new ArrayList<>());
    if (kept.size() < max) {
      kept.add(finding);
    }
  }

  public long count(Verdict verdict) {
    return counts.getOrDefault(verdict, 0L);
  }

  public List<Finding> findings(Verdict verdict) {
    return findings.getOrDefault(verdict, List.of());
  }

  long total() {
    return counts.values().stream().mapToLong(Long::longValue).sum();
  }

  long differences() {
    return count(Verdict.MISSING) + count(Verdict.STALE) + count(Verdict.SURPLUS);
  }
}
