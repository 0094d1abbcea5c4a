package io.defradb.connect.sink.write;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.defradb.connect.sink.dlq.DeadLetters;
import io.defradb.connect.sink.metrics.SinkMetrics;
import io.defradb.connect.sink.settings.SinkSettings;
import java.lang.reflect.Proxy;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.sink.SinkRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class PartitionWritersTest {
  private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

  private final SinkMetrics metrics =
      new SinkMetrics("writers-test", 0, InstantSource.system(), System::nanoTime);

  @AfterEach
  void close() {
    metrics.close();
  }

  @Test
  void givenABatchThatFindsNoMemory_whenTheTaskContinues_thenItFailsAndDoesNotWaitForever() {
    try (PartitionWriters writers =
        writing(() -> {
          throw new OutOfMemoryError("no room for a batch");
        })) {
      await()
          .untilAsserted(() ->
              assertThatThrownBy(writers::requireHealthy)
                  .isInstanceOf(ConnectException.class)
                  .hasMessage("no room for a batch"));
    }
  }

  @Test
  void givenAPartitionThatIsTakenAway_whenItsLastBatchIsStored_thenNoPositionIsShownOfIt()
      throws InterruptedException {
    var isSent = new CountDownLatch(1);
    var isTakenAway = new CountDownLatch(1);
    try (PartitionWriters writers =
        writing(() -> {
          isSent.countDown();
          isTakenAway.await();
          return new IngestClient.Answer("f", 0, List.of());
        })) {
      isSent.await();
      writers.close(ORDERS);
      isTakenAway.countDown();
      await().until(() -> writers.unstored() == 0);
      assertThat(metrics.getTotalNumberOfBatches()).isEqualTo(1);
      assertThat(metrics.getPositions()).isEmpty();
    }
  }

  @Test
  void givenAFewLargeRecords_whenTheyWait_thenNoMoreAreWantedUntilSomeAreStored() {
    var isAnswering = new CountDownLatch(1);
    try (PartitionWriters writers =
        writing(() -> {
          isAnswering.await();
          return new IngestClient.Answer("f", 0, List.of());
        })) {
      assertThat(writers.isFull()).isFalse();
      String great = "x".repeat(8 * 1024 * 1024);
      for (int offset = 1; offset <= 4; offset++) {
        var record = new SinkRecord("orders", 0, null, null, null, great, offset);
        writers.add(ORDERS, new PendingRecord(record, null));
      }
      assertThat(writers.isFull()).isTrue();
      assertThat(writers.isDrained()).isFalse();
      isAnswering.countDown();
      await().until(writers::isDrained);
    }
  }

  @Test
  void givenANodeThatHasForgottenSome_whenOneBatchReports_thenIdlePartitionsAreRequestedAgainToo() {
    var idle = new TopicPartition("orders", 1);
    var isOpen = new CountDownLatch(1);
    try (PartitionWriters writers =
        writing(() -> {
          isOpen.await();
          throw new NodeChangedException("an older copy was put back");
        })) {
      writers.open(idle, KnownPosition.stored(TopicIdentity.UNKNOWN, "f", 41, ""));
      isOpen.countDown();
      await()
          .untilAsserted(
              () -> assertThat(writers.takeChanged()).isEqualTo(Map.of(ORDERS, -1L, idle, 41L)));
    }
  }

  /** Returns writers with one record in transit to a node that responds with {@code answer}. */
  private PartitionWriters writing(Callable<IngestClient.Answer> answer) {
    var node =
        (IngestClient)
            Proxy.newProxyInstance(
                IngestClient.class.getClassLoader(),
                new Class<?>[] {IngestClient.class},
                (proxy, method, arguments) -> answer.call());
    var settings = SinkSettings.of(Map.of("name", "s"));
    var writers = new PartitionWriters(settings, node, new DeadLetters(null, metrics), metrics);
    writers.open(ORDERS, KnownPosition.none(TopicIdentity.UNKNOWN, "f"));
    writers.add(
        ORDERS, new PendingRecord(new SinkRecord("orders", 0, null, null, null, null, 0), null));
    writers.flush();
    return writers;
  }
}
