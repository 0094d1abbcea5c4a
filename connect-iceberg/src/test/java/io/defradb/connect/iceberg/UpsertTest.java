package io.defradb.connect.iceberg;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.iceberg.HasTableOperations;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class UpsertTest extends LakeFixture {

  @ParameterizedTest
  @ValueSource(strings = {"0", "1000000"})
  void givenUpdatesThatMoveRowsBetweenPartitions_whenRead_thenEachDocumentIsThereOnce(
      String cacheBytes) throws Exception {
    lake.settings.put("iceberg.key-cache-bytes", cacheBytes);
    lake.settings.put("iceberg.tables.default-partition-by", "truncate(age, 10)");
    TestTask task = lake.start().open(topic, 0, 1);
    topic.put("a", "Ann", 1);
    topic.put("b", "Bob", 2);
    topic.put("c", "Cid", 3);
    task.drain();
    topic.put("a", "Anna", 9007199254740993L);
    task.drain();
    topic.delete("c");
    topic.put("d", "Dan", 4);
    topic.put("d", "Dan", 14);
    task.drain();

    assertThat(lake.users()).containsExactly("a Anna 9007199254740993", "b Bob 2", "d Dan 14");
    assertThat(lake.table().currentSnapshot().summary())
        .containsEntry("total-data-files", "3")
        .containsEntry("total-delete-files", "1")
        .containsEntry("total-equality-deletes", "0");
    assertThat(metric("TotalNumberOfCommits")).isEqualTo(3);
  }

  @Test
  void givenARepeatedEvent_whenItFollowsANewerOne_thenTheNewerOneStays() throws Exception {
    Object created = topic.put("a", "Ann", 1).value();
    topic.put("a", "Anna", 1);
    topic.send("a", created);
    lake.write(topic);

    assertThat(lake.users()).containsExactly("a Anna 1");
  }

  @Test
  void givenAZombieWithOlderChanges_whenItCommitsAfterItsSuccessor_thenNothingChanges()
      throws Exception {
    topic.put("a", "Ann", 1);
    lake.write(topic);
    topic.put("a", "Ann", 2);
    TestTask zombie = lake.start().open(topic, 0, 1);
    TestLake.before(
        ".avro",
        () -> {
          topic.put("a", "Ann", 3);
          lake.write(topic);
        });
    zombie.drain();

    assertThat(lake.users()).containsExactly("a Ann 3");
    assertThat(lake.rows(TestLake.USERS).get(0).getField("__seq")).isEqualTo(3L);
  }

  @Test
  void givenTwoTasks_whenOneCommitsDuringTheOthersCommit_thenBothChangesAreThere()
      throws Exception {
    topic.put("a", "Ann", 1);
    topic.put("b", "Bob", 1);
    topic.put("c", "Cid", 1);
    lake.write(topic);
    TestTask first = lake.start().open(topic, 0);
    TestTask second = lake.start().open(topic, 1);
    topic.put("a", "Ann", 2);
    topic.put("b", "Bob", 2);
    TestLake.before(".avro", first::drain);
    second.drain();

    assertThat(lake.users()).containsExactly("a Ann 2", "b Bob 2", "c Cid 1");
    assertThat(metric("TotalNumberOfConflicts")).isPositive();
  }

  @Test
  void givenAReplacingFeed_whenItsPartitionsAreReadInAnyOrder_thenOnlyTheNewFeedIsLeft()
      throws Exception {
    lake.settings.put("iceberg.tables.replacing-feeds", "second");
    topic.put("a", "Ann", 1);
    topic.put("b", "Bob", 1);
    lake.write(topic);
    topic.put("c", "of the former feed", 1);
    topic.feed = "second";
    topic.seq = 0;
    topic.put("b", "Bobby", 1);

    lake.start().open(topic, 0).drain();
    lake.start().open(topic, 1).drain();

    assertThat(lake.users()).containsExactly("b Bobby 1");
  }

  @ParameterizedTest
  @ValueSource(strings = {"defradb.group", "defradb.partial"})
  void givenAPartialFeed_whenWritten_thenOtherRowsStayAndTheLaterEventWins(String header)
      throws Exception {
    topic.put("a", "Ann", 1);
    lake.write(topic);
    topic.put("b", "Bo", 1).headers().addString(header, "");
    topic.feed = "second";
    topic.seq = 0;
    topic.put("b", "Bob", 1).headers().addString(header, "");
    lake.write(topic);

    assertThat(lake.users()).containsExactly("a Ann 1", "b Bob 1");
  }

  @Test
  void givenALongInterval_whenTheBufferFillsOrPartitionsClose_thenTheTaskCommits()
      throws Exception {
    lake.settings.put("iceberg.control.commit.interval-ms", "3600000");
    lake.settings.put("iceberg.buffer-bytes", "10000");
    TestTask task = lake.start().open(topic, 0, 1);
    topic.put("a", "Ann", 1);
    task.poll(10);
    assertThat(lake.users()).isEmpty();
    assertThat(task.committed().values()).containsOnly(0L);
    assertThat(metric("BufferedBytes")).isPositive();

    topic.put("b", "B".repeat(10_000), 1);
    task.poll(10);
    assertThat(lake.users()).hasSize(2);

    topic.delete("b");
    task.poll(10);
    task.task.close(task.assignment());
    assertThat(lake.users()).containsExactly("a Ann 1");
  }

  @Test
  void givenAnOutage_whenItEndsOrLastsTooLong_thenTheTaskContinuesOrFails() throws Exception {
    topic.put("a", "Ann", 1);
    TestFiles.beforeChange =
        location -> {
          throw new UncheckedIOException(new IOException("The storage is down"));
        };
    lake.settings.put("iceberg.retry.timeout-ms", "0");
    assertThatThrownBy(() -> lake.write(topic))
        .hasMessageContainingAll("lake.User", "The storage is down");

    lake.settings.remove("iceberg.retry.timeout-ms");
    TestTask task = lake.start().open(topic, 0, 1);
    assertThat(task.poll(10)).isFalse();
    TestFiles.beforeChange = location -> {};
    task.drain();
    assertThat(lake.users()).containsExactly("a Ann 1");
  }

  @Test
  void givenACatalogThatIsDownAtTheStart_whenItReturns_thenTheTaskBeginsAtTheTablesOffsets()
      throws Exception {
    topic.put("a", "Ann", 1);
    lake.write(topic);
    topic.put("c", "Cid", 1);
    Path metadata = lake.folder.resolve("lake/User/metadata");
    Path away = Files.move(metadata, lake.folder.resolve("away"));
    TestTask task = lake.start().open(topic, 0, 1);
    topic.put("a", "Ann", 2);
    Files.move(away, metadata);
    task.drain();

    assertThat(lake.users()).containsExactly("a Ann 2", "c Cid 1");
  }

  @Test
  void givenARollback_whenTheTaskFailsAndIsRestarted_thenTheTableIsComplete() throws Exception {
    TestTask task = lake.start().open(topic, 0, 1);
    topic.put("a", "Ann", 1);
    task.drain();
    long first = lake.table().currentSnapshot().snapshotId();
    topic.put("b", "Bob", 1);
    task.drain();
    lake.table().manageSnapshots().rollbackTo(first).commit();
    topic.put("d", "Dan", 1);

    assertThatThrownBy(task::drain).hasMessageContaining("was rolled back");
    lake.write(topic);
    assertThat(lake.users()).containsExactly("a Ann 1", "b Bob 1", "d Dan 1");
  }

  @Test
  void givenAnotherTopicOrNoPosition_whenWritten_thenTheTaskFails() throws Exception {
    topic.put("a", "Ann", 1);
    topic.put("a", "Ann", 2);
    lake.write(topic);
    var recreated = new TestTopic("shop.User", 2);
    recreated.put("a", "Ann", 1);

    assertThatThrownBy(() -> lake.write(recreated)).hasMessageContaining("it was created again");
    assertThatThrownBy(() -> lake.write(new TestTopic("other.User", 1)))
        .hasMessageContaining("has the topic shop.User");
    compactAndExpireAsAnotherProgram();
    lake.removePositionCopy();
    deleteEarlierMetadata();
    assertThatThrownBy(() -> lake.write(topic)).hasMessageContaining("none says how far");
  }

  @Test
  void givenAPositionThatAnotherProgramHasExpired_whenATaskStarts_thenItContinuesThere()
      throws Exception {
    topic.put("a", "Ann", 1);
    lake.write(topic);
    lake.removePositionCopy();
    compactAndExpireAsAnotherProgram();

    assertThat(lake.start().open(topic, 1).committed().values()).containsExactly(1L);
    lake.write(topic);
    deleteEarlierMetadata();
    topic.put("b", "Bob", 1);
    lake.write(topic);

    assertThat(lake.users()).containsExactly("a Ann 1", "b Bob 1");
    assertThat(metric("TotalNumberOfRecordsTaken")).isOne();
  }

  private void compactAndExpireAsAnotherProgram() {
    for (int run = 0; run < 2; run++) {
      lake.table().rewriteManifests().commit();
      lake.table().expireSnapshots().expireOlderThan(Long.MAX_VALUE).commit();
    }
    assertThat(lake.table().snapshots()).hasSize(1);
  }

  private void deleteEarlierMetadata() throws IOException {
    for (var earlier : ((HasTableOperations) lake.table()).operations().current().previousFiles()) {
      Files.delete(Path.of(earlier.file()));
    }
  }

  @Test
  void givenACompactedTopic_whenOnlyTheTombstoneOfADeleteIsLeft_thenTheRowIsDeleted()
      throws Exception {
    topic.millis = 100;
    topic.put("a", "Ann", 1);
    topic.put("b", "Bob", 1);
    topic.put("c", "Cid", 1);
    lake.write(topic);

    topic.send("a", null);
    topic.send("b", null);
    topic.put("b", "Bob", 2);
    topic.feed = "former";
    topic.millis = 0;
    topic.delete("c");
    lake.write(topic);

    assertThat(lake.users()).containsExactly("b Bob 2", "c Cid 1");
  }
}
