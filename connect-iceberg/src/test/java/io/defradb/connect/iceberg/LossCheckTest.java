package io.defradb.connect.iceberg;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.sink.SinkRecord;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The task has no address of a broker. {@code IcebergConnectorTest} has a real loss. */
class LossCheckTest extends LakeFixture {
  private List<SinkRecord> withGap;

  @BeforeEach
  void writeTopic() {
    for (int age = 0; age < 5; age++) {
      topic.put("b", "Bob", age);
    }
    List<SinkRecord> all = topic.partitions.get(0);
    withGap = List.of(all.get(0), all.get(4));
  }

  @Test
  void givenAGap_whenTheBrokerCannotBeAsked_thenTheTableDoesNotPassIt() throws Exception {
    TestTask task = lake.start().open(topic, 0);

    assertThatThrownBy(() -> task.task.put(withGap))
        .isExactlyInstanceOf(ConnectException.class)
        .hasMessageContainingAll("offset 4 instead of 1", "iceberg.kafka.bootstrap.servers");
    task.task.close(task.assignment());

    assertThat(lake.users()).containsExactly("b Bob 0");
  }

  @Test
  void givenThatLossIsAccepted_whenTheBrokerCannotBeAsked_thenTheTableContinues() throws Exception {
    lake.settings.put("iceberg.fail-on-data-loss", "false");

    lake.start().open(topic, 0).task.put(withGap);

    assertThat(lake.users()).containsExactly("b Bob 4");
  }

  @Test
  void givenABrokerThatIsNotFound_thenTheDeliveryIsRepeatedUntilTheRetriesEnd() {
    lake.settings.put("iceberg.kafka.bootstrap.servers", "127.0.0.1:none");
    TestTask patient = lake.start().open(topic, 0);
    patient.task.put(withGap);
    assertThat(patient.isPaused()).isTrue();
    patient.task.stop();

    lake.settings.put("iceberg.retry.timeout-ms", "0");
    TestTask task = lake.start().open(topic, 0);

    assertThatThrownBy(() -> task.task.put(withGap))
        .isExactlyInstanceOf(ConnectException.class)
        .hasMessageContaining("iceberg.kafka.");
  }
}
