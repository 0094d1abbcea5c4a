package io.defradb.iceberg;

import io.defradb.connect.consumer.LossWatch;
import io.defradb.connect.consumer.SweepRule;
import io.defradb.connect.consumer.TopicEnds;
import io.defradb.connect.iceberg.column.Partitioning;
import io.defradb.connect.iceberg.event.Change;
import io.defradb.connect.iceberg.table.Batch;
import io.defradb.connect.iceberg.table.CurrentStateTable;
import io.defradb.connect.iceberg.table.FeedRule;
import io.defradb.connect.iceberg.table.KeyCache;
import io.defradb.connect.iceberg.table.TableCounters;
import io.defradb.connect.iceberg.table.TableOptions;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import org.apache.iceberg.catalog.TableIdentifier;
import org.apache.iceberg.hadoop.HadoopCatalog;
import org.jspecify.annotations.Nullable;

/** A table in a Hadoop catalog, whose commits are atomic only while its folder is locked. */
final class TableFolder {
  private static final long KEY_CACHE_BYTES = 64 << 20;

  private final CurrentStateTable table;
  private final Path lockFile;

  /** Opens the table of that name, and creates it if necessary. */
  TableFolder(
      HadoopCatalog catalog, TableIdentifier name, String topic, FeedRule feeds, SweepRule sweeps) {
    table =
        new CurrentStateTable(
            () -> catalog,
            name,
            topic,
            new TableOptions(
                true, true, Partitioning.NONE, Map.of(), Integer.MAX_VALUE, true, feeds, sweeps),
            new KeyCache(KEY_CACHE_BYTES),
            new TableCounters());
    table.createIfMissing();
    var location = new org.apache.hadoop.fs.Path(catalog.loadTable(name).location());
    lockFile = Path.of(location.toUri().getPath(), "_lock");
  }

  LossWatch.Progress progress() {
    CurrentStateTable.Progress stored = table.progress();
    return new LossWatch.Progress(stored.topicId(), stored.offsets(), stored.readMillis());
  }

  /** Keeps the rows, and forgets the offsets, because the topic was created again. */
  void restartTopic(@Nullable String formerId, @Nullable String id) throws IOException {
    try (FileChannel unused = lock()) {
      table.restartTopic(formerId, id);
    }
  }

  /** Adds the columns that a change needs, and throws if the table cannot store it. */
  void prepareFor(Change change) throws IOException {
    if (!table.isPreparedFor(change)) {
      try (FileChannel unused = lock()) {
        table.prepareFor(change);
      }
    }
    table.check(change);
  }

  /** Commits a batch unless it is empty, and does all maintenance that is due. */
  void commit(Batch batch) throws IOException {
    try (FileChannel unused = lock()) {
      if (!batch.isEmpty()) {
        table.write(batch, () -> true);
      }
      boolean isDue = true;
      while (isDue) {
        isDue = table.maintain();
      }
    }
  }

  /** Does the sweeps that are due, and returns whether another one waits for further records. */
  boolean sweep(TopicEnds ends) throws IOException {
    try (FileChannel unused = lock()) {
      return table.sweep(ends);
    }
  }

  private FileChannel lock() throws IOException {
    FileChannel file =
        FileChannel.open(lockFile, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    try {
      file.lock();
      return file;
    } catch (IOException | RuntimeException e) {
      file.close();
      throw e;
    }
  }
}
