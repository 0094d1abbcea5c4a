package io.defradb.lake;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.defradb.connect.consumer.PendingSweeps;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The knowledge of the writer about a collection that the Parquet files do not have. It is stored
 * as JSON beside them. An older folder has none.
 *
 * @param topicId the broker's ID of the topic, null = not known
 * @param offsetBase added to the topic's offsets in files and positions, so that they keep growing
 *     after the topic was created again
 * @param sweepFiles the number of files with the deletes of sweeps, after the last sweep
 */
record WriterState(
    @Nullable String topicId,
    long offsetBase,
    Map<Integer, Position> partitions,
    List<FieldColumns.Column> columns,
    PendingSweeps sweeps,
    long sweepFiles) {
  private static final String FILE = ".state";

  /**
   * Says how far a partition was read.
   *
   * @param written the offset after the last file
   * @param next the offset after the further records that have no rows
   * @param readMillis a time before which no unread tombstone was written
   */
  record Position(long written, long next, long readMillis) {}

  static WriterState read(Path collection, ObjectMapper json) throws IOException {
    Path file = collection.resolve(FILE);
    return Files.exists(file)
        ? json.readValue(Files.readAllBytes(file), WriterState.class)
        : new WriterState(null, 0, Map.of(), List.of(), PendingSweeps.NONE, 0);
  }

  /** Returns the names of the collections that have a state in a lake's folder. */
  static List<String> collectionsIn(Path folder) throws IOException {
    if (!Files.isDirectory(folder)) {
      return List.of();
    }
    try (Stream<Path> entries = Files.list(folder)) {
      return entries
          .filter(entry -> Files.exists(entry.resolve(FILE)))
          .map(entry -> entry.getFileName().toString())
          .toList();
    }
  }

  void write(Path collection, ObjectMapper json) throws IOException {
    Path writing = Files.write(collection.resolve(FILE + ".new"), json.writeValueAsBytes(this));
    CollectionFiles.publish(writing, collection.resolve(FILE));
  }
}
