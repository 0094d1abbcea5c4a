package io.defradb.db.feed;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class MarkHistoryTest {
  @Test
  void givenManyMarks_whenThinned_thenAReaderRepeatsAtMostAFifthOfItsLag() {
    int count = 20_000;
    MarkHistory history = MarkHistory.EMPTY;
    for (long seq = 0; seq <= count; seq++) {
      history = history.with(new MarkHistory.Mark(seq, seq));
    }
    List<MarkHistory.Mark> marks = history.marks();
    assertThat(marks).hasSize(MarkHistory.MARKS_MAX);
    for (int i = 1; i < marks.size(); i++) {
      long reader = marks.get(i).seq() - 1;
      assertThat(reader - marks.get(i - 1).seq()).isLessThanOrEqualTo((count - reader) / 5);
    }
  }
}
