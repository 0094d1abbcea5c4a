package io.defradb.interop.operations;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.defradb.interop.IcebergReaders;
import io.defradb.interop.IcebergSample;
import io.defradb.interop.PostgresServer;
import io.defradb.interop.SeaweedServer;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.avro.file.DataFileStream;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.iceberg.Table;
import org.apache.iceberg.catalog.Catalog;
import org.apache.iceberg.data.IcebergGenerics;
import org.apache.iceberg.expressions.Expressions;
import org.apache.iceberg.io.FileInfo;
import org.apache.iceberg.io.SupportsPrefixOperations;

/** Reads and maintains the tables as other programs do. */
final class Tables implements AutoCloseable {
  /** The prefix of the columns that an operator has renamed, so that new columns replace them. */
  private static final String RETIRED = "retired_";

  private final SeaweedServer s3;
  private final PostgresServer postgres;
  private final Catalog catalog;
  private final Path folder;

  Tables(SeaweedServer s3, PostgresServer postgres, Path folder) throws IOException {
    this.s3 = s3;
    this.postgres = postgres;
    this.catalog = IcebergSample.catalog(IcebergSample.settings(s3, postgres));
    this.folder = folder;
    catalog.tableExists(Dataset.CUSTOMER.table()); // This sets up the catalog's database.
  }

  Table load(Dataset dataset) {
    return catalog.loadTable(dataset.table());
  }

  /** Returns the connector's state in the current snapshot. */
  JsonNode position(Dataset dataset) throws IOException {
    String position = load(dataset).currentSnapshot().summary().get("defradb.position");
    return new ObjectMapper().readTree(requireNonNull(position));
  }

  Rows readByJava(Dataset dataset) throws IOException {
    return fields(IcebergReaders.byJava(load(dataset)));
  }

  /** Returns the rows of each table by the names of the readers PyIceberg and DuckDB. */
  Map<Dataset, Map<String, Rows>> readByPython() throws Exception {
    List<Dataset> datasets = List.of(Dataset.values());
    var read = IcebergReaders.byPython(datasets.stream().map(this::load).toList(), s3, folder);
    Map<Dataset, Map<String, Rows>> tables = new EnumMap<>(Dataset.class);
    for (int i = 0; i < datasets.size(); i++) {
      Map<String, Rows> readers = new TreeMap<>();
      read.get(i).forEach((reader, rows) -> readers.put(reader, fields(rows)));
      tables.put(datasets.get(i), readers);
    }
    return tables;
  }

  /** Returns the names in the data files, and the text of the manifests and the metadata. */
  String readAllFiles(Dataset dataset) throws IOException {
    Table table = load(dataset);
    var text = new StringBuilder(IcebergReaders.inAllFiles(table, "name").toString());
    for (FileInfo file :
        ((SupportsPrefixOperations) table.io()).listPrefix(table.location() + "/")) {
      if (file.location().endsWith(".avro")) {
        try (var entries =
            new DataFileStream<>(
                table.io().newInputFile(file.location()).newStream(), new GenericDatumReader<>())) {
          entries.forEach(text::append);
        }
      } else if (!file.location().endsWith(".parquet")) {
        try (InputStream in = table.io().newInputFile(file.location()).newStream()) {
          text.append(new String(in.readAllBytes(), StandardCharsets.ISO_8859_1));
        }
      }
    }
    return text.toString();
  }

  void retireColumn(Dataset dataset, String column) {
    Table table = load(dataset);
    int id = table.schema().findField(column).fieldId();
    table.updateSchema().renameColumn(column, RETIRED + id).commit();
  }

  void deleteFile(String location) {
    load(Dataset.CUSTOMER).io().deleteFile(location);
  }

  void expireByPyIceberg() throws Exception {
    IcebergReaders.runPython("maintain.py", s3, List.of(Integer.toString(postgres.port())), folder);
  }

  void compactAndExpireByPyIceberg() throws Exception {
    IcebergReaders.runPython(
        "maintain.py", s3, List.of(Integer.toString(postgres.port()), "compact"), folder);
  }

  /** Has PyIceberg change the level of a customer, and returns the row's DocID. */
  String plantWrongLevel(String name) throws Exception {
    List<String> arguments = List.of(Integer.toString(postgres.port()), name);
    return IcebergReaders.runPython("plant.py", s3, arguments, folder).strip();
  }

  List<Object> levelsOf(String name) throws IOException {
    List<Object> levels = new ArrayList<>();
    try (var rows =
        IcebergGenerics.read(load(Dataset.CUSTOMER))
            .where(Expressions.equal("name", name))
            .build()) {
      rows.forEach(row -> levels.add(row.getField("level")));
    }
    return levels;
  }

  private static Rows fields(List<Map<String, String>> rows) {
    rows.forEach(row -> row.keySet().removeIf(it -> it.startsWith("__") || it.startsWith(RETIRED)));
    return Rows.of(rows);
  }

  @Override
  public void close() throws IOException {
    ((Closeable) catalog).close();
  }
}
