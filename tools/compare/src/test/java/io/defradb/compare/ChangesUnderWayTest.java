package io.defradb.compare;

import static io.defradb.compare.Pipeline.create;
import static io.defradb.compare.Pipeline.mutate;
import static io.defradb.compare.Pipeline.setAge;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.defradb.client.DefraClient;
import io.defradb.compare.Pipeline.Outcome;
import io.defradb.compare.TestCopy.Kind;
import io.defradb.compare.run.Comparison;
import io.defradb.junit.NodeExtension;
import io.defradb.testing.FreePorts;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Proves that a lagging table causes no alarm, and that a stopped table is not called equal. */
@Tag("long")
class ChangesUnderWayTest {
  @RegisterExtension
  final NodeExtension hub = NodeExtension.withTypes(Pipeline.USER).withPeerPort();

  @RegisterExtension
  final NodeExtension other = NodeExtension.withTypes(Pipeline.USER).withPeerPort();

  @TempDir Path folder;
  private DefraClient node;

  @BeforeEach
  void connect() {
    node = hub.client();
  }

  @Test
  void givenWritesBeforeAndAfterThePoint_whenTheTableLags_thenNothingDiffers() throws Exception {
    String hot = create(node, "hot");
    String deleted = create(node, "deleted");
    String filter = "{\"User\":{\"age\":{\"_lt\":100}}}";
    try (var pipeline = new Pipeline(hub, Kind.CATALOG, folder, "collection.filter", filter)) {
      pipeline.deliver(2);
      setAge(node, hot, 2);
      mutate(node, "delete_User(docID: \"" + deleted + "\")");
      create(node, "late");
      String brief = create(node, "brief");
      String leaving = create(node, "leaving");
      CompletableFuture<Outcome> comparison = startUntilWaiting(pipeline, "--wait", "60");
      setAge(node, hot, 3);
      mutate(node, "delete_User(docID: \"" + brief + "\")");
      setAge(node, leaving, 100);
      List<SourceRecord> records = pipeline.take(8);
      setAge(node, hot, 4); // The table never has the state at the point, nor the newest one.

      pipeline.copy.write(records);

      comparison.get().expect(0, "1 equal, 3 newer");
    }
  }

  @Test
  void givenThatTheSourceReadsAnotherHub_whenARowIsNewer_thenItsCommitDecides() throws Exception {
    Pipeline.replicate(hub, other);
    String hot = create(node, "hot");
    try (var pipeline = new Pipeline(hub, Kind.CATALOG, folder)) {
      pipeline.deliver(1);
      setAge(node, hot, 2);
      Pipeline.awaitAges(other.client(), "2");
      String hubs = "defradb.url=" + other.url() + ",http://127.0.0.1:" + FreePorts.next();
      var comparison = startUntilWaiting(pipeline, "--wait", "20", "--set", hubs);
      setAge(node, hot, 3);
      Pipeline.awaitAges(other.client(), "3");
      List<SourceRecord> records = pipeline.take(2);
      setAge(node, hot, 4);
      Pipeline.awaitAges(other.client(), "4");

      pipeline.copy.write(records);

      assertThat(comparison.get().expect(3, "1 newer").text()).contains("does not respond");
    }
  }

  @Test
  void givenATableThatHasStopped_whenTheWaitEnds_thenItDiffers() throws Exception {
    String docId = create(node, "Ann");
    try (var pipeline = new Pipeline(hub, Kind.CATALOG, folder)) {
      pipeline.deliver(1);
      setAge(node, docId, 2);
      CompletableFuture<Outcome> comparison = startUntilWaiting(pipeline, "--wait", "1");
      setAge(node, docId, 3);

      assertThat(comparison.get().expect(1, "1 stale").text()).contains("has not changed");
    }
  }

  @Test
  void givenABacklog_whenTheTimeIsUp_thenTheComparisonFailsWithoutAnAlarm() throws Exception {
    String docId = create(node, "Ann");
    try (var pipeline = new Pipeline(hub, Kind.CATALOG, folder)) {
      pipeline.deliver(1);
      setAge(node, docId, 2);
      List<SourceRecord> first = pipeline.take(1);
      setAge(node, docId, 3);
      var comparison = startUntilWaiting(pipeline, "--wait", "60", "--timeout", "0");

      pipeline.copy.write(first);

      assertThat(comparison.get().expect(2, "1 pending").text()).contains("--timeout");
    }
  }

  @Test
  void givenThatTheTableIsCreatedMeanwhile_whenCompared_thenItIsReadAgain() throws Exception {
    create(node, "Ann");
    try (var pipeline = new Pipeline(hub, Kind.CATALOG, folder)) {
      assertThat(pipeline.compare().expect(1, "1 missing").text()).contains("does not exist");
      CompletableFuture<Outcome> comparison = startUntilWaiting(pipeline, "--wait", "60");

      pipeline.deliverUntil(comparison).expect(0, "1 equal");
    }
  }

  /** Starts a comparison, and returns when it has read the table and the node. */
  private static CompletableFuture<Outcome> startUntilWaiting(Pipeline pipeline, String... more) {
    var isWaiting = new AtomicBoolean();
    var appender =
        new AppenderBase<ILoggingEvent>() {
          @Override
          protected void append(ILoggingEvent event) {
            isWaiting.compareAndSet(false, event.getMessage().startsWith("Waiting"));
          }
        };
    var log = (Logger) LoggerFactory.getLogger(Comparison.class);
    appender.start();
    log.addAppender(appender);
    try {
      CompletableFuture<Outcome> comparison = pipeline.start(more);
      Pipeline.until(() -> isWaiting.get() || comparison.isDone());
      return comparison;
    } finally {
      log.detachAppender(appender);
    }
  }
}
