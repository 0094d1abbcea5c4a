package io.defradb.connect.iceberg.table;

import io.defradb.connect.iceberg.column.Columns;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.apache.iceberg.PartitionSpec;
import org.apache.iceberg.Schema;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableProperties;
import org.apache.iceberg.catalog.Catalog;
import org.apache.iceberg.catalog.Namespace;
import org.apache.iceberg.catalog.SupportsNamespaces;
import org.apache.iceberg.catalog.TableIdentifier;
import org.apache.iceberg.exceptions.AlreadyExistsException;
import org.apache.iceberg.exceptions.ValidationException;
import org.apache.kafka.connect.data.Field;

/** Creates a table, and its namespace if necessary. */
final class NewTable {
  /** Properties that keep the metadata of a table small although it has frequent commits. */
  private static final Map<String, String> DEFAULTS =
      Map.of(
          TableProperties.FORMAT_VERSION, "2",
          TableProperties.MAX_SNAPSHOT_AGE_MS, Long.toString(Duration.ofHours(1).toMillis()),
          TableProperties.METADATA_DELETE_AFTER_COMMIT_ENABLED, "true",
          TableProperties.METADATA_PREVIOUS_VERSIONS_MAX, "10",
          TableProperties.MANIFEST_MIN_MERGE_COUNT, "8");

  private NewTable() {}

  /** Returns the new table, or the one that another writer has just created. */
  static Commits create(
      Catalog catalog,
      TableIdentifier name,
      List<Field> fields,
      TableOptions options,
      Function<Table, Commits> opening)
      throws IOException {
    if (!options.isCreated()) {
      throw new UnusableTableException(
          name.toString(), "does not exist, and iceberg.tables.auto-create-enabled is false");
    }
    Schema columns = Columns.of(fields);
    PartitionSpec spec;
    try {
      spec = options.partitioning().specFor(columns);
    } catch (IllegalArgumentException | ValidationException e) {
      throw new UnusableTableException(name.toString(), "cannot be partitioned: " + e.getMessage());
    }
    if (catalog instanceof SupportsNamespaces namespaces) {
      for (int depth = 1; depth <= name.namespace().length(); depth++) {
        createNamespace(namespaces, Namespace.of(Arrays.copyOf(name.namespace().levels(), depth)));
      }
    }
    try {
      Table table =
          catalog
              .buildTable(name, columns)
              .withPartitionSpec(spec)
              .withProperties(DEFAULTS)
              .withProperty(TableCopies.NAME, name.toString())
              .withProperties(options.properties())
              .create();
      Commits commits = opening.apply(table);
      TableCopies.record(catalog, name, commits, true);
      return commits;
    } catch (AlreadyExistsException e) {
      return opening.apply(catalog.loadTable(name));
    }
  }

  private static void createNamespace(SupportsNamespaces catalog, Namespace namespace) {
    try {
      if (!catalog.namespaceExists(namespace)) {
        catalog.createNamespace(namespace);
      }
    } catch (RuntimeException e) {
      if (!catalog.namespaceExists(namespace)) { // Otherwise another writer was first.
        throw e;
      }
    }
  }
}
