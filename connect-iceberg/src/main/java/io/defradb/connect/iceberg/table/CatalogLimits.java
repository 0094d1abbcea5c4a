package io.defradb.connect.iceberg.table;

import java.util.Optional;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableProperties;
import org.apache.iceberg.util.PropertyUtil;

/** Recognizes the tables whose files a writer must not delete. */
final class CatalogLimits {
  private static final String NESSIE =
      "is in a Nessie catalog, whose branches, tags and earlier commits use files that the table"
          + " does not show";

  private CatalogLimits() {}

  /** Throws for a Nessie table without snapshots. A table that a release has filled continues. */
  static void requireSupport(Table table) {
    if (isInNessie(table) && table.currentSnapshot() == null) {
      throw new UnusableTableException(
          table.name(), NESSIE + ", so no erasure could be completed. Use another catalog");
    }
  }

  /** Returns why no file may be deleted, as a clause that follows the table's name. */
  static Optional<String> findReasonToKeepFiles(Table table) {
    if (isInNessie(table)) {
      return Optional.of(NESSIE);
    }
    return PropertyUtil.propertyAsBoolean(table.properties(), TableProperties.GC_ENABLED, true)
        ? Optional.empty()
        : Optional.of(
            "has gc.enabled=false, which you can remove if no other table uses its files");
  }

  private static boolean isInNessie(Table table) {
    return table.properties().containsKey("nessie.catalog.content-id")
        || table.properties().containsKey("nessie.commit.id");
  }
}
