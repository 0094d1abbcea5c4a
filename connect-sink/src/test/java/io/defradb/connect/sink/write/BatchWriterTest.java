package io.defradb.connect.sink.write;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.defradb.connect.sink.dlq.DeadLetters;
import io.defradb.connect.sink.mapping.Operation;
import io.defradb.connect.sink.mapping.Row;
import io.defradb.connect.sink.mapping.UnmappableRecordException;
import io.defradb.connect.sink.metrics.SinkMetrics;
import io.defradb.connect.sink.write.IngestClient.PeerProgress;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.sink.SinkRecord;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class BatchWriterTest {
  private final List<Long> reported = new ArrayList<>();
  private final SinkMetrics metrics =
      new SinkMetrics("writer-test", 0, InstantSource.system(), System::nanoTime);
  private final DeadLetters deadLetters =
      new DeadLetters(
          (record, error) -> {
            reported.add(record.originalKafkaOffset());
            return CompletableFuture.completedFuture(null);
          },
          metrics);

  @AfterEach
  void close() {
    metrics.close();
  }

  @Test
  void givenPoisonThatTheNodeNames_whenWritten_thenOnlyItIsReportedAndTheRestIsStored()
      throws InterruptedException {
    var node = new FakeNode(Set.of(3L, 7L), true);
    writer(node, 0).write(batch(0, 10));
    assertThat(reported).containsExactly(3L, 7L);
    assertThat(node.stored).containsExactly(0L, 1L, 2L, 4L, 5L, 6L, 8L, 9L);
    assertThat(node.position).isEqualTo(9);
    assertThat(metrics.getTotalNumberOfDeadLetters()).isEqualTo(2);
    assertThat(metrics.getTotalNumberOfRefusedBatches()).isPositive();
  }

  @Test
  void givenPoisonThatTheNodeDoesNotName_whenWritten_thenHalvingFindsIt()
      throws InterruptedException {
    var node = new FakeNode(Set.of(0L, 6L, 12L), false);
    writer(node, 0).write(batch(0, 13));
    assertThat(reported).containsExactly(0L, 6L, 12L);
    assertThat(node.stored).hasSize(10).doesNotContain(0L, 6L, 12L);
    assertThat(node.position).isEqualTo(12);
  }

  @Test
  void givenAnUnmappableRecordThatStopsTheTask_thenAllEarlierRecordsAreStored() {
    var node = new FakeNode(Set.of(), true);
    var strict =
        new BatchWriter(
            node,
            new DeadLetters(null, metrics),
            peers(node, 0),
            new AdaptiveBatchSize(100),
            false,
            0,
            Duration.ZERO,
            metrics);

    assertThatThrownBy(() -> strict.write(withFault(batch(5, 9), 2)))
        .hasMessageContaining("t-0 offset 7");

    assertThat(node.stored).containsExactly(5L, 6L);
    assertThat(node.position).isEqualTo(6);
  }

  @Test
  void givenAnUnmappableRecordThatIsTolerated_thenOnlyItIsReported() throws InterruptedException {
    var node = new FakeNode(Set.of(), true);
    writer(node, 0).write(withFault(batch(5, 9), 2));
    assertThat(reported).containsExactly(7L);
    assertThat(node.stored).containsExactly(5L, 6L, 8L);
    assertThat(node.position).isEqualTo(8);
  }

  private static Batch withFault(Batch batch, int index) {
    List<PendingRecord> records = new ArrayList<>(batch.records());
    var fault = new UnmappableRecordException("unknown field", Map.of(), null);
    records.set(index, new PendingRecord(records.get(index).record(), null, fault));
    return batch.part(records, batch.after());
  }

  @Test
  void givenANodeThatComesBack_whenWritten_thenTheBatchIsStoredOnce() throws InterruptedException {
    var node = new FakeNode(Set.of(), true);
    node.failuresLeft = 3;
    writer(node, 3).write(batch(5, 8));
    assertThat(node.stored).containsExactly(5L, 6L, 7L);
    assertThat(metrics.getTotalNumberOfRetries()).isEqualTo(3);
  }

  @Test
  void givenANodeThatStaysAway_whenTheRetriesAreUsedUp_thenTheTaskFails() {
    var node = new FakeNode(Set.of(), true);
    node.failuresLeft = 100;
    assertThatThrownBy(() -> writer(node, 2).write(batch(0, 2)))
        .isInstanceOf(ConnectException.class)
        .hasMessageContaining("after 3 attempts");
    assertThat(node.stored).isEmpty();
  }

  @Test
  void givenABatchThatIsNotAnsweredInTime_whenWritten_thenItGoesInPartsThatAre()
      throws InterruptedException {
    var node = new FakeNode(Set.of(), true);
    node.recordsInTime = 3;
    writer(node, 1).write(batch(0, 10));
    assertThat(node.stored).hasSize(10);
    assertThat(node.position).isEqualTo(9);
  }

  @Test
  void givenALinkThatIsSlowForLong_whenManyBatchesAreWritten_thenFewAreSentInVain()
      throws InterruptedException {
    var node = new FakeNode(Set.of(), true);
    node.recordsInTime = 3;
    BatchWriter writer = writer(node, 1);
    for (int from = 0; from < 100; from += 10) {
      writer.write(batch(from, from + 10));
    }
    assertThat(node.stored).hasSize(100);
    assertThat(metrics.getTotalNumberOfRetries()).isLessThan(10);
  }

  @Test
  void givenAProxyThatTakesSmallBatchesOnly_whenManyAreWritten_thenFewAreSentInVain()
      throws InterruptedException {
    var node = new FakeNode(Set.of(), true);
    node.recordsTaken = 3;
    BatchWriter writer = writer(node, 0);
    for (int from = 0; from < 100; from += 10) {
      writer.write(batch(from, from + 10));
    }
    assertThat(node.stored).hasSize(100);
    assertThat(reported).isEmpty();
    assertThat(metrics.getTotalNumberOfRefusedBatches()).isLessThan(10);
  }

  @Test
  void givenWritesOfOneDocument_whenReduced_thenOneIsSent_andACulpritIsStillFoundAlone()
      throws InterruptedException {
    var node = new FakeNode(Set.of(), true);
    reducing(node).write(batch(0, 4));
    assertThat(node.stored).containsExactly(3L);
    assertThat(node.position).isEqualTo(3);
    var refusing = new FakeNode(Set.of(6L), true);
    reducing(refusing).write(batch(4, 7));
    assertThat(reported).containsExactly(6L);
    assertThat(refusing.stored).containsExactly(4L, 5L);
    assertThat(refusing.position).isEqualTo(6);
  }

  private BatchWriter reducing(IngestClient route) {
    return new BatchWriter(
        route,
        deadLetters,
        peers(route, 0),
        new AdaptiveBatchSize(100),
        true,
        0,
        Duration.ofMillis(1),
        metrics);
  }

  private BatchWriter writer(IngestClient route, int retries) {
    return new BatchWriter(
        route,
        deadLetters,
        peers(route, 0),
        new AdaptiveBatchSize(100),
        false,
        retries,
        Duration.ofMillis(1),
        metrics);
  }

  private static ReplicationWaiter peers(IngestClient route, int count) {
    return new ReplicationWaiter(route, count, Duration.ofMillis(1));
  }

  @Test
  void givenPeersToWaitFor_whenTooFewHaveTheBatch_thenItIsNotDoneUntilEnoughOfThemHave()
      throws InterruptedException {
    var node = new FakeNode(Set.of(), true);
    node.answers.add(List.of());
    node.answers.add(List.of(new PeerProgress(7, 9, 0), new PeerProgress(9, 9, 1)));
    node.answers.add(List.of(new PeerProgress(9, 9, 0), new PeerProgress(9, 9, 1)));
    new ReplicationWaiter(node, 1, Duration.ofMinutes(1)).await();
    assertThat(node.answers).isEmpty();
    node.answers.add(List.of(new PeerProgress(3, 9, 0)));
    node.answers.add(List.of(new PeerProgress(4, 9, 0)));
    assertThatThrownBy(() -> new ReplicationWaiter(node, 1, Duration.ZERO).await())
        .isInstanceOf(DefraException.class)
        .hasMessageContaining("too few peers");
  }

  private static Batch batch(long from, long to) {
    List<PendingRecord> records = new ArrayList<>();
    for (long offset = from; offset < to; offset++) {
      var json = JsonNodeFactory.instance;
      var operation =
          new Operation(
              "upsert",
              "T",
              null,
              json.objectNode(),
              json.objectNode(),
              json.objectNode(),
              json.objectNode(),
              Row.UNKNOWN);
      records.add(
          new PendingRecord(new SinkRecord("t", 0, null, null, null, null, offset), operation));
    }
    return new Batch(
        "s",
        new TopicPartition("t", 0),
        TopicIdentity.UNKNOWN,
        false,
        "key",
        records,
        to - 1,
        "f",
        from - 1);
  }

  /**
   * Stores valid records. It rejects a batch with an invalid record as a whole, like the ingest
   * route. Each batch must follow the previous one.
   */
  private static final class FakeNode implements IngestClient {
    private final Deque<List<PeerProgress>> answers = new ArrayDeque<>();
    private final Set<Long> poison;
    private final boolean isNaming;
    private final TreeSet<Long> stored = new TreeSet<>();
    private long position = -1;
    private int failuresLeft;
    private int recordsInTime = Integer.MAX_VALUE;
    private int recordsTaken = Integer.MAX_VALUE;

    FakeNode(Set<Long> poison, boolean isNaming) {
      this.poison = poison;
      this.isNaming = isNaming;
    }

    @Override
    public Answer send(Batch batch) {
      if (failuresLeft-- > 0) {
        throw new DefraException(ErrorCode.UNAVAILABLE, "no response from the node");
      }
      if (batch.records().size() > recordsInTime) {
        var late = new HttpTimeoutException("request timed out");
        throw new DefraException(ErrorCode.UNAVAILABLE, "no response from the node", late);
      }
      if (batch.records().size() > recordsTaken) {
        throw new BatchRejectedException(
            ErrorCode.TOO_LARGE, "413", BatchRejectedException.UNNAMED);
      }
      List<PendingRecord> operations =
          batch.records().stream()
              .filter(pendingRecord -> pendingRecord.operation() != null)
              .toList();
      for (int i = 0; i < operations.size(); i++) {
        if (poison.contains(operations.get(i).offset())) {
          throw new BatchRejectedException(
              ErrorCode.INVALID_VALUE, "poison", isNaming ? i : BatchRejectedException.UNNAMED);
        }
      }
      operations.forEach(pendingRecord -> assertThat(stored.add(pendingRecord.offset())).isTrue());
      assertThat(position).isIn(-1L, batch.after());
      position = batch.upTo();
      return new Answer("f", position, List.of());
    }

    @Override
    public List<PeerProgress> peers() {
      return answers.remove();
    }

    @Override
    public Positions positions(String sink) {
      return new Positions("f", List.of());
    }

    @Override
    public Map<String, List<StoredPosition>> positionsBySink() {
      return Map.of();
    }

    @Override
    public boolean mayHaveWritten(String sink, String collection, Set<String> fields) {
      return false;
    }

    @Override
    public void forget(String sink, TopicPartition partition) {
      position = -1;
    }

    @Override
    public JsonNode description(String collection) {
      throw new DefraException(ErrorCode.COLLECTION_NOT_FOUND, "collection not found");
    }

    @Override
    public @Nullable String related(String collection, String relation) {
      return null;
    }

    @Override
    public void addSchema(String sdl) {
      throw new UnsupportedOperationException(sdl);
    }

    @Override
    public void patchSchema(String patch) {
      throw new UnsupportedOperationException(patch);
    }

    @Override
    public void close() {}
  }
}
