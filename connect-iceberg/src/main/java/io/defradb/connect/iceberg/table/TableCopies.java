package io.defradb.connect.iceberg.table;

import java.io.IOException;
import java.util.Map;
import org.apache.iceberg.Table;
import org.apache.iceberg.catalog.Catalog;
import org.apache.iceberg.catalog.Namespace;
import org.apache.iceberg.catalog.SupportsNamespaces;
import org.apache.iceberg.catalog.TableIdentifier;
import org.apache.iceberg.exceptions.ForbiddenException;
import org.apache.iceberg.exceptions.NoSuchNamespaceException;
import org.apache.iceberg.exceptions.NoSuchTableException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Recognizes a table that was registered from the files of another table. The maintenance of either
 * table would delete files that the other table needs.
 *
 * <p>A registration copies the table's properties, but not those of its namespace. So the table
 * records its name, and the namespace records the table's UUID.
 */
final class TableCopies {
  static final String NAME = "defradb.name";

  private static final Logger LOG = LoggerFactory.getLogger(TableCopies.class);

  /** Says what a doubt about the original causes. It is set once the namespace has the UUID. */
  private static final String ON_COPY = "defradb.on-copy";

  private static final String FAIL = "fail";
  private static final String WARN = "warn";

  private TableCopies() {}

  /** Returns the table, unless another table may still use its files. */
  static Table requireOriginal(Catalog catalog, TableIdentifier name, Table table) {
    String written = table.properties().getOrDefault(NAME, name.toString());
    boolean isRenamed = !written.equalsIgnoreCase(name.toString());
    TableIdentifier original = isRenamed ? TableIdentifier.parse(written) : name;
    try {
      if (isRenamed && sharesFiles(catalog, original, table)) {
        throw new UnusableTableException(
            name.toString(),
            "shares its files with the table "
                + written
                + ", and writing would destroy that table. Drop one of them without purging its files."
                + " For a copy, let the connector create a new table");
      }
      if (table.properties().containsKey(ON_COPY)
          && !isListed(catalog, original.namespace(), table)) {
        reportDoubt(name, table, written + " in another catalog or in a dropped namespace");
      }
    } catch (ForbiddenException e) {
      reportDoubt(name, table, written + ", which the catalog does not let this writer see");
    }
    return table;
  }

  private static boolean sharesFiles(Catalog catalog, TableIdentifier name, Table table) {
    try {
      return catalog.loadTable(name).uuid().equals(table.uuid());
    } catch (NoSuchTableException | NoSuchNamespaceException renamed) {
      return false;
    }
  }

  private static boolean isListed(Catalog catalog, Namespace namespace, Table table) {
    try {
      return catalog instanceof SupportsNamespaces namespaces
          && namespaces.loadNamespaceMetadata(namespace).containsKey(entryOf(table));
    } catch (NoSuchNamespaceException e) {
      return false;
    }
  }

  private static String entryOf(Table table) {
    return "defradb.table." + table.uuid();
  }

  private static void reportDoubt(TableIdentifier name, Table table, String original) {
    String doubt =
        "was written as "
            + original
            + ". If that table still exists, writing deletes files that it needs";
    if (FAIL.equals(table.properties().get(ON_COPY))) {
      throw new UnusableTableException(
          name.toString(),
          "%s. Drop that table without purging its files, and then set the property %s=%s of this table. For a copy, let the connector create a new table"
              .formatted(doubt, ON_COPY, WARN));
    }
    LOG.warn("The table {} {}. Drop one of them without purging its files", name, doubt);
  }

  /**
   * Records the table's present name and catalog.
   *
   * @param isNew whether the writer has created the table. Copies of other tables only get a
   *     warning
   */
  static void record(Catalog catalog, TableIdentifier name, Commits commits, boolean isNew)
      throws IOException {
    boolean isListed = addToNamespace(catalog, name, commits.live());
    commits.retry(version -> {
      Table table = version.table();
      boolean needsMode = isListed && (isNew || !table.properties().containsKey(ON_COPY));
      if (needsMode || !name.toString().equals(table.properties().get(NAME))) {
        var update = table.updateProperties().set(NAME, name.toString());
        (needsMode ? update.set(ON_COPY, isNew ? FAIL : WARN) : update).commit();
      }
      return version;
    });
  }

  /** Returns whether the namespace has the table's UUID afterwards. */
  private static boolean addToNamespace(Catalog catalog, TableIdentifier name, Table table) {
    if (!(catalog instanceof SupportsNamespaces namespaces)) {
      return false;
    }
    try {
      if (!isListed(catalog, name.namespace(), table)) {
        namespaces.setProperties(name.namespace(), Map.of(entryOf(table), "written"));
      }
      return isListed(catalog, name.namespace(), table);
    } catch (UnsupportedOperationException e) { // The tables of a Hadoop catalog are their folders.
      return false;
    } catch (RuntimeException e) {
      LOG.warn(
          "Setting a property of the namespace of {} failed, so a task may not notice a copy of this table in another catalog: {}",
          name,
          e.getMessage());
      return false;
    }
  }
}
