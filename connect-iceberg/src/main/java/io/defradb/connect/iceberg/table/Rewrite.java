package io.defradb.connect.iceberg.table;

import io.defradb.connect.iceberg.column.Columns;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.DeleteFile;
import org.apache.iceberg.FileScanTask;
import org.apache.iceberg.RewriteFiles;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.io.CloseableIterable;
import org.apache.iceberg.io.DataWriter;
import org.jspecify.annotations.Nullable;

/**
 * Replaces data files of one partition by one file without their deleted and erased rows. Rows are
 * streamed and keep their order. Rows that other writers delete meanwhile are therefore deleted in
 * the copy by their new positions, and a long rewrite need not start again.
 */
final class Rewrite {
  private final TableVersion start;
  private final List<Source> sources = new ArrayList<>();
  private final @Nullable DataFile copy;
  private boolean wasOffered;

  /** A replaced file, and the positions of its rows that the copy has. */
  private record Source(FileScanTask task, BitSet copied) {}

  /** Writes the copy. Without files to replace, the commit only removes obsolete delete files. */
  Rewrite(TableVersion start, List<FileScanTask> replaced, Set<String> erased) throws IOException {
    this.start = start;
    if (replaced.isEmpty()) {
      copy = null;
      return;
    }
    var files = new ParquetFiles(start);
    var equalityDeletes = new EqualityDeletes(start.table());
    DataWriter<Record> writer =
        files.newDataWriter(replaced.get(0).spec(), replaced.get(0).partition());
    try (writer) {
      for (FileScanTask task : replaced) {
        BitSet deleted = files.deletedPositions(task);
        Predicate<Record> isLive = equalityDeletes.liveRows(task);
        var copied = new BitSet();
        try (CloseableIterable<Record> rows = files.rows(task.file())) {
          int position = 0;
          for (Record row : rows) {
            if (!deleted.get(position)
                && isLive.test(row)
                && !erased.contains(String.valueOf(row.getField(Columns.DOC_ID)))) {
              writer.write(row);
              copied.set(position);
            }
            position++;
          }
        }
        sources.add(new Source(task, copied));
      }
    }
    copy = writer.toDataFile().recordCount() == 0 ? null : writer.toDataFile();
  }

  /** Commits the copy. Returns false if another writer has made it useless. */
  boolean commit(Commits commits) throws IOException {
    boolean isCommitted = commits.retry(this::attempt);
    if (copy != null && !wasOffered) {
      start.table().io().deleteFile(copy.location());
    }
    return isCommitted;
  }

  private boolean attempt(TableVersion version) throws IOException {
    if (version.position().epoch() != start.position().epoch()) {
      return false;
    }
    var files = new ParquetFiles(version);
    RewriteFiles rewrite =
        version
            .table()
            .newRewrite()
            .validateFromSnapshot(version.table().currentSnapshot().snapshotId());
    Set<String> removed = new HashSet<>();
    var deletedInCopy = new BitSet();
    int next = 0;
    for (Source source : sources) {
      FileScanTask now = version.files().get(source.task().file().location());
      if (now == null || !EqualityDeletes.of(now).equals(EqualityDeletes.of(source.task()))) {
        return false;
      }
      BitSet deleted = files.deletedPositions(now);
      for (int row = source.copied().nextSetBit(0);
          row >= 0;
          row = source.copied().nextSetBit(row + 1)) {
        deletedInCopy.set(next++, deleted.get(row));
      }
      rewrite.deleteFile(now.file());
      removed.add(now.file().location());
    }
    List<DeleteFile> obsolete = version.obsoleteDeletes(removed);
    if (obsolete.isEmpty() && (removed.isEmpty() || !deletedInCopy.isEmpty())) {
      return false; // Iceberg lets a rewrite add deletes only if it also removes some.
    }
    obsolete.forEach(rewrite::deleteFile);
    if (copy != null && deletedInCopy.cardinality() < copy.recordCount()) {
      wasOffered = true;
      rewrite.addFile(copy);
      if (!deletedInCopy.isEmpty()) {
        rewrite.addFile(files.writeDeletes(copy, deletedInCopy));
      }
    }
    version.commit(rewrite, version.position());
    return true;
  }
}
