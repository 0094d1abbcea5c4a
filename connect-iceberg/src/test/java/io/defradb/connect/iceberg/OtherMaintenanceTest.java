package io.defradb.connect.iceberg;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import org.apache.iceberg.DataFiles;
import org.apache.iceberg.PartitionSpec;
import org.apache.iceberg.Table;
import org.apache.iceberg.Transaction;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A table survives what other programs do to it while the connector is stopped. */
@Tag("slow")
class OtherMaintenanceTest extends LakeFixture {
  private OtherEngine engine;

  @BeforeEach
  void writeUsers() {
    engine = new OtherEngine(lake);
    lake.settings.put("iceberg.tables.auto-create-props.write.metadata.previous-versions-max", "2");
    topic.put("a", "secret", 1);
    topic.put("b", "Bob", 1);
    topic.put("c", "Cid", 1);
    lake.write(topic);
    topic.put("b", "Bob", 2);
    lake.write(topic);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void givenMoreMaintenanceThanTheMetadataLogHolds_whenATaskStarts_thenItContinuesAtItsOffsets(
      boolean isOfARelease) throws Exception {
    if (isOfARelease) {
      lake.removePositionCopy();
      lake.write(topic);
    }
    maintain();
    Path statistics = maintain();
    topic.put("c", "Cid", 2);
    lake.write(topic);

    assertThat(metric("TotalNumberOfRecordsTaken")).isOne();
    assertThat(lake.users()).containsExactly("a secret 1", "b Bob 2", "c Cid 2");
    assertThat(statistics).exists();

    topic.erase("a");
    lake.write(topic);
    assertThat(lake.users()).containsExactly("b Bob 2", "c Cid 2");
    assertThat(lake.content()).doesNotContain("secret");
  }

  @Test
  void givenErasedAndDeletedDocuments_whenOrphansAreRemoved_thenOldEventsRestoreNothing()
      throws Exception {
    Object deleted = topic.put("d", "Dan", 1).value();
    topic.delete("d");
    topic.erase("a");
    lake.write(topic);
    maintain();
    maintain();
    topic.send("d", deleted);
    topic.put("a", "secret", 2);

    lake.write(topic);

    assertThat(lake.users()).containsExactly("b Bob 2", "c Cid 1");
  }

  @Test
  void givenARollbackToAnotherProgramsSnapshot_whenItsParentHasExpired_thenTheTaskFails()
      throws Exception {
    engine.compact();
    long compacted = lake.table().currentSnapshot().snapshotId();
    topic.put("d", "Dan", 1);
    lake.write(topic);
    lake.table().manageSnapshots().rollbackTo(compacted).commit();
    engine.expireWithoutDeleting();
    for (int i = 0; i < 3; i++) {
      engine.analyze();
    }

    assertThatThrownBy(() -> lake.write(topic)).hasMessageContaining("none says how far");
  }

  @Test
  void givenATableThatWasReplacedWithItsProperties_whenATaskStarts_thenItFails() throws Exception {
    Table table = lake.table();
    Transaction replace =
        lake.catalog.buildTable(TestLake.USERS, table.schema()).replaceTransaction();
    replace.newAppend().appendFile(engine.write(lake.rows(TestLake.USERS).subList(0, 1))).commit();
    replace.commitTransaction();

    assertThat(lake.table().properties()).containsKey("defradb.last-snapshot");
    assertThatThrownBy(() -> lake.write(topic)).hasMessageContaining("none says how far");
  }

  private Path maintain() throws IOException {
    engine.compact();
    lake.table().rewriteManifests().clusterBy(file -> "all").commit();
    engine.expireWithoutDeleting();
    Path statistics = engine.analyze();
    engine.removeOrphans();
    return statistics;
  }

  @Test
  void givenADataFileInAnotherFormat_whenTheTaskCommits_thenItNamesTheFileAndTheRemedy() {
    topic.put("a", "Ann", 1);
    lake.write(topic);
    var file =
        DataFiles.builder(PartitionSpec.unpartitioned())
            .withPath("rows.orc")
            .withFileSizeInBytes(1)
            .withRecordCount(1);
    lake.table().newAppend().appendFile(file.build()).commit();
    topic.put("a", "Ann", 2);

    assertThatThrownBy(() -> lake.write(topic))
        .hasMessageContainingAll("ORC file rows.orc", "write.format.default=parquet");
  }

  @Test
  void givenAnIdleTable_whenAnotherProgramChangesRows_thenTheTaskMarksThatItHasWarned()
      throws Exception {
    lake.table().rewriteManifests().clusterBy(file -> "all").commit();
    lake.write(topic);
    assertThat(lake.table().currentSnapshot().summary()).doesNotContainKey("defradb.position");

    lake.table()
        .newAppend()
        .appendFile(engine.write(lake.rows(TestLake.USERS).subList(0, 1)))
        .commit();
    lake.write(topic);

    assertThat(lake.table().currentSnapshot().summary()).containsKey("defradb.position");
  }
}
