package io.defradb.interop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.iceberg.HasTableOperations;
import org.apache.iceberg.Schema;
import org.apache.iceberg.Table;
import org.apache.iceberg.data.IcebergGenerics;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.data.parquet.GenericParquetReaders;
import org.apache.iceberg.io.CloseableIterable;
import org.apache.iceberg.io.FileInfo;
import org.apache.iceberg.io.SupportsPrefixOperations;
import org.apache.iceberg.parquet.Parquet;

/** Reads Iceberg tables with three independent programs. Rows are maps of strings. */
public final class IcebergReaders {
  private static final Path PYTHON =
      Path.of(
          System.getProperty(
              "iceberg.python",
              System.getProperty("user.home") + "/.cache/defradb/iceberg-readers/bin/python"));

  private IcebergReaders() {}

  /** Skips the test unless the readers and their S3 server are installed. */
  public static void assumeInstalled() {
    assumeTrue(
        Files.isExecutable(SeaweedServer.PROGRAM) && Files.isExecutable(PYTHON),
        "needs SeaweedFS, PyIceberg and DuckDB: run .ci/install");
  }

  public static List<Map<String, String>> byJava(Table table) throws IOException {
    List<Map<String, String>> rows = new ArrayList<>();
    try (CloseableIterable<Record> records = IcebergGenerics.read(table).build()) {
      for (Record record : records) {
        Map<String, String> row = new HashMap<>();
        table
            .schema()
            .columns()
            .forEach(
                column -> row.put(column.name(), String.valueOf(record.getField(column.name()))));
        rows.add(row);
      }
    }
    return rows;
  }

  /** Returns the rows of each table by the names of the readers PyIceberg and DuckDB. */
  public static List<Map<String, List<Map<String, String>>>> byPython(
      List<Table> tables, SeaweedServer s3, Path folder) throws Exception {
    List<String> locations =
        tables.stream()
            .map(
                table -> ((HasTableOperations) table).operations().current().metadataFileLocation())
            .toList();
    Map<String, Map<String, List<Map<String, String>>>> rows =
        new ObjectMapper()
            .readValue(runPython("read.py", s3, locations, folder), new TypeReference<>() {});
    return locations.stream().map(rows::get).toList();
  }

  /**
   * Runs a script with the address and the keys of S3 and more arguments, and returns its output.
   */
  public static String runPython(
      String script, SeaweedServer s3, List<String> arguments, Path folder)
      throws IOException, InterruptedException {
    List<String> command =
        new ArrayList<>(
            List.of(
                PYTHON.toString(),
                "src/test/resources/iceberg/" + script,
                s3.s3Address(),
                SeaweedServer.KEY,
                SeaweedServer.SECRET));
    command.addAll(arguments);
    Path output = folder.resolve("python.out");
    Path errors = folder.resolve("python.log");
    var builder =
        new ProcessBuilder(command).redirectOutput(output.toFile()).redirectError(errors.toFile());
    builder.environment().put("AWS_EC2_METADATA_DISABLED", "true");
    builder
        .environment()
        .keySet()
        .removeIf(name -> name.toLowerCase(Locale.ROOT).endsWith("_proxy"));
    Process process = builder.start();
    try {
      assertThat(process.waitFor(5, TimeUnit.MINUTES)).as("%s exits", script).isTrue();
      assertThat(process.exitValue()).as(Files.readString(errors)).isZero();
    } finally {
      process.destroyForcibly();
    }
    return Files.readString(output);
  }

  /**
   * Returns a column's values in all Parquet files in a table's folder, whether it uses them or
   * not.
   */
  public static Set<String> inAllFiles(Table table, String column) throws IOException {
    Schema columns = table.schema().select(column);
    Set<String> values = new HashSet<>();
    for (FileInfo file :
        ((SupportsPrefixOperations) table.io()).listPrefix(table.location() + "/")) {
      if (file.location().endsWith(".parquet")) {
        try (CloseableIterable<Record> rows =
            Parquet.read(table.io().newInputFile(file.location()))
                .project(columns)
                .createReaderFunc(type -> GenericParquetReaders.buildReader(columns, type))
                .build()) {
          rows.forEach(row -> values.add(String.valueOf(row.get(0))));
        }
      }
    }
    return values;
  }
}
