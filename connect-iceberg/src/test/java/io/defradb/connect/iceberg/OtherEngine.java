package io.defradb.connect.iceberg;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.apache.iceberg.ContentFile;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.DeleteFile;
import org.apache.iceberg.FileScanTask;
import org.apache.iceberg.GenericStatisticsFile;
import org.apache.iceberg.ManifestContent;
import org.apache.iceberg.ManifestFile;
import org.apache.iceberg.ManifestFiles;
import org.apache.iceberg.ManifestReader;
import org.apache.iceberg.ReachableFileUtil;
import org.apache.iceberg.RewriteFiles;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.Table;
import org.apache.iceberg.data.GenericFileWriterFactory;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.deletes.PositionDelete;
import org.apache.iceberg.encryption.EncryptedOutputFile;
import org.apache.iceberg.io.CloseableIterable;

/** Maintains the unpartitioned table of users with Iceberg's library, as Spark and Trino do. */
final class OtherEngine {
  private final TestLake lake;

  OtherEngine(TestLake lake) {
    this.lake = lake;
  }

  /** Writes a data file without committing it. */
  DataFile write(List<Record> rows) throws IOException {
    var writer = writers().newDataWriter(newFile(), lake.table().spec(), null);
    try (writer) {
      rows.forEach(writer::write);
    }
    return writer.toDataFile();
  }

  /** Writes a file that deletes the first row of a data file, without committing it. */
  DeleteFile writeDelete(DataFile target) throws IOException {
    var writer = writers().newPositionDeleteWriter(newFile(), lake.table().spec(), null);
    try (writer) {
      writer.write(PositionDelete.<Record>create().set(target.location(), 0));
    }
    return writer.toDeleteFile();
  }

  /** Replaces all data files by one, and leaves their delete files in the table. */
  void compact() throws IOException {
    Table table = lake.table();
    RewriteFiles rewrite =
        table.newRewrite().validateFromSnapshot(table.currentSnapshot().snapshotId());
    try (CloseableIterable<FileScanTask> tasks = table.newScan().planFiles()) {
      tasks.forEach(task -> rewrite.deleteFile(task.file()));
    }
    rewrite.addFile(write(lake.rows(TestLake.USERS))).commit();
  }

  Path analyze() throws IOException {
    Table table = lake.table();
    Path file =
        Files.writeString(
            Path.of(table.location(), "metadata", UUID.randomUUID() + ".stats"), "sketches");
    table
        .updateStatistics()
        .setStatistics(
            new GenericStatisticsFile(
                table.currentSnapshot().snapshotId(), file.toString(), 8, 0, List.of()))
        .commit();
    return file;
  }

  /** Expires all earlier snapshots, and leaves their files as PyIceberg does. */
  void expireWithoutDeleting() {
    lake.table().expireSnapshots().expireOlderThan(Long.MAX_VALUE).deleteWith(file -> {}).commit();
  }

  /** Deletes every file that the table's metadata does not name, whatever its age. */
  void removeOrphans() throws IOException {
    Table table = lake.table();
    Set<String> used = new HashSet<>(ReachableFileUtil.metadataFileLocations(table, false));
    used.addAll(ReachableFileUtil.manifestListLocations(table));
    used.addAll(ReachableFileUtil.statisticsFilesLocations(table));
    for (Snapshot snapshot : table.snapshots()) {
      for (ManifestFile manifest : snapshot.allManifests(table.io())) {
        used.add(manifest.path());
        try (ManifestReader<? extends ContentFile<?>> files =
            manifest.content() == ManifestContent.DATA
                ? ManifestFiles.read(manifest, table.io(), table.specs())
                : ManifestFiles.readDeleteManifest(manifest, table.io(), table.specs())) {
          files.forEach(file -> used.add(file.location()));
        }
      }
    }
    for (Path file : lake.files("")) {
      // Trino 434 ignores statistics, but searches only two folders.
      boolean isList = file.toString().matches(".*/(data|metadata)/_(erased|deleted)/.*");
      if (!used.contains(file.toString()) || isList) {
        Files.delete(file);
      }
    }
  }

  private GenericFileWriterFactory writers() {
    return new GenericFileWriterFactory.Builder(lake.table()).build();
  }

  private EncryptedOutputFile newFile() {
    Table table = lake.table();
    String location = table.location() + "/data/" + UUID.randomUUID() + ".parquet";
    return table.encryption().encrypt(table.io().newOutputFile(location));
  }
}
