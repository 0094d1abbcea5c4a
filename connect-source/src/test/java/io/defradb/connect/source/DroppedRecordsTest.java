package io.defradb.connect.source;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.connect.source.offset.SourcePartition;
import java.util.List;
import java.util.Map;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DroppedRecordsTest {
  private static final SourcePartition A = new SourcePartition("p", "A", 0, 1);

  @ParameterizedTest
  @CsvSource({
    "false, send drop, true",
    "false, send send drop commit, false",
    "false, send accept, false",
    "true, send commit, true",
    "true, send commit send drop, false",
    "true, send accept commit, false",
    "true, sendPartOfTransaction commit, false"
  })
  void givenAWorkersReports_whenARecordMayBeInKafkaOrOnItsWay_thenNotAllAreDropped(
      boolean isExactlyOnce, String steps, boolean expected) {
    var acknowledgements = new Acknowledgements();
    var dropped = new DroppedRecords(acknowledgements, isExactlyOnce);
    var record = new SourceRecord(A.toPartition(), Map.of(), "t", null, "v");

    for (String step : steps.split(" ", -1)) {
      switch (step) {
        case "commit" -> acknowledgements.noteCommit();
        case "drop", "accept" -> acknowledgements.acknowledge(record, step.equals("accept"));
        default -> dropped.sent(List.of(record), step.equals("sendPartOfTransaction"));
      }
    }

    assertThat(dropped.areAllDropped(A)).isEqualTo(expected);
  }
}
