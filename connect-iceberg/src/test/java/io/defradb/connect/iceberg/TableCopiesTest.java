package io.defradb.connect.iceberg;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.apache.iceberg.HasTableOperations;
import org.apache.iceberg.catalog.TableIdentifier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TableCopiesTest extends LakeFixture {
  private static final TableIdentifier COPY = TableIdentifier.of("lake", "Copy");

  @Test
  void givenARegisteredCopy_thenItIsWrittenOnlyWhenTheOriginalIsGone() throws IOException {
    topic.put("a", "Ann", 1);
    lake.write(topic);
    lake.catalog.registerTable(
        COPY, ((HasTableOperations) lake.table()).operations().current().metadataFileLocation());
    topic.put("b", "Bob", 1);
    lake.write(topic);
    lake.settings.put("iceberg.tables", COPY.toString());

    assertThatThrownBy(() -> lake.write(topic))
        .hasMessageContaining("shares its files with the table lake.User");
    assertThat(lake.users()).containsExactly("a Ann 1", "b Bob 1");

    lake.catalog.dropTable(TestLake.USERS, false);
    lake.write(topic);
    assertThat(lake.rows(COPY)).hasSize(2);
  }

  @Test
  void givenACopyInAnotherCatalog_thenItIsWrittenOnlyAfterAConfirmation(@TempDir Path folder)
      throws IOException {
    topic.put("a", "Ann", 1);
    lake.write(topic);
    topic.put("b", "Bob", 1);
    try (TestLake other = copyInto(folder)) {
      List<Path> files = lake.files("");

      assertThatThrownBy(() -> other.write(topic))
          .hasMessageContainingAll("in another catalog", "defradb.on-copy=warn");
      assertThat(lake.files("")).containsExactlyInAnyOrderElementsOf(files);

      other.table().updateProperties().set("defradb.on-copy", "warn").commit();
      other.write(topic);
      other.table().updateProperties().set("defradb.on-copy", "fail").commit();
      topic.put("c", "Cid", 1);
      other.write(topic);
      assertThat(other.users()).containsExactly("a Ann 1", "b Bob 1", "c Cid 1");
    }
  }

  @Test
  void givenATableOfAnEarlierRelease_whenItMovesToAnotherCatalog_thenTheTaskContinues(
      @TempDir Path folder) throws IOException {
    topic.put("a", "Ann", 1);
    lake.write(topic);
    lake.table().updateProperties().remove("defradb.on-copy").remove("defradb.name").commit();
    topic.put("b", "Bob", 1);
    lake.write(topic);
    topic.put("c", "Cid", 1);
    try (TestLake other = copyInto(folder)) {
      other.write(topic);

      assertThat(other.users()).containsExactly("a Ann 1", "b Bob 1", "c Cid 1");
    }
  }

  @Test
  void givenARenamedTable_whenTheConnectorGetsItsName_thenItContinues() throws IOException {
    topic.put("a", "Ann", 1);
    lake.write(topic);
    lake.catalog.renameTable(TestLake.USERS, COPY);
    lake.settings.put("iceberg.tables", COPY.toString());
    topic.put("b", "Bob", 1);

    lake.write(topic);

    assertThat(lake.rows(COPY)).hasSize(2);
  }

  private TestLake copyInto(Path folder) {
    var other = new TestLake(folder);
    other.catalog.registerTable(
        TestLake.USERS,
        ((HasTableOperations) lake.table()).operations().current().metadataFileLocation());
    return other;
  }
}
