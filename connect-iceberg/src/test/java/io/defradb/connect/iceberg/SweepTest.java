package io.defradb.connect.iceberg;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.connect.iceberg.event.ChangeEvents;
import io.defradb.connect.iceberg.settings.IcebergSettings;
import io.defradb.connect.iceberg.table.Batch;
import io.defradb.connect.iceberg.table.CurrentStateTable;
import io.defradb.connect.iceberg.table.KeyCache;
import io.defradb.connect.iceberg.table.TableCounters;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.Struct;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Removes the rows that a complete snapshot lacks. {@code IcebergConnectorTest} has a broker. */
@Tag("slow")
class SweepTest extends LakeFixture {
  private static final String COMPLETE = "shard=0/1 continues=first complete=true";
  private static final List<String> ALL = List.of("a Ann 1", "b Bob 1", "c Cid 1", "d Dan 1");

  /** Restores the node from a backup that lacks the document d, and begins a snapshot. */
  @BeforeEach
  void restore() {
    lake.settings.put("iceberg.kafka.bootstrap.servers", "127.0.0.1:none");
    topic.put("a", "Ann", 1);
    topic.put("b", "Bob", 1);
    topic.put("c", "Cid", 1);
    topic.put("d", "Dan", 1);
    topic.feed = "restored";
    topic.seq = 3;
    read("a", "Ann", 1);
  }

  private void read(String docId, String name, long seq) {
    topic.read(docId, name, seq).headers().addBoolean("defradb.partial", true);
  }

  private void readRest() {
    read("b", "Bob", 2);
    read("c", "Cid", 3);
  }

  /** Writes some partitions with a new writer, and returns whether its sweep still waits. */
  private boolean write(int... partitions) throws IOException {
    var table =
        new CurrentStateTable(
            () -> lake.catalog,
            TestLake.USERS,
            topic.name,
            new IcebergSettings(lake.settings).optionsOf(TestLake.USERS),
            new KeyCache(0),
            new TableCounters());
    var batch = new Batch();
    for (int partition : partitions) {
      long next = table.progress().offsets().getOrDefault(partition, 0L);
      batch.open(partition, next);
      topic.partitions.get(partition).stream()
          .skip(next)
          .forEach(record -> batch.add(ChangeEvents.parse(record)));
    }
    table.write(batch, () -> true);
    return table.sweep(topic.ends());
  }

  @Test
  void givenACompleteSnapshot_whenItsEndIsReadFirst_thenRowsGoOnlyAfterItsOtherRecords()
      throws Exception {
    write(0, 1);
    topic.fixedPartition = 0;
    readRest();
    topic.fixedPartition = 1;
    topic.endSnapshot(COMPLETE);

    assertThat(write(1)).isTrue();
    assertThat(lake.users()).isEqualTo(ALL);

    assertThat(write(0)).isFalse();
    assertThat(lake.users()).containsExactly("a Ann 1", "b Bob 1", "c Cid 1");
  }

  @Test
  void givenTheEndOfAnotherGroupInTheSameBatch_thenTheFirstSnapshotStillSweeps() throws Exception {
    readRest();
    topic.endSnapshot(COMPLETE);
    topic.feed = "south";
    topic.endSnapshot("shard=0/1 continues= complete=true");
    topic.partitions.stream()
        .flatMap(List::stream)
        .filter(record -> record.value() == null)
        .forEach(marker -> marker.headers().addBoolean("defradb.partial", true));

    write(0, 1);

    assertThat(lake.users()).containsExactly("a Ann 1", "b Bob 1", "c Cid 1");
  }

  @Test
  void givenASnapshotOfTheSameFeed_thenOnlyTheRowsThatItHasNotRenewedGo() throws Exception {
    readRest();
    write(0, 1);
    topic.seq = 10;
    read("a", "Ann", 1);
    read("b", "Bob", 2);
    topic.endSnapshot("shard=0/1 continues= complete=true");
    topic.put("e", "Eve", 1).headers().addBoolean("defradb.partial", true);

    write(0, 1);

    assertThat(lake.users()).containsExactly("a Ann 1", "b Bob 1", "d Dan 1", "e Eve 1");
  }

  @Test
  void givenASweptRow_whenTheSourceRepeatsItsEarlierEvent_thenItStaysRemoved() throws Exception {
    readRest();
    var created = topic.put("e", "Eve", 1);
    created.headers().addBoolean("defradb.partial", true);
    topic.seq = 10;
    List.of("a", "b", "c").forEach(docId -> read(docId, "Ann", 1));
    topic.endSnapshot(COMPLETE);
    write(0, 1);

    topic.send("e", created.value()).headers().addBoolean("defradb.partial", true);
    write(0, 1);

    assertThat(lake.users()).containsExactly("a Ann 1", "b Ann 1", "c Ann 1");
  }

  /** The document d belongs to shard 0 of 2. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "shard=0/1 continues=first complete=false",
        "shard=0/1 continues=another complete=true",
        "shard=1/2 continues=first complete=true"
      })
  void givenASnapshotThatDoesNotCoverARow_thenTheRowStays(String coverage) throws Exception {
    readRest();
    topic.endSnapshot(coverage);

    assertThat(write(0, 1)).isFalse();

    assertThat(lake.users()).isEqualTo(ALL);
  }

  @ParameterizedTest
  @CsvSource({
    "iceberg.tables.max-sweep-percent, 0",
    "iceberg.tables.keep-former-feeds, true",
    "iceberg.fail-on-data-loss, false",
    "errors.tolerance, all",
    "transforms, filter"
  })
  void givenASettingThatKeepsRowsOrSkipsRecords_thenAllRowsStay(String name, String value)
      throws Exception {
    lake.settings.put(name, value);
    readRest();
    topic.endSnapshot(COMPLETE);

    assertThat(write(0, 1)).isFalse();

    assertThat(lake.users()).isEqualTo(ALL);
  }

  @Test
  void givenThatRetentionHasDeletedUnreadRecords_thenAllRowsStay() throws Exception {
    write(0, 1);
    topic.fixedPartition = 0;
    readRest();
    topic.beginnings = Map.of(0, (long) topic.partitions.get(0).size());
    topic.fixedPartition = 1;
    topic.endSnapshot(COMPLETE);

    assertThat(write(1)).isFalse();

    assertThat(lake.users()).isEqualTo(ALL);
  }

  private void skipAChangeOfB() {
    Schema text = TestTopic.fields().field("age", Schema.OPTIONAL_STRING_SCHEMA).build();
    lake.deadLetters = new ArrayList<>();
    topic
        .put("b", new Struct(text).put("age", "old"))
        .headers()
        .addBoolean("defradb.partial", true);
    lake.write(topic);
    assertThat(lake.deadLetters).hasSize(1);
  }

  private void endASnapshotWithADeadLetter() {
    topic.beginSnapshot(COMPLETE);
    skipAChangeOfB();
    topic.seq = 3;
    read("c", "Cid", 3);
    topic.endSnapshot(COMPLETE);
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 50})
  void givenADeadLetterOfTheSnapshot_whenItEndsUnderOtherSettings_thenAllRowsStay(
      long appendDelayMillis) throws Exception {
    topic.appendDelayMillis = appendDelayMillis;
    endASnapshotWithADeadLetter();

    assertThat(write(0, 1)).isFalse();

    assertThat(lake.users()).isEqualTo(ALL);
  }

  @Test
  void givenADeadLetterOfASnapshot_whenTheIdleNodeRepeatsIt_thenOnlyTheRepetitionSweeps()
      throws Exception {
    endASnapshotWithADeadLetter();
    topic.beginSnapshot(COMPLETE);
    write(0, 1);
    assertThat(lake.users()).isEqualTo(ALL);
    assertThat(lake.table().currentSnapshot().summary().get("defradb.position"))
        .as("skips have a property of their own")
        .doesNotContain("\"skip\"");

    read("a", "Ann", 1);
    readRest();
    topic.endSnapshot(COMPLETE);
    write(0, 1);

    assertThat(lake.users()).containsExactly("a Ann 1", "b Bob 1", "c Cid 1");
  }

  @Test
  void givenADeadLetterOfTheLastChange_whenTheIdleNodeRepeatsItsSnapshot_thenItSweeps()
      throws Exception {
    skipAChangeOfB();
    read("a", "Ann", 1);
    readRest();
    topic.endSnapshot(COMPLETE);

    write(0, 1);

    assertThat(lake.users()).containsExactly("a Ann 1", "b Bob 1", "c Cid 1");
  }

  @Test
  void givenRowsOfAPartialFeed_whenTheFormerNodeReturnsWithoutThem_thenTheWriterAsks()
      throws Exception {
    read("e", "Eve", 2);
    write(0, 1);
    topic.feed = "first";
    topic.seq = 4;
    List.of("a", "b", "c", "d").forEach(docId -> topic.read(docId, "Ann", 1));
    topic.endSnapshot("shard=0/1 continues= complete=true sole=true");

    assertThatThrownBy(() -> write(0, 1)).hasMessageContainingAll("feed restored", "add first");
    assertThat(lake.users()).hasSize(5);

    lake.settings.put("iceberg.tables.replacing-feeds", "first");
    write(0, 1);
    assertThat(lake.users()).containsExactly("a Ann 1", "b Ann 1", "c Ann 1", "d Ann 1");
  }

  @Test
  void givenASecondRestore_whenItsFeedDoesNotContinueTheRows_thenTheWriterAsks() throws Exception {
    readRest();
    topic.endSnapshot("shard=0/1 continues=original complete=true sole=true");

    assertThatThrownBy(() -> write(0, 1)).hasMessageContainingAll("feed first", "add restored");
    assertThat(lake.users()).isEqualTo(ALL);

    lake.settings.put("iceberg.tables.replacing-feeds", "restored");
    write(0, 1);
    assertThat(lake.users()).containsExactly("a Ann 1", "b Bob 1", "c Cid 1");
  }

  @Test
  void givenAFeedThatBeginsAfterTheSnapshot_whenOneBacklogHasBoth_thenTheWriterAsks() {
    readRest();
    topic.endSnapshot("shard=0/1 continues=original complete=true sole=true");
    topic.feed = "third";
    read("e", "Eve", 4);

    assertThatThrownBy(() -> write(0, 1)).hasMessageContainingAll("feed first", "add restored");
  }

  @Test
  void givenMostRowsAreMissing_thenTheWriterStopsUntilTheSweepIsConfirmed() throws Exception {
    topic.endSnapshot(COMPLETE);

    assertThatThrownBy(() -> write(0, 1))
        .hasMessageContainingAll("3 of 4 rows", "add shop.User:restored:3");
    assertThat(lake.users()).isEqualTo(ALL);

    lake.settings.put("iceberg.tables.confirmed-sweeps", "shop.Order:restored:3");
    assertThatThrownBy(() -> write(0, 1)).hasMessageContaining("3 of 4 rows");

    lake.settings.put("iceberg.tables.confirmed-sweeps", "shop.User:restored:3");
    write(0, 1);
    assertThat(lake.users()).containsExactly("a Ann 1");
  }
}
