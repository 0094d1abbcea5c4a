package io.defradb.connect.iceberg;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import org.apache.iceberg.HasTableOperations;
import org.apache.iceberg.catalog.TableIdentifier;
import org.junit.jupiter.api.Test;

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
}
