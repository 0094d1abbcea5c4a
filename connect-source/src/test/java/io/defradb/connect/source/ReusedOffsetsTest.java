package io.defradb.connect.source;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

class ReusedOffsetsTest {
  private final ReusedOffsets offsets = new ReusedOffsets();

  @Test
  void givenATopicThatIsCreatedAgain_thenEachPartitionIsReportedOnce() {
    assertThat(accept(0, 7)).isFalse();
    assertThat(accept(1, 0)).isFalse();
    assertThat(accept(0, 9)).isFalse();

    assertThat(accept(0, 0)).isTrue();
    assertThat(accept(1, 0)).isTrue();
    assertThat(accept(0, 1)).isFalse();
  }

  @Test
  void givenAProducerWithoutAcknowledgements_thenNothingIsReported() {
    assertThat(accept(0, -1)).isFalse();
    assertThat(accept(0, -1)).isFalse();
  }

  private boolean accept(int partition, long offset) {
    return offsets.hasGoneBack(
        new RecordMetadata(new TopicPartition("shop.User", partition), offset, 0, 0, 0, 0));
  }
}
