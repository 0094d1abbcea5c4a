package io.defradb.connect.iceberg.table;

import java.util.regex.Pattern;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.TableOperations;
import org.apache.iceberg.exceptions.CommitFailedException;
import org.apache.iceberg.io.FileIO;
import org.apache.iceberg.io.LocationProvider;

/**
 * Gives Iceberg one version of a table's metadata, so that an update commits on exactly that
 * version or not at all. A failed commit deletes no file, because a catalog that loses its response
 * can report a successful commit as a conflict.
 */
final class PinnedOperations implements TableOperations {
  private static final Pattern UUID_GROUPS =
      Pattern.compile("(\\p{XDigit}{8}(?:-\\p{XDigit}{4}){3})-\\p{XDigit}{12}");

  private final TableOperations catalog;
  private final String name;
  private TableMetadata metadata;

  PinnedOperations(TableOperations catalog, String name) {
    this.catalog = catalog;
    this.name = name;
    this.metadata = catalog.refresh();
  }

  /**
   * Marks a file as written by our writers for this table: the UUID in its name gets the last group
   * of the table's UUID. Some catalogs accept only the usual forms of names.
   */
  String marked(String fileName) {
    return UUID_GROUPS.matcher(fileName).replaceFirst("$1" + mark());
  }

  boolean isMarked(String fileName) {
    return fileName.contains(mark())
        && (fileName.endsWith(".parquet") || fileName.endsWith(".avro"));
  }

  private String mark() {
    return metadata.uuid().substring(metadata.uuid().lastIndexOf('-'));
  }

  @Override
  public TableMetadata current() {
    return metadata;
  }

  @Override
  public TableMetadata refresh() {
    return metadata;
  }

  @Override
  public void commit(TableMetadata base, TableMetadata updated) {
    TableMetadata complete = TableFolders.addTo(PositionCopy.addTo(updated, base));
    try {
      catalog.commit(base, complete);
    } catch (CommitFailedException e) {
      throw new ConflictException(name, e);
    }
    metadata = complete;
  }

  @Override
  public FileIO io() {
    return catalog.io();
  }

  @Override
  public String metadataFileLocation(String fileName) {
    return catalog.metadataFileLocation(marked(fileName));
  }

  @Override
  public LocationProvider locationProvider() {
    return catalog.locationProvider();
  }
}
