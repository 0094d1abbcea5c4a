package io.defradb.connect.iceberg.table;

import org.apache.iceberg.Table;
import org.apache.iceberg.catalog.Catalog;
import org.apache.iceberg.catalog.TableIdentifier;
import org.apache.iceberg.exceptions.ForbiddenException;
import org.apache.iceberg.exceptions.NoSuchNamespaceException;
import org.apache.iceberg.exceptions.NoSuchTableException;

/**
 * Recognizes a table that was registered from the files of another table in its catalog. The
 * maintenance of either table would delete files that the other table needs.
 */
final class TableCopies {
  static final String PROPERTY = "defradb.name";

  private TableCopies() {}

  /** Returns the table, unless its catalog also has it under the name with which it was written. */
  static Table requireOriginal(Catalog catalog, TableIdentifier name, Table table) {
    String written = table.properties().getOrDefault(PROPERTY, name.toString());
    if (!written.equalsIgnoreCase(name.toString()) && sharesFiles(catalog, written, table)) {
      throw new UnusableTableException(
          name.toString(),
          "shares its files with the table "
              + written
              + ", and writing would destroy that table. Drop one of them without purging its files."
              + " For a copy, let the connector create a new table");
    }
    return table;
  }

  private static boolean sharesFiles(Catalog catalog, String name, Table table) {
    try {
      return catalog.loadTable(TableIdentifier.parse(name)).uuid().equals(table.uuid());
    } catch (NoSuchTableException | NoSuchNamespaceException | ForbiddenException renamed) {
      return false;
    }
  }

  /** Records the name of a table that was renamed, or that another program has created. */
  static void recordName(TableIdentifier name, Table table) {
    if (!name.toString().equals(table.properties().get(PROPERTY))) {
      table.updateProperties().set(PROPERTY, name.toString()).commit();
    }
  }
}
