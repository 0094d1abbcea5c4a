package io.defradb.db.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.db.overlay.LongSet;
import io.defradb.testing.Seeds;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;

class ConflictWindowTest {
  private static final int FEW = 40;

  private static LongSet read(long fingerprint) {
    var reads = new LongSet();
    reads.add(fingerprint);
    return reads;
  }

  /**
   * Compares with a plain map, with few fingerprints that often collide in the table, including
   * zero.
   */
  @ParameterizedTest(name = "seed {0}")
  @Seeds(count = 3)
  void whatIsReadConflictsWithLaterCommitsAlone(long seed) {
    var random = new Random(seed);
    var window = new ConflictWindow(1_000_000);
    Map<Long, Long> latest = new HashMap<>();
    long oldest = 0;
    for (long commit = 1; commit < 5000; commit++) {
      long[] written =
          random.longs(1 + random.nextInt(5), 0, FEW).distinct().map(it -> it << 32).toArray();
      window.add(commit, written);
      for (long fingerprint : written) {
        latest.put(fingerprint, commit);
      }
      oldest = Math.max(oldest, commit - random.nextInt(20));
      window.prune(oldest);
      long began = oldest + random.nextInt((int) (commit - oldest) + 1);
      for (long fingerprint = 0; fingerprint < FEW; fingerprint++) {
        assertThat(window.hasConflict(began, read(fingerprint << 32)))
            .isEqualTo(latest.getOrDefault(fingerprint << 32, 0L) > began);
      }
    }
  }

  @Test
  void givenACommitOfVeryManyKeys_thenItsReadersConflictUntilItIsForgotten() {
    var window = new ConflictWindow(1_000_000);
    window.add(1, LongStream.range(0, 200_000).map(it -> it * 31).toArray());
    window.add(2, new long[] {7});
    assertThat(window.hasConflict(0, read(31))).isTrue();
    assertThat(window.hasConflict(0, read(32))).isFalse();
    assertThat(window.hasConflict(1, read(31))).isFalse();
    assertThat(window.hasConflict(1, read(7))).isTrue();
    window.prune(1);
    assertThat(window.hasConflict(1, read(31))).isFalse();
  }

  @Test
  void givenMoreThanIsKept_whenATransactionIsOlder_thenItConflicts() {
    var window = new ConflictWindow(100);
    List<long[]> commits = new ArrayList<>();
    for (int i = 1; i <= 11; i++) {
      commits.add(LongStream.range(10L * i, 10L * i + 10).toArray());
      window.add(i, commits.get(i - 1));
    }
    window.prune(0);
    assertThat(window.hasConflict(0, read(1))).isTrue();
    assertThat(window.hasConflict(1, read(1))).isFalse();
  }
}
