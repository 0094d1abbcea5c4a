package io.defradb.connect.iceberg;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.DeleteFile;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An erasure names the unused files of other programs that may have its values. */
@Tag("slow")
class ForeignFilesTest extends LakeFixture {
  private OtherEngine engine;

  @BeforeEach
  void writeUsers() {
    engine = new OtherEngine(lake);
    topic.put("a", "secret", 1);
    topic.put("b", "Bob", 1);
    lake.write(topic);
  }

  @Test
  void givenFilesOfExpiredSnapshots_whenTheNamedOnesAreDeleted_thenNoFileHasTheValue()
      throws Exception {
    engine.compact();
    engine.compact();
    engine.expireWithoutDeleting();
    topic.erase("a");

    String message = catchThrowable(() -> lake.write(topic)).getMessage();
    List<Path> named =
        lake.files("").stream().filter(file -> message.contains(file.toString())).toList();
    assertThat(named).map(Path::toString).anyMatch(it -> it.endsWith(".parquet"));
    assertThat(named).map(Path::toString).anyMatch(it -> it.endsWith("-m0.avro"));
    assertThat(message).contains("has " + named.size() + " unused files").doesNotContain("snap-");
    assertThat(lake.content()).contains("secret");
    for (Path file : named) {
      Files.delete(file);
    }
    lake.write(topic);

    assertThat(lake.content()).doesNotContain("secret");
    assertThat(lake.users()).containsExactly("b Bob 1");
    assertThat(metric("TotalNumberOfPurges")).isOne();
  }

  @Test
  void givenAnotherLocation_whenTheFormerFolderHasUnusedFiles_thenAnErasureNamesThem()
      throws Exception {
    lake.table().updateLocation().setLocation(lake.table().location() + "-moved").commit();
    engine.compact();
    engine.expireWithoutDeleting();
    topic.erase("a");

    assertThatThrownBy(() -> lake.write(topic))
        .hasMessageContainingAll("former folders", "lake/User/data/");

    try (Stream<Path> former = Files.walk(lake.folder.resolve("lake/User"))) {
      for (Path file : former.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
    lake.write(topic);
    assertThat(lake.content()).doesNotContain("secret");
    assertThat(metric("TotalNumberOfPurges")).isOne();
  }

  @Test
  void givenPartitionValuesInSummaries_whenADocumentIsErased_thenTheTaskNamesTheMetadataFiles() {
    lake.table().updateSpec().addField("name").commit();
    lake.table().updateProperties().set("write.summary.partition-limit", "100").commit();
    topic.erase("a");

    assertThatThrownBy(() -> lake.write(topic)).hasMessageContaining("earlier metadata files");
  }

  @Test
  void givenPartitions_whenAnUnusedManifestListHasTheirBounds_thenItIsNamed() {
    lake.table().updateSpec().addField("name").commit();
    topic.put("a", "secret", 2);
    lake.write(topic);
    lake.table().newFastAppend().commit();
    String list = lake.table().currentSnapshot().manifestListLocation();
    lake.table().newFastAppend().commit();
    engine.expireWithoutDeleting();
    topic.erase("a");

    assertThatThrownBy(() -> lake.write(topic)).hasMessageContainingAll("has 1 unused", list);
  }

  @Test
  void givenAnOpenTransactionWithoutTheDocument_whenItIsErased_thenBothComplete() throws Exception {
    DataFile rows = engine.write(lake.rows(TestLake.USERS).subList(1, 2));
    DeleteFile deletes = engine.writeDelete(rows);
    var pending = lake.table().newRowDelta().addRows(rows).addDeletes(deletes);
    var unused = pending.apply();
    engine.analyze();
    engine.analyze();
    Files.createFile(lake.folder.resolve("lake/User/data/_SUCCESS"));
    topic.erase("a");
    lake.write(topic);
    pending.commit();

    assertThat(metric("TotalNumberOfPurges")).isOne();
    assertThat(lake.content()).doesNotContain("secret");
    assertThat(lake.users()).containsExactly("b Bob 1");
  }

  @Test
  void givenAFileThatCannotBeRead_whenTheOperatorConfirmsTheErasure_thenOnlyThatOneIsComplete()
      throws Exception {
    Path export = Files.writeString(lake.folder.resolve("lake/User/export.csv"), "name\nZed\n");
    topic.erase("a");
    assertThatThrownBy(() -> lake.write(topic))
        .hasMessageContainingAll(export.toString(), "defradb.purged=1");

    lake.table().updateProperties().set("defradb.purged", "1").commit();
    lake.write(topic);
    topic.erase("b");

    assertThatThrownBy(() -> lake.write(topic)).hasMessageContaining("defradb.purged=2");
    assertThat(export).exists();
  }
}
