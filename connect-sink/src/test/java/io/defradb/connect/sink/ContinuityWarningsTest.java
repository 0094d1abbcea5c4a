package io.defradb.connect.sink;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.connect.sink.write.IngestClient.StoredPosition;
import io.defradb.connect.sink.write.KnownPosition;
import io.defradb.connect.sink.write.TopicIdentity;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.connect.sink.SinkRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ContinuityWarningsTest {
  private static final TopicPartition ORDERS = new TopicPartition("orders", 1);
  private static final KnownPosition AT_41 =
      KnownPosition.stored(TopicIdentity.UNKNOWN, "f", 41, "digest");
  private static final KnownPosition NONE = KnownPosition.none(TopicIdentity.UNKNOWN, "f");

  private final List<String> log = new ArrayList<>();
  private long nanos;

  @Test
  void givenGaps_whenTheyDoNotGrow_thenTheyAreReportedTogetherAfterAPause() {
    ContinuityWarnings warnings = open(AT_41, false);
    for (long offset : List.of(41L, 42L, 46L, 48L, 52L, 58L, 159L)) {
      warnings.check(record(offset, 0));
      warnings.flush(false);
    }
    assertThat(log)
        .map(line -> line.split("\\.")[0])
        .containsExactly(
            "orders-1 continues at offset 46 instead of 43",
            "orders-1 continues at offset 159 instead of 59");

    nanos += Duration.ofMinutes(10).toNanos();
    warnings.flush(false);
    warnings.close();

    assertThat(log).hasSize(3).last().asString().contains("skipped 8 further offsets before 160");
  }

  @Test
  void givenOneOffsetMissingAfterThePosition_thenItIsReported() {
    open(AT_41, false).check(record(43, 0));

    assertThat(log).singleElement().asString().contains("43 instead of 42");
  }

  @Test
  void givenAnIdlePartition_whenTheBrokerBeginsAfterThePosition_thenItIsReportedOnce() {
    ContinuityWarnings warnings = open(AT_41, false);
    warnings.beginsAt(42);
    warnings.beginsAt(62);
    warnings.beginsAt(62);
    warnings.check(record(62, 0));
    warnings.close();

    assertThat(log).singleElement().asString().contains("62 instead of 42");
  }

  @Test
  void givenThatThePositionsRecordDoesNotCome_whenTheTaskIsNotPaused_thenItIsReportedOnce() {
    ContinuityWarnings warnings = open(AT_41, false);
    nanos += Duration.ofMinutes(5).toNanos();
    warnings.flush(true);
    warnings.flush(false);
    assertThat(log).isEmpty();

    nanos += Duration.ofMinutes(1).toNanos();
    warnings.flush(false);
    warnings.flush(false);

    assertThat(log).singleElement().asString().contains("has not delivered offset 41 again");
  }

  @ParameterizedTest
  @CsvSource({
    "orders, 0, 2000, false, 1",
    "orders, 0, 2000, true, 0",
    "orders, 0, 500, false, 0",
    "orders, 2, 2000, false, 0",
    "others, 0, 2000, false, 0"
  })
  void givenANewHighestPartition_whenItsRecordsAreNewerAndUnversioned_thenTheTaskWarnsOnce(
      String topic, int partition, long millis, boolean hasVersions, int count) {
    var stored = new StoredPosition(new TopicPartition(topic, partition), "", "", 7, "1000 ab");
    ContinuityWarnings warnings = open(NONE.among(ORDERS, List.of(stored)), hasVersions);

    warnings.check(record(0, millis));
    warnings.check(record(1, millis));

    assertThat(log).hasSize(count).allMatch(line -> line.contains("may have been added"));
  }

  @Test
  void givenACreatedCollection_thenTheTaskWarnsOnlyAfterEarlierRecords() {
    open(NONE, false).created("Order");
    assertThat(log).isEmpty();

    open(AT_41, false).created("Order");
    assertThat(log).singleElement().asString().contains("Order", "up to offset 41", "dropped");
  }

  private ContinuityWarnings open(KnownPosition position, boolean hasVersions) {
    return new ContinuityWarnings(ORDERS, position, hasVersions, () -> nanos, log::add);
  }

  private static SinkRecord record(long offset, long millis) {
    return new SinkRecord(
        "orders", 1, null, null, null, null, offset, millis, TimestampType.CREATE_TIME);
  }
}
