package io.defradb.connect.iceberg.table;

import io.defradb.connect.iceberg.column.Columns;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import org.apache.iceberg.BaseTable;
import org.apache.iceberg.ContentFile;
import org.apache.iceberg.DataOperations;
import org.apache.iceberg.DeleteFile;
import org.apache.iceberg.FileFormat;
import org.apache.iceberg.FileScanTask;
import org.apache.iceberg.HasTableOperations;
import org.apache.iceberg.ManifestFile;
import org.apache.iceberg.ManifestFiles;
import org.apache.iceberg.ManifestReader;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.SnapshotSummary;
import org.apache.iceberg.SnapshotUpdate;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.TableProperties;
import org.apache.iceberg.TableScan;
import org.apache.iceberg.io.CloseableIterable;
import org.apache.iceberg.util.LocationUtil;
import org.apache.iceberg.util.SnapshotUtil;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One version of a table, on which one commit is planned. Not thread-safe. */
final class TableVersion {
  private static final Logger LOG = LoggerFactory.getLogger(TableVersion.class);

  private final PinnedOperations operations;
  private final Table table;
  private final Position position;
  private final @Nullable Snapshot positioned;
  private @Nullable Map<String, FileScanTask> files;

  /** Reads the latest version of a table from its catalog. */
  TableVersion(Table live) {
    operations = new PinnedOperations(((HasTableOperations) live).operations(), live.name());
    table = new BaseTable(operations, live.name(), report -> {});
    if (metadata().formatVersion() != 2) {
      throw unusable(
          "has the format version "
              + metadata().formatVersion()
              + ", but needs 2. Name a new table in iceberg.tables, and delete the source's offsets."
              + " Keep this table if the node has evicted documents");
    }
    CatalogLimits.requireSupport(table);
    positioned = PositionSearch.run(table, metadata());
    position =
        positioned == null
            ? Position.START
            : Objects.requireNonNull(Position.of(table, positioned));
  }

  /** Returns whether another program has expired the snapshot with the position. */
  boolean isPositionExpired() {
    return positioned != null && table.snapshot(positioned.snapshotId()) == null;
  }

  /** Returns whether the position lacks its copy, after a rollback or a commit of a release. */
  boolean lacksPositionCopy() {
    Snapshot copy = PositionCopy.in(metadata());
    return positioned != null && (copy == null || copy.snapshotId() != positioned.snapshotId());
  }

  /** Returns the table, whose updates commit only on this version. */
  Table table() {
    return table;
  }

  TableMetadata metadata() {
    return operations.current();
  }

  Position position() {
    return position;
  }

  /** Returns the data files by location, each with the delete files that apply to it. */
  Map<String, FileScanTask> files() throws IOException {
    if (files == null) {
      Map<String, FileScanTask> planned = new LinkedHashMap<>();
      TableScan scan = table.newScan();
      if (table.schema().findField(Columns.SEQ) != null) {
        scan = scan.includeColumnStats(List.of(Columns.SEQ));
      }
      try (CloseableIterable<FileScanTask> tasks = scan.planFiles()) {
        tasks.forEach(task -> planned.put(task.file().location(), task));
      }
      for (FileScanTask task : planned.values()) {
        requireParquet(task.file());
        task.deletes().forEach(this::requireParquet);
      }
      files = planned;
    }
    return files;
  }

  private void requireParquet(ContentFile<?> file) {
    if (file.format() != FileFormat.PARQUET) {
      throw unusable(
          ("has the %s file %s, but needs Parquet. Set write.format.default=parquet, rewrite all"
                  + " data files with the program that made it, and restart the task")
              .formatted(file.format(), file.location()));
    }
  }

  /** Returns the delete files that apply to no data file once {@code removed} are gone. */
  List<DeleteFile> obsoleteDeletes(Set<String> removed) throws IOException {
    Set<String> needed = new HashSet<>();
    files()
        .forEach((location, task) -> {
          if (!removed.contains(location)) {
            task.deletes().forEach(file -> needed.add(file.location()));
          }
        });
    List<DeleteFile> obsolete = new ArrayList<>();
    Snapshot snapshot = table.currentSnapshot();
    if (Integer.toString(needed.size())
        .equals(snapshot.summary().get(SnapshotSummary.TOTAL_DELETE_FILES_PROP))) {
      return obsolete;
    }
    for (ManifestFile manifest : snapshot.deleteManifests(table.io())) {
      try (ManifestReader<DeleteFile> deletes =
          ManifestFiles.readDeleteManifest(manifest, table.io(), table.specs())) {
        for (DeleteFile file : deletes) {
          if (!needed.contains(file.location())) {
            obsolete.add(file);
          }
        }
      }
    }
    return obsolete;
  }

  boolean isOwnFile(String fileName) {
    return operations.isMarked(fileName);
  }

  String newDataLocation(String suffix) {
    return table.locationProvider().newDataLocation(operations.marked(UUID.randomUUID() + suffix));
  }

  /** Writes a list of documents to a location. */
  interface ListWriter<T> {
    T writeTo(String location) throws IOException;
  }

  /**
   * Writes a list of documents outside the folders {@code data} and {@code metadata}, in which
   * older versions of Trino delete even registered statistics. Table buckets allow only these two
   * folders, so a rejected list goes among the data files.
   */
  <T> T writeList(String folder, ListWriter<T> writer) throws IOException {
    String root = metadata().property(TableProperties.WRITE_DATA_LOCATION, table.location());
    try {
      return writer.writeTo(LocationUtil.stripTrailingSlash(root) + "/" + newListName(folder));
    } catch (IOException | RuntimeException e) {
      LOG.debug("Writing to the folder {} of the table {} failed", folder, table.name(), e);
      return writer.writeTo(table.locationProvider().newDataLocation(newListName(folder)));
    }
  }

  private String newListName(String folder) {
    return folder + "/" + operations.marked(UUID.randomUUID() + ".parquet");
  }

  String newManifestLocation() {
    return operations.metadataFileLocation(UUID.randomUUID() + ".avro");
  }

  /**
   * Commits an update of {@link #table()} together with the next position.
   *
   * @throws ConflictException if this version is no longer the latest
   */
  void commit(SnapshotUpdate<?> update, Position next) {
    boolean hasForeignChanges = hasForeignChanges();
    next.addTo(update);
    update.commit();
    if (hasForeignChanges) {
      LOG.warn(
          "Another program has added, changed or deleted rows of the table {}. Run defradb-compare"
              + " --repair, because the task does not correct them",
          table.name());
    }
  }

  /** Returns whether a commit after the position has done more than to rewrite files. */
  boolean hasForeignChanges() {
    for (Snapshot snapshot : SnapshotUtil.currentAncestors(table)) {
      if (snapshot.summary().containsKey(Position.PROPERTY)) {
        return false;
      }
      if (!DataOperations.REPLACE.equals(snapshot.operation())
          && snapshot.summary().keySet().stream()
              .anyMatch(key -> key.matches("(added|deleted|removed)-.*"))) {
        return true;
      }
    }
    return false;
  }

  UnusableTableException unusable(String problem) {
    return new UnusableTableException(table.name(), problem);
  }
}
