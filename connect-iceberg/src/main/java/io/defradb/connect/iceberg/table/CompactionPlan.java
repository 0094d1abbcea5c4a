package io.defradb.connect.iceberg.table;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.iceberg.DeleteFile;
import org.apache.iceberg.FileScanTask;
import org.apache.iceberg.TableProperties;
import org.apache.iceberg.util.ContentFileUtil;
import org.apache.iceberg.util.PropertyUtil;
import org.apache.iceberg.util.StructLikeWrapper;

/**
 * Chooses the files that are rewritten next. Small files are merged with files of a similar number
 * of rows, so that a row is copied only a few times however long the table is written.
 */
final class CompactionPlan {
  private static final long TARGET_BYTES = 128 << 20;
  private static final int FILES_PER_MERGE = 8;
  private static final int FILES_PER_REWRITE_MAX = 200;

  /** Files with fewer rows are in the lowest tier, and are not rewritten for their deletes. */
  private static final long SMALL_ROWS = 4_096;

  private static final double DELETED_SHARE_MAX = 0.3;

  /** The tier of files that are rewritten even if they are alone. */
  private static final int URGENT = -1;

  private record Group(int specId, StructLikeWrapper partition, int tier) {}

  private CompactionPlan() {}

  /** Returns files of one partition; empty if no rewrite is due. */
  static List<FileScanTask> next(TableVersion version) throws IOException {
    long target =
        PropertyUtil.propertyAsLong(
            version.table().properties(),
            TableProperties.WRITE_TARGET_FILE_SIZE_BYTES,
            TARGET_BYTES);
    Map<Integer, StructLikeWrapper> wrappers = new HashMap<>();
    version
        .table()
        .specs()
        .forEach((id, spec) -> wrappers.put(id, StructLikeWrapper.forType(spec.partitionType())));
    Map<Group, List<FileScanTask>> groups = new LinkedHashMap<>();
    for (FileScanTask task : version.files().values()) {
      int tier = tier(task);
      if (tier == URGENT || task.file().fileSizeInBytes() < target / 2) {
        int specId = task.file().specId();
        var group =
            new Group(
                specId,
                Objects.requireNonNull(wrappers.get(specId)).copyFor(task.partition()),
                tier);
        groups.computeIfAbsent(group, key -> new ArrayList<>()).add(task);
      }
    }
    return groups.entrySet().stream()
        .filter(
            group -> group.getKey().tier() == URGENT || group.getValue().size() >= FILES_PER_MERGE)
        .map(Map.Entry::getValue)
        .max(Comparator.comparingInt(List::size))
        .map(files -> firstUpTo(files, target))
        .orElse(List.of());
  }

  private static int tier(FileScanTask task) {
    long rows = task.file().recordCount();
    long deleted =
        task.deletes().stream()
            .filter(ContentFileUtil::isFileScoped)
            .mapToLong(DeleteFile::recordCount)
            .sum();
    if (!EqualityDeletes.of(task).isEmpty()
        || (rows >= SMALL_ROWS && deleted > rows * DELETED_SHARE_MAX)) {
      return URGENT;
    }
    int tier = 0;
    for (long limit = SMALL_ROWS; rows >= limit; limit *= FILES_PER_MERGE) {
      tier++;
    }
    return tier;
  }

  private static List<FileScanTask> firstUpTo(List<FileScanTask> files, long bytesMax) {
    int count = 0;
    for (long bytes = 0;
        count < Math.min(files.size(), FILES_PER_REWRITE_MAX) && bytes < bytesMax;
        count++) {
      bytes += files.get(count).file().fileSizeInBytes();
    }
    return files.subList(0, count);
  }
}
