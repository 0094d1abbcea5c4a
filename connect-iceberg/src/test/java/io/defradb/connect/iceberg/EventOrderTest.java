package io.defradb.connect.iceberg;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.testing.Seeds;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.apache.iceberg.StatisticsFile;
import org.apache.kafka.connect.data.Struct;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;

/** An older event never replaces a newer state, in whichever order the table reads them. */
@Tag("slow")
class EventOrderTest extends LakeFixture {
  @Test
  void givenRepeatedEvents_whenALaterCommitHasThem_thenNoRowGoesBack() throws Exception {
    Object first = topic.put("a", "Ann", 1).value();
    Object deleted = topic.put("b", "Bob", 1).value();
    topic.put("a", "Ann", 2);
    topic.delete("b");
    lake.write(topic);
    topic.send("a", first);
    topic.send("b", deleted);

    lake.write(topic);

    assertThat(lake.users()).containsExactly("a Ann 2");
    assertThat(metric("TotalNumberOfStaleEvents")).isEqualTo(2);
  }

  @ParameterizedTest
  @Seeds(name = "order", count = 2)
  void givenDocumentsThatMoveBetweenPartitions_whenReadInAnyOrder_thenTheNewestStateStays(int seed)
      throws Exception {
    var random = new Random(seed);
    Map<String, String> expected = new TreeMap<>();
    for (int age = 0; age < 40; age++) {
      String docId = "d" + random.nextInt(8);
      topic.fixedPartition = random.nextInt(2);
      if (random.nextInt(3) == 0) {
        topic.delete(docId);
        expected.remove(docId);
      } else {
        topic.put(docId, "Dan", age);
        expected.put(docId, docId + " Dan " + age);
      }
    }
    List<TestTask> tasks = List.of(lake.start().open(topic, 0), lake.start().open(topic, 1));

    for (int i = 0; i < 12; i++) {
      tasks.get(random.nextInt(4) == 0 ? 0 : 1).poll(1 + random.nextInt(4));
    }
    tasks.forEach(TestTask::drain);

    assertThat(lake.users()).containsExactlyElementsOf(expected.values());
  }

  @Test
  void givenThePositionOfARelease_whenEventsAreRepeatedInTwoCommits_thenNoRowGoesBack()
      throws Exception {
    Object first = topic.put("a", "Ann", 1).value();
    Object second = topic.put("a", "Ann", 2).value();
    topic.put("a", "Ann", 3);
    lake.write(topic);
    String released =
        """
        {"topic":"shop.User","offsets":{"1":3},"feed":"first","feedMillis":3,"pastFeeds":[],\
        "epoch":0,"erased":null,"purged":0}\
        """;
    lake.table().newAppend().set("defradb.position", released).commit();

    for (Object repeated : List.of(first, second)) {
      topic.send("a", repeated);
      lake.write(topic);
    }

    assertThat(lake.users()).containsExactly("a Ann 3");
  }

  @Test
  void givenATombstoneThatIsReadBeforeItsTableExists_thenAnOlderEventAddsNoRow() throws Exception {
    topic.fixedPartition = 0;
    topic.put("a", "Ann", 1);
    topic.put("b", "Bob", 1);
    topic.fixedPartition = 1;
    topic.send("a", null).headers().addString("defradb.feedId", "first").addLong("defradb.seq", 3);
    TestTask task = lake.start().open(topic, 1);
    task.poll(10);

    task.open(topic, 0).drain();

    assertThat(lake.users()).containsExactly("b Bob 1");
  }

  @Test
  void givenAnotherHubInANewPartition_whenTheBacklogIsReadLater_thenItsStateStays()
      throws Exception {
    topic.fixedPartition = 0;
    topic.put("a", "old", 1).headers().addString("defradb.group", "");
    topic.put("b", "Bob", 1).headers().addString("defradb.group", "");
    topic.fixedPartition = 1;
    topic.feed = "second";
    topic.seq = 0;
    topic.put("a", "new", 1).headers().addString("defradb.group", "");
    lake.start().open(topic, 1).drain();

    lake.write(topic);

    assertThat(lake.users()).containsExactly("a new 1", "b Bob 1");
  }

  @Test
  void givenAHubThatReturnsInANewPartition_whenOneCommitHasTheBacklog_thenItsStateStays()
      throws Exception {
    topic.fixedPartition = 1;
    topic.put("a", "oldest", 1).headers().addString("defradb.group", "");
    lake.write(topic);
    topic.feed = "second";
    topic.put("a", "older", 1).headers().addString("defradb.group", "");
    topic.fixedPartition = 0;
    topic.feed = "first";
    topic.put("a", "new", 1).headers().addString("defradb.group", "");

    lake.write(topic);

    assertThat(lake.users()).containsExactly("a new 1");
  }

  @Test
  void givenANodeThatCountsAgain_whenASnapshotFollows_thenTheSnapshotWins() throws Exception {
    topic.seq = 100;
    topic.put("a", "lost", 1);
    lake.write(topic);
    topic.seq = 5;
    topic.read("a", "restored", 5);
    lake.write(topic);
    assertThat(lake.users()).containsExactly("a restored 1");

    topic.put("a", "changed", 1);
    lake.write(topic);
    assertThat(lake.users()).containsExactly("a changed 1");
  }

  @Test
  void givenTheRepeatedEventOfAGrant_thenItDoesNotWinLikeASnapshot() throws Exception {
    topic.seq = 100;
    topic.put("a", "newer", 1);
    lake.write(topic);
    topic.seq = 5;
    ((Struct) topic.read("a", "granted", 5).value()).getStruct("source").put("snapshot", "false");

    lake.write(topic);

    assertThat(lake.users()).containsExactly("a newer 1");
  }

  @Test
  void givenManyCommitsWithDeletes_thenFewFilesListThem() throws Exception {
    lake.settings.put("iceberg.tables.max-snapshots", "1");
    Object first = topic.put("d0", "Dan", 1).value();
    TestTask task = lake.start().open(topic, 0, 1);
    for (int i = 0; i < 12; i++) {
      topic.delete("d" + i);
      task.drain();
    }
    topic.send("d0", first);

    lake.write(topic);

    assertThat(lake.users()).isEmpty();
    assertThat(lists()).hasSizeBetween(1, 3);
  }

  @Test
  void givenListsOfDocuments_whenAnotherProgramExpiresSnapshots_thenTheMetadataNamesThem()
      throws Exception {
    deleteAndErase();

    lake.table().newAppend().commit();
    lake.table().expireSnapshots().expireOlderThan(Long.MAX_VALUE).commit();

    assertThat(lake.table().statisticsFiles())
        .map(StatisticsFile::path)
        .map(Path::of)
        .hasSize(2)
        .containsExactlyInAnyOrderElementsOf(lists());
  }

  @Test
  void givenListsThatAnotherProgramHasDeleted_thenTheTableContinuesAndErases() throws Exception {
    deleteAndErase();
    for (Path list : lists()) {
      Files.delete(list);
    }
    topic.erase("c");
    topic.delete("d");
    topic.put("e", "Eve", 1);

    lake.write(topic);

    assertThat(lake.users()).containsExactly("e Eve 1");
    assertThat(lake.content()).doesNotContain("secret");
  }

  private void deleteAndErase() {
    List.of("a", "b", "d").forEach(docId -> topic.put(docId, "Ann", 1));
    topic.put("c", "secret", 1);
    lake.write(topic);
    topic.delete("a");
    topic.erase("b");
    lake.write(topic);
  }

  private List<Path> lists() {
    return lake.files(".parquet").stream()
        .filter(file -> file.getParent().getFileName().toString().startsWith("_"))
        .toList();
  }
}
