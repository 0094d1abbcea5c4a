package io.defradb.simulation.lake;

import io.defradb.file.FileTrees;
import io.defradb.simulation.world.Violation;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.StreamSupport;
import org.apache.iceberg.Schema;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.Table;
import org.apache.iceberg.catalog.TableIdentifier;
import org.apache.iceberg.data.IcebergGenerics;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.data.parquet.GenericParquetReaders;
import org.apache.iceberg.io.CloseableIterable;
import org.apache.iceberg.io.FileInfo;
import org.apache.iceberg.jdbc.JdbcCatalog;
import org.apache.iceberg.parquet.Parquet;
import org.apache.iceberg.types.Types;

/** A JDBC catalog in memory with its files in a temporary folder, and Iceberg's own reader. */
final class Warehouse implements AutoCloseable {
  private static final String DOC_ID = "_docID";

  private final Path folder;
  private final Map<String, String> properties = new HashMap<>();
  private final JdbcCatalog catalog = new JdbcCatalog();
  private final Map<String, Table> tables = new HashMap<>();

  /**
   * A row of a table.
   *
   * @param values by field, without nulls
   */
  record Row(String feed, long seq, Map<String, Object> values) {}

  Warehouse() {
    try {
      folder = Files.createTempDirectory("lake");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    properties.put("uri", "jdbc:h2:mem:" + folder.getFileName() + ";DATABASE_TO_LOWER=TRUE");
    properties.put("jdbc.schema-version", "V1");
    properties.put("warehouse", folder.toString());
    properties.put("io-impl", LocalFiles.class.getName());
    catalog.initialize("iceberg", properties);
  }

  /** Adds the settings with which the connector uses this catalog. */
  void configure(Map<String, String> settings) {
    settings.put("iceberg.tables", "lake.${collection}");
    settings.put("iceberg.catalog.type", "jdbc");
    properties.forEach((name, value) -> settings.put("iceberg.catalog." + name, value));
  }

  /** Returns the current state of a collection's table; empty if it has no commit yet. */
  Optional<Table> table(String collection) {
    TableIdentifier name = TableIdentifier.of("lake", collection);
    if (!tables.containsKey(collection) && catalog.tableExists(name)) {
      tables.put(collection, catalog.loadTable(name));
    }
    Optional<Table> table = Optional.ofNullable(tables.get(collection));
    table.ifPresent(Table::refresh);
    return table.filter(it -> it.currentSnapshot() != null);
  }

  static List<String> docIds(Table table, Snapshot snapshot) {
    return readAll(IcebergGenerics.read(table).useSnapshot(snapshot.snapshotId()).build()).stream()
        .map(record -> (String) record.getField(DOC_ID))
        .toList();
  }

  /** Returns the rows of a table by DocID. */
  static Map<String, Row> rows(Table table) {
    Map<String, Row> rows = new TreeMap<>();
    for (Record record : readAll(IcebergGenerics.read(table).build())) {
      Map<String, Object> values = new TreeMap<>();
      table.schema().columns().stream()
          .map(Types.NestedField::name)
          .filter(column -> !column.startsWith("_") && record.getField(column) != null)
          .forEach(column -> values.put(column, record.getField(column)));
      var row =
          new Row((String) record.getField("__feed"), (Long) record.getField("__seq"), values);
      if (rows.put((String) record.getField(DOC_ID), row) != null) {
        throw new Violation("a document has two rows", table.name() + " has " + record);
      }
    }
    return rows;
  }

  /** Returns the DocIDs in all data files of a table's folder, whether or not it uses them. */
  static Set<Object> docIdsInFiles(Table table) {
    var column = new Schema(table.schema().findField(DOC_ID).asOptional());
    Set<Object> docIds = new HashSet<>();
    for (FileInfo file : new LocalFiles().listPrefix(table.location())) {
      String location = file.location();
      if (location.endsWith(".parquet")
          && !location.contains("/_erased/")
          && !location.contains("/_deleted/")) {
        readAll(
                Parquet.read(table.io().newInputFile(location))
                    .project(column)
                    .createReaderFunc(type -> GenericParquetReaders.buildReader(column, type))
                    .<Record>build())
            .forEach(record -> docIds.add(record.getField(DOC_ID)));
      }
    }
    return docIds;
  }

  private static List<Record> readAll(CloseableIterable<Record> records) {
    try (records) {
      return StreamSupport.stream(records.spliterator(), false).toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    catalog.close();
    try {
      FileTrees.delete(folder);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
