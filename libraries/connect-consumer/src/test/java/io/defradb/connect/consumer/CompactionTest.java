package io.defradb.connect.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.connect.consumer.testing.TestLog;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class CompactionTest {
  private final TestLog log = new TestLog();
  private final List<String> warnings = new ArrayList<>();
  private final Compaction compaction = new Compaction("t", log, warnings::add);

  @Test
  void givenANewReader_whenARecordIsOlderThanTombstonesLast_thenItIsWarnedOnce() {
    log.tombstoneMillis = OptionalLong.of(1_000);
    compaction.refresh();
    compaction.checkFirstRecord(1_000);
    assertThat(warnings).isEmpty();

    compaction.checkFirstRecord(1_001);
    compaction.checkFirstRecord(2_000);

    assertThat(warnings).singleElement().asString().contains("Delete the source's offsets");
  }

  @Test
  void givenMorePartitions_thenOnlyACompactedTopicCausesAWarning() {
    compaction.refresh();
    compaction.noteAddedPartitions();
    assertThat(warnings).isEmpty();

    log.tombstoneMillis = OptionalLong.of(1_000);
    compaction.refresh();
    compaction.noteAddedPartitions();

    assertThat(warnings).singleElement().asString().contains("can keep erased values");
  }
}
