package io.defradb.lake;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Writes the files in a collection's folder, and tells them from those of other programs. */
final class CollectionFiles {
  /** The name of the collected rows in a partition's folder. */
  static final String ROWS = "rows.ndjson";

  /** The name of an incomplete Parquet file in a partition's folder. */
  static final String WRITING = "parquet.writing";

  private static final Pattern SWEEP = Pattern.compile("sweep-[0-9a-f-]{36}\\.parquet");

  private CollectionFiles() {}

  /** Returns a new name for a file with the deletes of a sweep, which covers no offsets. */
  static String sweepName() {
    return "sweep-" + UUID.randomUUID() + ".parquet";
  }

  static long countSweeps(Path collection) throws IOException {
    return Lake.files(collection).stream()
        .filter(file -> SWEEP.matcher(file.getFileName().toString()).matches())
        .count();
  }

  /** Returns whether the writer has made a Parquet file of that name. */
  static boolean isOwn(Path file) {
    String name = file.getFileName().toString();
    return ChangelogFile.parse(name) != null || SWEEP.matcher(name).matches();
  }

  /** Returns the files of other programs, except for hidden and empty files. */
  static List<Path> foreign(Path collection) throws IOException {
    Set<Path> own =
        Set.copyOf(Lake.files(collection).stream().filter(CollectionFiles::isOwn).toList());
    try (Stream<Path> files = Files.walk(collection.resolve("."))) { // The folder may be a link.
      return files
          .map(file -> collection.resolve(collection.resolve(".").relativize(file)))
          .filter(file -> Files.isRegularFile(file) && file.toFile().length() > 0)
          .filter(file -> !own.contains(file) && !file.getFileName().toString().startsWith("."))
          .filter(file -> !file.endsWith(ROWS) && !file.endsWith(WRITING))
          .sorted()
          .toList();
    }
  }

  /** Returns the files, among the sorted {@code files}, that do not continue the one before. */
  static List<Path> afterGaps(List<Path> files) {
    Map<Path, Long> next = new HashMap<>();
    List<Path> found = new ArrayList<>();
    for (Path path : files) {
      ChangelogFile file = ChangelogFile.parse(path.getFileName().toString());
      if (file != null) {
        Path partition = path.resolveSibling(".");
        if (file.first() > next.getOrDefault(partition, 0L)) {
          found.add(path);
        }
        next.put(partition, file.last() + 1);
      }
    }
    return found;
  }

  /**
   * Writes the result of a query as a Parquet file, which gets its name when it is complete.
   *
   * @param writing temporary file in the same file system
   */
  static void write(Connection duck, String query, Path writing, Path file)
      throws IOException, SQLException {
    try (Statement statement = duck.createStatement()) {
      statement.execute(
          "COPY (%s) TO %s (FORMAT parquet, COMPRESSION zstd)"
              .formatted(query, Sql.text(writing.toString())));
    }
    publish(writing, file);
  }

  /** Gives a complete file its name, atomically and durably. */
  static void publish(Path writing, Path file) throws IOException {
    sync(writing);
    Files.move(writing, file, StandardCopyOption.ATOMIC_MOVE);
    sync(file.resolveSibling("."));
  }

  static void sync(Path path) throws IOException {
    try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
      channel.force(true);
    }
  }
}
