package io.defradb.connect.iceberg;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.connect.iceberg.column.Columns;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.iceberg.HasTableOperations;
import org.apache.iceberg.Schema;
import org.apache.iceberg.Table;
import org.apache.iceberg.data.GenericFileWriterFactory;
import org.apache.iceberg.data.GenericRecord;
import org.apache.iceberg.encryption.EncryptedOutputFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class MaintenanceTest extends LakeFixture {

  @Test
  void givenUpdatesDuringACompaction_whenItCommits_thenTheirFormerRowsStayDeleted()
      throws Exception {
    TestTask compacting = lake.start().open(topic, 0);
    List<String> expected = new ArrayList<>(List.of("a Ann 2", "c Cid 1"));
    topic.put("a", "Ann", 1);
    topic.put("c", "Cid", 1);
    lake.start().open(topic, 1).drain();
    for (int file = 0; file < 7; file++) {
      topic.put("x" + 2 * file % 10 + "0".repeat(file), "Xavier", file);
      expected.add("x" + 2 * file % 10 + "0".repeat(file) + " Xavier " + file);
      if (file == 6) { // The commit of the eighth file comes first, and then the compaction's file.
        TestLake.before(
            ".metadata.json", () -> TestLake.before(".parquet", this::updateWithoutMaintenance));
      }
      compacting.drain();
    }

    assertThat(lake.users()).containsExactlyInAnyOrderElementsOf(expected);
    assertThat(lake.table().currentSnapshot().operation()).isEqualTo("replace");
    assertThat(lake.table().currentSnapshot().summary())
        .containsEntry("total-data-files", "2")
        .containsEntry("total-position-deletes", "1");
  }

  private void updateWithoutMaintenance() {
    topic.put("a", "Ann", 2);
    TestLake.before(".metadata.json", () -> TestLake.before(".parquet", ErasureTest.Kill::now));
    assertThatThrownBy(() -> lake.start().open(topic, 1).drain())
        .isInstanceOf(ErasureTest.Kill.class);
  }

  @Test
  void givenAFileWithManyDeletedRows_whenMaintained_thenItIsRewritten() throws Exception {
    IntStream.range(0, 5_000).forEach(i -> topic.put("d" + i, "Dan", i));
    lake.write(topic);
    IntStream.range(0, 2_000).forEach(i -> topic.delete("d" + i));
    lake.write(topic);

    assertThat(lake.table().currentSnapshot().summary())
        .containsEntry("total-records", "3000")
        .containsEntry("total-delete-files", "0");
  }

  @Test
  void givenOldSnapshotsAndFilesOfOthers_whenMaintained_thenOnlyOurUnusedFilesAreDeleted()
      throws Exception {
    lake.settings.put("iceberg.tables.auto-create-props.history.expire.max-snapshot-age-ms", "1");
    topic.put("a", "Ann", 1);
    lake.write(topic);
    topic.put("a", "Ann", 2);
    TestLake.before(".metadata.json", ErasureTest.Kill::now);
    assertThatThrownBy(() -> lake.write(topic)).isInstanceOf(ErasureTest.Kill.class);
    Files.writeString(lake.folder.resolve("lake/User/data/of-spark.parquet"), "not committed yet");
    lake.write(topic);
    lake.table().newAppend().commit();
    lake.write(topic);

    assertThat(lake.users()).containsExactly("a Ann 2");
    assertThat(lake.table().snapshots()).hasSize(2);
    assertThat(lake.files(".parquet"))
        .hasSize(2)
        .anyMatch(file -> file.endsWith("of-spark.parquet"));
  }

  @Test
  void givenATableOfTheFirstVersion_whenContinued_thenItLosesItsEqualityDeletes() throws Exception {
    Table table = lake.catalog.createTable(TestLake.USERS, Columns.of(TestTopic.USER.fields()));
    List.of("a", "b", "c").forEach(docId -> topic.put(docId, "is not read again", 0));
    commitAsTheFirstVersion(table, List.of("a", "b", "c"), 1);
    commitAsTheFirstVersion(table, List.of("a"), 2);
    topic.put("b", "Bob", 3);
    lake.write(topic);

    assertThat(lake.users()).containsExactly("a Old 2", "b Bob 3", "c Old 1");
    assertThat(lake.table().properties())
        .containsEntry("write.metadata.delete-after-commit.enabled", "true");
    assertThat(lake.table().currentSnapshot().summary()).containsEntry("total-delete-files", "0");
  }

  private static void commitAsTheFirstVersion(Table table, List<String> docIds, long age)
      throws IOException {
    Schema key = table.schema().select("_docID");
    var writers =
        new GenericFileWriterFactory.Builder(table)
            .equalityDeleteRowSchema(key)
            .equalityFieldIds(new int[] {1})
            .build();
    Supplier<EncryptedOutputFile> file =
        () ->
            table
                .encryption()
                .encrypt(
                    table
                        .io()
                        .newOutputFile(
                            table.location() + "/data/" + UUID.randomUUID() + ".parquet"));
    var rows = writers.newDataWriter(file.get(), table.spec(), null);
    var deletes = writers.newEqualityDeleteWriter(file.get(), table.spec(), null);
    try (rows;
        deletes) {
      for (String docId : docIds) {
        deletes.write(GenericRecord.create(key).copy("_docID", docId));
        rows.write(
            GenericRecord.create(table.schema())
                .copy(
                    Map.of(
                        "_docID", docId, "__feed", "first", "__seq", age, "__cid", "", "name",
                        "Old", "age", age)));
      }
    }
    table
        .newRowDelta()
        .addRows(rows.toDataFile())
        .addDeletes(deletes.toDeleteFile())
        .set(
            "defradb.position",
            "{\"offsets\":{\"0\":1,\"1\":2},\"feed\":\"first\",\"feedMillis\":3,\"pastFeeds\":[]}")
        .commit();
  }

  /** The long run has {@code -Diceberg.commits=1000}. */
  @Test
  void givenManyCommits_whenTheFilesAreCounted_thenTheirNumberIsBounded() throws Exception {
    int commits = Integer.getInteger("iceberg.commits", 40);
    int snapshots = commits / 5;
    lake.settings.put("iceberg.tables.max-snapshots", Integer.toString(snapshots));
    TestTask task = lake.start().open(topic, 0, 1);
    var random = new Random(1);
    Map<String, String> expected = new TreeMap<>();
    for (int commit = 1; commit <= commits; commit++) {
      for (int change = 0; change < 3; change++) {
        String docId = "d" + random.nextInt(500);
        topic.put(docId, "Dan", commit);
        expected.put(docId, docId + " Dan " + commit);
      }
      task.drain();
      if (commit % (commits / 4) == 0) {
        Table table = lake.table();
        long metadataBytes =
            Files.size(
                Path.of(
                    ((HasTableOperations) table).operations().current().metadataFileLocation()));
        System.out.printf(
            "%d commits: %d snapshots, %d bytes of metadata, %d files%n",
            commit, table.history().size(), metadataBytes, lake.files("").size());
        assertThat(table.snapshots()).hasSizeLessThanOrEqualTo(snapshots + 1);
        assertThat(table.currentSnapshot().allManifests(table.io())).hasSizeLessThanOrEqualTo(20);
        assertThat(Integer.parseInt(table.currentSnapshot().summary().get("total-data-files")))
            .isLessThan(8);
        assertThat(metadataBytes).isLessThan(5_000 + 1_500L * snapshots);
        assertThat(lake.files(".metadata.json")).hasSizeLessThanOrEqualTo(11);
        assertThat(lake.files("")).hasSizeLessThan(40 + 9 * snapshots);
      }
    }
    assertThat(lake.users()).containsExactlyElementsOf(expected.values());
  }
}
