package io.defradb.lake;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.jspecify.annotations.Nullable;

/**
 * Appends the change events of one Kafka partition to a series of Parquet files in the data lake.
 * Rows are collected in a text file, which DuckDB converts to Parquet in one statement. A file gets
 * its name only when it is complete and synced, so no row is missing or repeated after a crash. The
 * folder is locked while it is open, because a second writer would replace the collected rows. Not
 * thread-safe.
 */
final class Changelog implements AutoCloseable {
  /** The locked file. Engines ignore it, because its name begins with a dot. */
  private static final String LOCK = ".lock";

  /**
   * Number of newest files whose columns are read. A single file may lack a column; only the end of
   * each is read.
   */
  private static final int FILES_DESCRIBED = 1000;

  private static final int ERASURES_MAX = 10_000;

  private final Path folder;
  private final Connection duck;
  private final ObjectMapper json;
  private final FileChannel lock;
  private final ErasedDocuments erased;
  private final Set<String> erasures = new HashSet<>();
  private long next;
  private long first;

  /** The offset after the last record, which {@link #readTo} does not move. */
  private long afterRecord;

  private long rows;
  private @Nullable Columns columns;

  /** The document of the last record, if that was a delete. */
  private @Nullable JsonNode lastDocId;

  private @Nullable BufferedWriter gathered;
  private @Nullable Map<String, String> typesInFiles;

  /**
   * Opens the partition's folder and creates it if necessary.
   *
   * @throws LakeException if another writer uses it
   */
  Changelog(Path folder, Connection duck, ObjectMapper json) throws IOException {
    this.folder = Files.createDirectories(folder);
    this.duck = duck;
    this.json = json;
    this.erased = new ErasedDocuments(folder.toAbsolutePath().resolveSibling(""), duck);
    this.lock = locked(folder.resolve(LOCK));
    Files.deleteIfExists(folder.resolve(CollectionFiles.ROWS));
    Files.deleteIfExists(folder.resolve(CollectionFiles.WRITING));
    this.next = nextOffset(folder);
    this.first = next;
    this.afterRecord = next;
  }

  /** Returns the offset after the records that were read. */
  long next() {
    return next;
  }

  /** Returns the offset after the last one in a file. */
  long written() {
    return first;
  }

  /** Returns the number of collected rows that are not in a file yet. */
  long waiting() {
    return rows;
  }

  /**
   * Returns the change of the next record, or null if it gets no row. A tombstone gets a row unless
   * its delete event has one, which compaction may have removed.
   */
  @Nullable Change parse(long offset, ConsumerRecord<byte[], byte[]> record, FieldColumns fields) {
    Change change = Change.of(record, json, fields);
    if (change == null && record.value() == null && offset > afterRecord) {
      Change delete = Change.ofTombstone(record, json);
      change = delete.row().path(Change.DOC_ID).equals(lastDocId) ? null : delete;
    }
    lastDocId = change == null || !change.isDelete() ? null : change.row().path(Change.DOC_ID);
    return change;
  }

  /** Adds the row of the record at {@code offset}. {@code change} is null if it has none. */
  void add(long offset, @Nullable Change change) throws IOException, SQLException {
    if (change != null) {
      if (erasures.size() >= ERASURES_MAX
          || (columns != null && !columns.fitsWith(change.columns()))) {
        finish();
      }
      if (change.isErasure()) {
        erasures.add(change.row().path(Change.DOC_ID).asText());
      }
      columns = columns == null ? change.columns() : columns.and(change.columns());
      if (gathered == null) {
        gathered = Files.newBufferedWriter(folder.resolve(CollectionFiles.ROWS));
      }
      gathered.write(json.writeValueAsString(change.row().put("__offset", offset)));
      gathered.write('\n');
      rows++;
    }
    next = offset + 1;
    afterRecord = next;
  }

  /**
   * Records that the topic was read up to {@code offset}, exclusive. Markers of transactions have
   * offsets, too: without them, the position would lie before the beginning of a topic whose
   * records have all expired.
   */
  void readTo(long offset) {
    next = Math.max(next, offset);
  }

  /** Writes the collected rows to a file, if there are any. */
  void finish() throws IOException, SQLException {
    if (gathered == null || columns == null) {
      return;
    }
    gathered.close();
    Path writing = folder.resolve(CollectionFiles.WRITING);
    String gatheredRows = columns.readFrom(folder.resolve(CollectionFiles.ROWS));
    erased.reportReturns(gatheredRows);
    if (!erasures.isEmpty()) { // first, because the new file moves the position past them
      erased.erase(erasures, writing);
      erasures.clear();
    }
    CollectionFiles.write(
        duck,
        "SELECT *%s FROM %s%s"
            .formatted(columns.replacedTimes(typesInFiles()), gatheredRows, erased.exclusion()),
        writing,
        folder.resolve(new ChangelogFile(first, next - 1).name()));
    Files.delete(folder.resolve(CollectionFiles.ROWS));
    gathered = null;
    columns = null;
    rows = 0;
    first = next;
  }

  /**
   * Returns the types of the columns in the collection's newest files, by name. The files are read
   * only once.
   */
  Map<String, String> typesInFiles() throws IOException, SQLException {
    Map<String, String> known = typesInFiles;
    if (known != null) {
      return known;
    }
    known = new HashMap<>();
    try (Stream<Path> files = Files.walk(folder.resolveSibling("."));
        Statement statement = duck.createStatement()) {
      String latest =
          files
              .filter(file -> ChangelogFile.parse(file.getFileName().toString()) != null)
              .sorted(Comparator.comparing(Path::getFileName).reversed())
              .limit(FILES_DESCRIBED)
              .map(file -> Sql.text(file.toString()))
              .collect(Collectors.joining(", "));
      if (!latest.isEmpty()) {
        String types =
            "DESCRIBE SELECT * FROM read_parquet(["
                + latest
                + "], union_by_name = true, hive_partitioning = false)";
        try (ResultSet columns = statement.executeQuery(types)) {
          while (columns.next()) {
            known.put(columns.getString("column_name"), columns.getString("column_type"));
          }
        }
      }
    }
    typesInFiles = known;
    return known;
  }

  /** Discards the collected rows, which will be read from the topic again. */
  @Override
  public void close() throws IOException {
    if (gathered != null) {
      gathered.close();
    }
    lock.close();
  }

  private static FileChannel locked(Path file) throws IOException {
    FileChannel channel =
        FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    if (lock(channel) == null) {
      channel.close();
      throw new LakeException("Another writer uses the folder " + file.getParent(), null);
    }
    return channel;
  }

  private static @Nullable FileLock lock(FileChannel channel) throws IOException {
    try {
      return channel.tryLock();
    } catch (OverlappingFileLockException e) { // by a writer in this process
      return null;
    }
  }

  private static long nextOffset(Path folder) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files
          .map(file -> ChangelogFile.parse(file.getFileName().toString()))
          .mapToLong(file -> file == null ? 0 : file.last() + 1)
          .max()
          .orElse(0);
    }
  }
}
