package io.defradb.replication.job.check;

import io.defradb.replication.CheckReport;
import io.defradb.replication.CheckReport.Finding;
import io.defradb.replication.CheckReport.Kind;
import io.defradb.replication.CheckReport.Unverified;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;

/** Counts all findings of a check, and keeps the gravest of them. For one thread at a time. */
final class Tally {
  private final int listedMax;
  private final Map<Kind, Long> counts = new EnumMap<>(Kind.class);
  private final NavigableSet<Finding> listed =
      new TreeSet<>(Comparator.comparing(Finding::kind).thenComparing(Finding::docId));
  private final Map<Unverified.Cause, String> unverified = new EnumMap<>(Unverified.Cause.class);
  private long repaired;

  Tally(int listedMax) {
    this.listedMax = listedMax;
  }

  void add(Finding finding) {
    counts.merge(finding.kind(), 1L, Long::sum);
    listed.add(finding);
    if (listed.size() > listedMax) {
      listed.pollLast();
    }
  }

  /** Notes a reason why documents were not verified. The first detail of each cause is kept. */
  void add(Unverified.Cause cause, String detail) {
    unverified.putIfAbsent(cause, detail);
  }

  void addRepaired(long documents) {
    repaired += documents;
  }

  boolean isFull() {
    return listed.size() >= listedMax;
  }

  CheckReport report(String collection, long documents) {
    return new CheckReport(
        collection,
        documents,
        counts,
        repaired,
        List.copyOf(listed),
        unverified.entrySet().stream()
            .map(it -> new Unverified(it.getKey(), it.getValue()))
            .toList());
  }
}
