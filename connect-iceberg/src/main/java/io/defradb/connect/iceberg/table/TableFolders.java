package io.defradb.connect.iceberg.table;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.TableProperties;

/**
 * Remembers the folders in which a table has had files. Unused files stay behind when another
 * program changes the table's location, and an erasure must still find them.
 */
final class TableFolders {
  static final String PROPERTY = "defradb.folders";

  private TableFolders() {}

  /** Returns the folders of new files, each with a final slash. */
  static Set<String> current(TableMetadata table) {
    Set<String> folders = new TreeSet<>();
    for (String folder :
        List.of(
            table.location(),
            table.property(TableProperties.WRITE_DATA_LOCATION, table.location()),
            table.property(TableProperties.WRITE_METADATA_LOCATION, table.location()))) {
      folders.add(folder.endsWith("/") ? folder : folder + "/");
    }
    return folders;
  }

  static Set<String> former(TableMetadata table) {
    Set<String> folders = recorded(table);
    folders.removeAll(current(table));
    return folders;
  }

  /** Returns the metadata to commit, which records its current folders. */
  static TableMetadata addTo(TableMetadata updated) {
    Set<String> folders = recorded(updated);
    return folders.addAll(current(updated))
        ? TableMetadata.buildFrom(updated)
            .setProperties(Map.of(PROPERTY, String.join("\n", folders)))
            .build()
        : updated;
  }

  private static Set<String> recorded(TableMetadata table) {
    return new TreeSet<>(
        table.property(PROPERTY, "").lines().filter(line -> !line.isBlank()).toList());
  }
}
