package io.defradb.db.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.db.log.LogKeys;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class SequenceRenumberingTest {
  private static final long FIXED = 10;

  @Test
  void givenAnyGap_thenTheNumbersHaveNoneAndGroupsStayTogether() {
    for (int movable : new int[] {0, 1, 7, 63}) {
      for (int gap = 0; gap <= movable; gap++) {
        var numbering = new SequenceRenumbering(100, 100 + gap, FIXED, movable);
        Set<Long> numbers = new TreeSet<>();
        for (long i = 0; i < FIXED + movable; i++) {
          numbers.add(numbering.real(LogKeys.PROVISIONAL + i));
        }
        assertThat(numbers)
            .hasSize((int) FIXED + movable)
            .contains(100L, 100 + FIXED + movable - 1);
        long group = LogKeys.PROVISIONAL + FIXED;
        for (int size = SequenceRenumbering.largestGroup(movable); size > 0; size /= 2) {
          assertThat(numbering.real(group + size - 1)).isEqualTo(numbering.real(group) + size - 1);
          group += size;
        }
      }
    }
  }
}
