package io.defradb.iceberg;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.connect.consumer.SweepRule;
import io.defradb.connect.iceberg.table.FeedRule;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.Set;
import org.apache.iceberg.hadoop.HadoopCatalog;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

class IcebergCommandTest {
  @TempDir Path warehouse;

  @Test
  void givenAMistypedTable_whenItsDocumentsAreWanted_thenItIsNamedAndNoneIsMade() {
    var error = new StringWriter();
    var command = new CommandLine(new IcebergCommand()).setErr(new PrintWriter(error, true));
    String folder = warehouse.toString();

    int code = command.execute("documents", "--warehouse", folder, "--table", "demo.usres");

    assertThat(code).isEqualTo(1);
    assertThat(error.toString()).contains("There is no table demo.usres in " + folder);
    assertThat(warehouse).isEmptyDirectory();
  }

  @ParameterizedTest
  @ValueSource(strings = {"a b", "[3]", "env=prod", "50%", "a*b?"})
  void givenAFolderThatUrisEscape_whenATableIsMade_thenItIsInThatFolder(String folder)
      throws IOException {
    var place = new IcebergCommand.Place();
    place.warehouse = warehouse.resolve(folder);
    place.table = "demo.users";
    try (HadoopCatalog catalog = place.catalog()) {
      place.open(
          catalog, "defradb.User", new FeedRule(false, Set.of()), new SweepRule(0, Set.of(), ""));
    }

    assertThat(place.warehouse.resolve("demo/users/metadata")).isDirectory();
    assertThat(new CommandLine(new IcebergCommand()).execute(arguments(place))).isZero();
  }

  /** The first release created such a folder. */
  @Test
  void givenATableInTheEscapedFolder_whenOpened_thenItIsFound() throws IOException {
    var former = new IcebergCommand.Place();
    former.warehouse = warehouse.resolve("a%20b");
    former.table = "demo.users";
    try (HadoopCatalog catalog = former.catalog()) {
      former.open(
          catalog, "defradb.User", new FeedRule(false, Set.of()), new SweepRule(0, Set.of(), ""));
    }
    former.warehouse = warehouse.resolve("a b");
    assertThat(new CommandLine(new IcebergCommand()).execute(arguments(former))).isZero();
  }

  private static String[] arguments(IcebergCommand.Place place) {
    return new String[] {
      "documents", "--warehouse", place.warehouse.toString(), "--table", place.table
    };
  }
}
