package io.defradb.connect.consumer;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The snapshots whose missing rows a writer has still to remove. Writers store it as JSON.
 *
 * @param ended the snapshots whose end was read, the oldest first
 * @param begun the last begin marker of each shard
 * @param lossMillis the writer may lack records that were sent up to this time; 0 = it lacks none
 */
public record PendingSweeps(
    List<SnapshotCoverage> ended, Map<Integer, SnapshotCoverage> begun, long lossMillis) {
  public static final PendingSweeps NONE = new PendingSweeps(List.of(), Map.of(), 0);

  public PendingSweeps {
    ended = List.copyOf(ended);
    begun = Map.copyOf(begun);
  }

  public PendingSweeps after(SnapshotMarker marker) {
    SnapshotCoverage next = marker.snapshot();
    if (!marker.ends()) {
      Map<Integer, SnapshotCoverage> latest = new HashMap<>(begun);
      latest.put(next.shard(), next);
      return new PendingSweeps(ended, latest, lossMillis);
    }
    return new PendingSweeps(next.addTo(ended), begun, lossMillis);
  }

  /** Notes that the writer may lack records that were sent up to a time. */
  public PendingSweeps afterLoss(long millis) {
    return new PendingSweeps(ended, begun, Math.max(lossMillis, millis));
  }

  public PendingSweeps without(SnapshotCoverage snapshot) {
    return new PendingSweeps(
        ended.stream().filter(it -> !it.equals(snapshot)).toList(), begun, lossMillis);
  }

  /** Returns why an ended snapshot must remove no rows; empty if it may. */
  public String blockingReason(SnapshotCoverage snapshot, SweepRule rule) {
    String reason = rule.blockingReason(snapshot);
    SnapshotCoverage begin = begun.get(snapshot.shard());
    boolean beginsAfterLoss =
        begin != null
            && begin.id().equals(snapshot.id())
            && snapshot.beginsAfter(lossMillis, begin.millis());
    return reason.isEmpty() && lossMillis > 0 && !beginsAfterLoss
        ? "records of that snapshot may have been lost or skipped"
        : reason;
  }
}
