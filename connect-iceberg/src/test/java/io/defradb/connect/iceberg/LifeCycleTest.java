package io.defradb.connect.iceberg;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.iceberg.catalog.TableIdentifier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.connect.data.Struct;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Validation, rebalances and the maintenance beside the records. */
@Tag("slow")
class LifeCycleTest extends LakeFixture {
  @Test
  void givenAWrongLoginOfTheCatalog_whenValidated_thenItIsRejected() {
    lake.settings.put("iceberg.catalog.jdbc.user", "nobody");

    assertThat(new DefraIcebergSinkConnector().validate(lake.settings).configValues())
        .flatMap(it -> it.errorMessages())
        .singleElement()
        .asString()
        .contains("the catalog rejects", "Wrong user name");
  }

  @Test
  void givenAnOldTable_whenItsPartitionsReturnAfterARebalance_thenItsSnapshotsAreNotReadAgain() {
    TestTask task = lake.start().open(topic, 0, 1);
    for (int i = 0; i < 25; i++) {
      topic.put("a", "Ann", i);
      task.drain();
    }
    task.task.close(List.of(new TopicPartition(topic.name, 0), new TopicPartition(topic.name, 1)));
    long before = TestFiles.READS.get();

    task.open(topic, 0, 1).drain();

    assertThat(TestFiles.READS.get() - before).isLessThan(25);

    before = TestFiles.READS.get();
    lake.write(topic);

    assertThat(TestFiles.READS.get() - before).as("a task on another worker").isLessThan(25);
  }

  @Test
  void givenACompactionThatHangs_thenRecordsAreStillCommitted() throws Exception {
    var hanging = new CompletableFuture<Void>();
    var release = new CompletableFuture<Void>();
    TestFiles.beforeChange =
        location -> {
          if (Thread.currentThread().getName().endsWith("maintenance")
              && location.endsWith(".parquet")) {
            hanging.complete(null);
            release.join();
          }
        };
    TestTask task = new TestTask(new DefraIcebergSinkTask(), lake.settings, null).open(topic, 0, 1);
    try {
      for (int i = 0; i < 8; i++) {
        topic.put("d" + i, "Dan", i);
        task.drain();
      }
      await()
          .pollInSameThread()
          .atMost(Duration.ofMinutes(1))
          .until(() -> task.poll(0) && hanging.isDone());

      topic.put("d0", "Ann", 1);
      task.drain();
      assertThat(lake.users()).hasSize(8).contains("d0 Ann 1");

      release.complete(null);
      await()
          .pollInSameThread()
          .atMost(Duration.ofMinutes(1))
          .until(() -> task.poll(0) && metric("TotalNumberOfCompactions") > 0);
      assertThat(lake.users()).hasSize(8).contains("d0 Ann 1");
    } finally {
      release.complete(null);
      task.task.stop();
    }
  }

  @Test
  void givenAnOldRecord_thenTheTableIsBehindUntilItIsCommitted() throws Exception {
    topic.millis = System.currentTimeMillis() - 3_600_000;
    topic.put("a", "Ann", 1);
    TestTask task = lake.start().open(topic, 0, 1);

    task.poll(1);
    assertThat(metric("MilliSecondsBehindTopic")).isGreaterThan(3_500_000);

    task.drain();
    assertThat(metric("MilliSecondsBehindTopic")).isZero();
    assertThat(Path.of("../config/monitoring/alerts.yml"))
        .content()
        .contains("defradb_connector_iceberg_milli_seconds_behind_topic");
  }

  @Test
  void givenAnEventThatNamesItsGroup_thenItsRowDoes() throws Exception {
    topic.put("a", "Ann", 1);
    ((Struct) topic.put("b", "Bob", 1).value()).getStruct("source").put("group", "south");

    lake.write(topic);

    assertThat(lake.rows(TestLake.USERS))
        .extracting(it -> it.getField("__group"))
        .containsExactly(null, "south");
  }

  @Test
  void givenNoCatalogAtTheAddress_whenValidated_thenItIsRejected() {
    lake.settings.put("iceberg.catalog.uri", "jdbc:postgresql://127.0.0.1:1/lake");

    assertThat(new DefraIcebergSinkConnector().validate(lake.settings).configValues())
        .flatMap(it -> it.errorMessages())
        .singleElement()
        .asString()
        .contains("iceberg.catalog.uri", "cannot be used", "127.0.0.1:1");
  }

  @Test
  void givenARegexRouter_whenTasksRestart_thenItsTableHasEachRecordOnce() throws Exception {
    lake.settings.put("transforms", "route");
    lake.settings.put("transforms.route.type", "org.apache.kafka.connect.transforms.RegexRouter");
    lake.settings.put("transforms.route.regex", "shop\\.(.*)");
    lake.settings.put("transforms.route.replacement", "raw_$1");
    topic.put("a", "Ann", 1);
    lake.write(topic);
    topic.put("b", "Bob", 1);
    lake.write(topic);

    assertThat(metric("TotalNumberOfRecordsTaken")).isOne();
    assertThat(lake.rows(TableIdentifier.of("lake", "raw_User"))).hasSize(2);
    assertThat(lake.catalog.tableExists(TestLake.USERS)).isFalse();
  }
}
