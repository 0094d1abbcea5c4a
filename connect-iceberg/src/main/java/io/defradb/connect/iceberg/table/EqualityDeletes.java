package io.defradb.connect.iceberg.table;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.iceberg.DeleteFile;
import org.apache.iceberg.FileContent;
import org.apache.iceberg.FileScanTask;
import org.apache.iceberg.Table;
import org.apache.iceberg.data.BaseDeleteLoader;
import org.apache.iceberg.data.DeleteLoader;
import org.apache.iceberg.data.GenericDeleteFilter;
import org.apache.iceberg.data.Record;

/**
 * Applies the equality deletes of older tables and of other programs, so that a rewrite can remove
 * them. Each delete file is read once, because it usually applies to many data files.
 */
final class EqualityDeletes {
  private final Table table;
  private final Map<String, Object> loaded = new ConcurrentHashMap<>();

  EqualityDeletes(Table table) {
    this.table = table;
  }

  /** Returns the locations of the equality delete files that apply to a data file. */
  static Set<String> of(FileScanTask task) {
    return task.deletes().stream()
        .filter(file -> file.content() == FileContent.EQUALITY_DELETES)
        .map(DeleteFile::location)
        .collect(Collectors.toSet());
  }

  /** Returns a test for the rows of a file that no equality delete removes. */
  Predicate<Record> liveRows(FileScanTask task) {
    return new GenericDeleteFilter(table.io(), task, table.schema(), table.schema()) {
      @Override
      protected DeleteLoader newDeleteLoader() {
        return new CachingLoader();
      }
    }.eqDeletedRowFilter();
  }

  private final class CachingLoader extends BaseDeleteLoader {
    CachingLoader() {
      super(table.io()::newInputFile);
    }

    @Override
    protected boolean canCache(long size) {
      return true;
    }

    @Override
    @SuppressWarnings("unchecked") // A key always has the same type of value.
    protected <V> V getOrLoad(String key, Supplier<V> value, long size) {
      return (V) loaded.computeIfAbsent(key, location -> value.get());
    }
  }
}
