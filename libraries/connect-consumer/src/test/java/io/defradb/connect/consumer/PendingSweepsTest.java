package io.defradb.connect.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.junit.jupiter.api.Test;

class PendingSweepsTest {
  private static SnapshotMarker end(String feed, long seq) {
    return new SnapshotMarker(true, new SnapshotCoverage(feed, seq, 0, 1, Set.of(), true, true, 1));
  }

  @Test
  void givenTwoEndsOfAFeed_whenReadInEitherOrder_thenTheLaterSnapshotIsPending() {
    SnapshotMarker earlier = end("a", 68);
    SnapshotMarker later = end("a", 84);

    assertThat(PendingSweeps.NONE.after(earlier).after(later).ended())
        .containsExactly(later.snapshot());
    assertThat(PendingSweeps.NONE.after(later).after(earlier).ended())
        .containsExactly(later.snapshot());
  }

  @Test
  void givenALossInASnapshot_whenAnotherBeginsAtItsPosition_thenOnlyThatSnapshotSweeps() {
    var rule = new SweepRule(50, Set.of(), "");
    PendingSweeps sweeps =
        PendingSweeps.NONE.afterLoss(10).after(new SnapshotMarker(false, at(30)));

    assertThat(sweeps.blockingReason(at(20), rule)).contains("lost or skipped");
    assertThat(sweeps.blockingReason(at(40), rule)).isEmpty();
  }

  private static SnapshotCoverage at(long millis) {
    return new SnapshotCoverage("a", 68, 0, 1, Set.of(), true, true, millis);
  }

  @Test
  void givenTheEndsOfTwoFeeds_thenBothSnapshotsArePending() {
    assertThat(PendingSweeps.NONE.after(end("a", 84)).after(end("b", 68)).ended()).hasSize(2);
  }
}
