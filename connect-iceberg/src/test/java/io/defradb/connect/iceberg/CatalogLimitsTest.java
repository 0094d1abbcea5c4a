package io.defradb.connect.iceberg;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tables whose files cannot be deleted or listed. Nessie is recognized by a table property. */
@Tag("slow")
class CatalogLimitsTest extends LakeFixture {

  @Test
  void givenANewTableInNessie_whenWritten_thenTheTaskFailsWithTheReason() {
    lake.settings.put("iceberg.tables.auto-create-props.nessie.commit.id", "2e1cfa82");
    topic.put("a", "Ann", 1);

    assertThatThrownBy(() -> lake.write(topic)).hasMessageContainingAll("Nessie", "no erasure");
    assertThat(lake.files(".parquet")).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"nessie.commit.id, 2e1cfa82, Nessie", "gc.enabled, false, gc.enabled=false"})
  void givenATableWhoseFilesMustStay_whenErased_thenNoneIsDeletedAndTheOperatorCompletesIt(
      String property, String value, String reason) throws Exception {
    lake.settings.put("iceberg.tables.max-snapshots", "1");
    topic.put("a", "Ann", 1);
    lake.write(topic);
    lake.table().updateProperties().set(property, value).commit();
    List<Path> files = lake.files(".parquet");
    topic.put("a", "Ann", 2);
    topic.put("b", "Bob", 1);
    lake.write(topic);
    topic.erase("a");

    assertThatThrownBy(() -> lake.write(topic)).hasMessageContainingAll(reason, "defradb.purged=1");
    confirmAndContinue();
    assertThat(files).isNotEmpty().allMatch(file -> file.toFile().exists());
  }

  @Test
  void givenAStorageThatRejectsListing_whenWritten_thenOnlyAnErasureFailsTheTask()
      throws Exception {
    TestFiles.rejectsListing = true;
    lake.settings.put("iceberg.retry.timeout-ms", "0");
    topic.put("a", "Ann", 1);
    topic.put("b", "Bob", 1);
    lake.write(topic);
    topic.erase("a");

    assertThatThrownBy(() -> lake.write(topic))
        .hasMessageContainingAll("cannot be listed", "405", "defradb.purged=1");
    confirmAndContinue();
  }

  private void confirmAndContinue() throws Exception {
    lake.table().updateProperties().set("defradb.purged", "1").commit();
    topic.put("c", "Cid", 1);
    lake.write(topic);
    assertThat(lake.users()).containsExactly("b Bob 1", "c Cid 1");
  }

  @Test
  void givenStorageThatAllowsOnlyDataAndMetadata_thenDeletesAndErasuresAreCommitted()
      throws Exception {
    topic.put("a", "Ann", 1);
    topic.put("b", "Bob", 1);
    topic.put("c", "Cid", 1);
    lake.write(topic);
    Files.createFile(lake.folder.resolve("lake/User/_deleted"));
    Files.createFile(lake.folder.resolve("lake/User/_erased"));
    topic.delete("a");
    topic.erase("b");

    lake.write(topic);

    assertThat(lake.users()).containsExactly("c Cid 1");
  }
}
