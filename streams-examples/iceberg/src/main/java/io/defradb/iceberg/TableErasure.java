package io.defradb.iceberg;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.LongPredicate;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.DeleteFile;
import org.apache.iceberg.FileContent;
import org.apache.iceberg.FileFormat;
import org.apache.iceberg.FileScanTask;
import org.apache.iceberg.ManifestFile;
import org.apache.iceberg.RewriteFiles;
import org.apache.iceberg.Schema;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.Table;
import org.apache.iceberg.data.BaseDeleteLoader;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.data.parquet.GenericParquetReaders;
import org.apache.iceberg.data.parquet.GenericParquetWriter;
import org.apache.iceberg.expressions.Expressions;
import org.apache.iceberg.io.CloseableIterable;
import org.apache.iceberg.io.DataWriter;
import org.apache.iceberg.io.OutputFileFactory;
import org.apache.iceberg.parquet.Parquet;

/**
 * Removes all rows of erased documents from the files of an Iceberg table, including rows that
 * deletes only hide. Rows are streamed. The table's position does not change, so an interrupted
 * erasure is repeated.
 */
final class TableErasure {
  private static final int REWRITES_PER_EXPIRY = 50;

  private final Table table;
  private final TableFolder folder;
  private final Set<String> docIds;
  private final String position;

  private record Affected(DataFile file, List<DeleteFile> positionDeletes) {}

  TableErasure(Table table, TableFolder folder, Batch batch) {
    this.table = table;
    this.folder = folder;
    this.docIds = batch.erasures();
    this.position = batch.start().toString();
  }

  void run() throws IOException {
    if (table.currentSnapshot() != null) {
      int rewrites = 0;
      for (Affected affected : affectedFiles()) {
        rewrite(affected);
        if (++rewrites % REWRITES_PER_EXPIRY == 0) {
          expireHistory();
        }
      }
      // The manifest entry of a removed file still has the bounds of its columns.
      table
          .rewriteManifests()
          .clusterBy(file -> 0)
          .rewriteIf(ManifestFile::hasDeletedFiles)
          .set(Position.PROPERTY, position)
          .commit();
      expireHistory();
    }
    folder.deleteOrphans();
  }

  private List<Affected> affectedFiles() throws IOException {
    List<Affected> affected = new ArrayList<>();
    try (CloseableIterable<FileScanTask> tasks =
        table.newScan().filter(Expressions.in(Columns.DOC_ID, docIds)).planFiles()) {
      for (FileScanTask task : tasks) {
        if (hasErasedRow(task.file())) {
          affected.add(
              new Affected(
                  task.file(),
                  task.deletes().stream()
                      .filter(file -> file.content() == FileContent.POSITION_DELETES)
                      .toList()));
        }
      }
    }
    return affected;
  }

  private boolean hasErasedRow(DataFile file) throws IOException {
    try (CloseableIterable<Record> rows = read(file, table.schema().select(Columns.DOC_ID))) {
      for (Record row : rows) {
        if (isErased(row)) {
          return true;
        }
      }
    }
    return false;
  }

  /**
   * Replaces a file. The copy keeps its sequence number, so that the same equality deletes apply.
   */
  private void rewrite(Affected affected) throws IOException {
    RewriteFiles rewrite =
        table
            .newRewrite()
            .validateFromSnapshot(table.currentSnapshot().snapshotId())
            .dataSequenceNumber(affected.file().dataSequenceNumber())
            .deleteFile(affected.file());
    LongPredicate isDeleted = deletedPositions(affected);
    DataWriter<Record> copy =
        Parquet.writeData(
                OutputFileFactory.builderFor(table, 0, 0)
                    .format(FileFormat.PARQUET)
                    .build()
                    .newOutputFile())
            .forTable(table)
            .createWriterFunc(GenericParquetWriter::create)
            .build();
    try (copy;
        CloseableIterable<Record> rows = read(affected.file(), table.schema())) {
      long index = 0;
      for (Record row : rows) {
        if (!isDeleted.test(index++) && !isErased(row)) {
          copy.write(row);
        }
      }
    }
    if (copy.toDataFile().recordCount() > 0) {
      rewrite.addFile(copy.toDataFile());
    }
    rewrite.set(Position.PROPERTY, position).commit();
  }

  /** Returns the rows that other engines have deleted by position, which would return in a copy. */
  private LongPredicate deletedPositions(Affected affected) {
    if (affected.positionDeletes().isEmpty()) {
      return index -> false;
    }
    return new BaseDeleteLoader(table.io()::newInputFile)
            .loadPositionDeletes(affected.positionDeletes(), affected.file().location())
        ::isDeleted;
  }

  private void expireHistory() throws IOException {
    folder.sync();
    table.expireSnapshots().expireOlderThan(Long.MAX_VALUE).retainLast(1).commit();
    for (Snapshot snapshot : table.snapshots()) {
      if (snapshot.snapshotId() != table.currentSnapshot().snapshotId()) {
        throw new TableException(
            "Documents cannot be erased while a tag or branch of "
                + table.refs().keySet()
                + " retains the snapshot "
                + snapshot.snapshotId()
                + ": remove it, and start the writer again",
            null);
      }
    }
  }

  private boolean isErased(Record row) {
    return docIds.contains(String.valueOf(row.getField(Columns.DOC_ID)));
  }

  private CloseableIterable<Record> read(DataFile file, Schema columns) {
    return Parquet.read(table.io().newInputFile(file))
        .project(columns)
        .createReaderFunc(type -> GenericParquetReaders.buildReader(columns, type))
        .build();
  }
}
