package io.defradb.lake;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs SQL queries with DuckDB on a data lake: a folder of Parquet files with the change events of
 * DefraDB collections. For each collection there is a view of its name with the current documents,
 * and {@code <name>_changes} with every change, unless {@link ViewNames} defines other names. The
 * views belong to DuckDB; other engines can read the same files with the same statement.
 */
final class Lake implements AutoCloseable {
  static final String PARTITION_COLUMN = "__partition";

  /** Prefix of a partition's folder, from which query engines derive the partition column. */
  static final String PARTITION = PARTITION_COLUMN + "=";

  /** The SQL for the ID of a row's feed, without the group that may precede it. */
  static final String FEED_ID = "split_part(__feed, '/', -1)";

  private static final int FILES_LISTED = 10;

  /** The column with the files' paths. The space in it prevents a conflict with a field. */
  private static final String FILE_COLUMN = "the file";

  private final Connection duck;
  private final Path folder;
  private final String replacingFeed;
  private final SortedMap<String, ViewNames> names;
  private final List<String> notes = new ArrayList<>();
  private final Map<String, SQLException> unreadable = new HashMap<>();

  private Lake(Path folder, String replacingFeed, Connection duck) throws IOException {
    this.replacingFeed = replacingFeed;
    this.folder = folder;
    this.duck = duck;
    this.names = ViewNames.of(collections());
  }

  static Lake open(Path folder) throws IOException, SQLException {
    return open(folder, "");
  }

  /**
   * Opens a lake.
   *
   * @param replacingFeed the ID of a feed whose documents replace all earlier ones; empty = none
   */
  static Lake open(Path folder, String replacingFeed) throws IOException, SQLException {
    var lake = new Lake(folder, replacingFeed, memory());
    for (var collection : lake.names.entrySet()) {
      lake.addViews(collection.getKey(), collection.getValue());
    }
    return lake;
  }

  /** Opens an in-memory DuckDB database that streams its results. */
  static Connection memory() throws SQLException {
    var settings = new Properties();
    settings.setProperty("jdbc_stream_results", "true");
    Connection duck = DriverManager.getConnection("jdbc:duckdb:", settings);
    try (Statement statement = duck.createStatement()) {
      statement.execute("SET TimeZone = 'UTC'");
      statement.execute("SET threads = 2");
      statement.execute("SET enable_external_file_cache = false"); // erasures replace files
    }
    return duck;
  }

  /**
   * Returns the collections with at least one file. Other folders, such as that of an Iceberg
   * table, are ignored.
   */
  List<String> collections() throws IOException {
    return collections(folder);
  }

  static List<String> collections(Path folder) throws IOException {
    if (!Files.isDirectory(folder)) {
      return List.of();
    }
    List<String> names = new ArrayList<>();
    try (Stream<Path> folders = Files.list(folder)) {
      for (Path collection : folders.filter(Files::isDirectory).sorted().toList()) {
        if (!files(collection).isEmpty()) {
          names.add(collection.getFileName().toString());
        }
      }
    }
    return names;
  }

  static List<Path> files(Path collection) throws IOException {
    List<Path> files = new ArrayList<>();
    try (var partitions = Files.newDirectoryStream(collection, Lake::isPartition)) {
      for (Path partition : partitions) {
        try (var found = Files.newDirectoryStream(partition, "*.parquet")) {
          found.forEach(files::add);
        }
      }
    }
    files.sort(Comparator.naturalOrder()); // the first one's columns come first
    return files;
  }

  /** Returns the numbers of the partitions that have a folder. */
  static List<Integer> partitions(Path collection) throws IOException {
    try (Stream<Path> folders = Files.list(collection)) {
      return folders
          .filter(Lake::isPartition)
          .map(folder -> folder.getFileName().toString().substring(PARTITION.length()))
          .filter(number -> number.matches("\\d{1,9}"))
          .map(Integer::valueOf)
          .toList();
    }
  }

  /** Names files in a message. */
  static String listed(List<Path> files) {
    return files.stream().limit(FILES_LISTED).map(Path::toString).collect(Collectors.joining(", "))
        + (files.size() > FILES_LISTED ? " and more" : "");
  }

  private static boolean isPartition(Path folder) {
    return folder.getFileName().toString().startsWith(PARTITION) && Files.isDirectory(folder);
  }

  /**
   * Returns one line for each collection that cannot be read under its usual name, or not at all:
   * names that differ only in case, unreadable files. Also names the collections that combine the
   * feeds of replaced nodes, lack files, or have files of other programs.
   */
  List<String> notes() {
    return List.copyOf(notes);
  }

  /**
   * Runs one statement.
   *
   * @param rows receives rows of texts and nulls, one at a time; the first one contains the column
   *     names
   */
  void query(String sql, Consumer<List<@Nullable String>> rows) throws SQLException {
    try (Statement statement = duck.createStatement();
        ResultSet answer = statement.executeQuery(sql)) {
      int width = answer.getMetaData().getColumnCount();
      List<@Nullable String> names = new ArrayList<>();
      for (int column = 1; column <= width; column++) {
        names.add(answer.getMetaData().getColumnLabel(column));
      }
      rows.accept(names);
      while (answer.next()) {
        List<@Nullable String> row = new ArrayList<>();
        for (int column = 1; column <= width; column++) {
          row.add(answer.getString(column));
        }
        rows.accept(row);
      }
    }
  }

  /**
   * Passes the current documents of a collection to {@code documents}, by DocID, each as a JSON
   * object.
   */
  void documents(String collection, Consumer<String> documents) throws SQLException {
    SQLException failure = unreadable.get(collection);
    if (failure != null) {
      throw failure;
    }
    ViewNames views = names.get(collection);
    String view = Sql.name(views == null ? collection : views.documents());
    String sql =
        "SELECT to_json(\"a row\")::VARCHAR FROM " + view + " \"a row\" ORDER BY \"_docID\"";
    try (Statement statement = duck.createStatement();
        ResultSet answer = statement.executeQuery(sql)) {
      while (answer.next()) {
        documents.accept(answer.getString(1));
      }
    }
  }

  /** Returns the statement of a collection's view, which has its current documents. */
  static String current(String changes, String replacingFeed) {
    return """
    SELECT * EXCLUDE (__op, __seq, __feed, __cid, __height, __schema, __ts_ms, __offset,
      __partition, "feed id", "last time", "is read again") FROM (%s)
    """
        .formatted(lastRows(changes, replacingFeed));
  }

  /**
   * Returns the statement for the last change of each document, unless it is a delete. Sequence
   * numbers order only the changes of one feed, so the topic's order chooses the feed. A snapshot
   * replaces the rows that were made and sent before it, so it repairs any of them. A new feed may
   * belong to a node that never had the earlier documents, so they stay unless the caller names it
   * as replacing them.
   */
  static String lastRows(String changes, String replacingFeed) {
    return """
    WITH "a feed" AS (
      SELECT coalesce(max(__ts_ms) FILTER (__feed = %2$s), min(__ts_ms)) AS "replaces until"
      FROM %1$s WHERE %3$s = %2$s AND %2$s <> ''),
    "kept rows" AS (
      SELECT *, %3$s AS "feed id", max(__ts_ms) OVER "its partition" AS "last time",
        coalesce(__offset < max(__offset) FILTER (__op = 'r') OVER "its partition"
          AND __ts_ms < max(__ts_ms) FILTER (__op = 'r') OVER "its partition", false)
          AS "is read again"
      FROM %1$s WHERE %3$s IN (%2$s, '') OR coalesce(__ts_ms >= (FROM "a feed"), true)
      WINDOW "its partition" AS (PARTITION BY "_docID", __partition)),
    "last feed" AS (
      SELECT * REPLACE ("is read again"
          OR coalesce(__ts_ms < max(__ts_ms) FILTER (__op = 'r') OVER "its document"
            AND __partition <> arg_max(__partition, __ts_ms) FILTER (__op = 'r')
              OVER "its document", false) AS "is read again")
      FROM "kept rows" WINDOW "its document" AS (PARTITION BY "_docID")
      QUALIFY "feed id" = first_value("feed id")
        OVER (PARTITION BY "_docID" ORDER BY "last time" DESC, __offset DESC, __ts_ms DESC))
    SELECT * FROM "last feed"
    QUALIFY row_number() OVER (PARTITION BY "_docID"
        ORDER BY "is read again", __seq DESC, "last time" DESC, __offset DESC, __ts_ms DESC) = 1
      AND __op <> 'd'
    """
        .formatted(changes, Sql.text(replacingFeed), FEED_ID);
  }

  private void addViews(String collection, ViewNames views) throws IOException {
    String changes = Sql.name(views.changes());
    String documents = Sql.name(views.documents());
    List<Path> files = files(folder.resolve(collection));
    try (Statement statement = duck.createStatement()) {
      statement.execute("CREATE VIEW " + changes + " AS " + changes(files));
      statement.execute("CREATE VIEW " + documents + " AS " + current(changes, replacingFeed));
      noteFormerFeeds(statement, collection, changes);
      noteUnknownFeed(statement, collection, changes);
    } catch (SQLException e) { // the other collections remain readable
      unreadable.put(collection, e);
      notes.add("The collection " + collection + " cannot be read: " + firstLine(e));
      return;
    }
    noteFiles(collection, files);
    if (!views.areUsual(collection)) {
      notes.add(
          "Some names differ only in case, which SQL ignores: the collection "
              + collection
              + " is "
              + documents
              + ", its changes are "
              + changes);
    }
  }

  private void noteFiles(String collection, List<Path> files) {
    List<Path> foreign = files.stream().filter(file -> !CollectionFiles.isOwn(file)).toList();
    if (!foreign.isEmpty()) {
      notes.add(
          "The collection %s includes the rows of files that its writer has not made: %s"
              .formatted(collection, listed(foreign)));
    }
    List<Path> afterGaps = CollectionFiles.afterGaps(files);
    if (!afterGaps.isEmpty()) {
      notes.add(
          "The collection %s may lack changes, because files are missing before %s"
              .formatted(collection, listed(afterGaps)));
    }
  }

  /** Adds a note if the replacing feed has no effect, as for a new node without documents. */
  private void noteUnknownFeed(Statement statement, String collection, String changes)
      throws SQLException {
    if (replacingFeed.isEmpty()) {
      return;
    }
    try (ResultSet found =
        statement.executeQuery(
            "SELECT 1 FROM %s WHERE %s = %s LIMIT 1"
                .formatted(changes, FEED_ID, Sql.text(replacingFeed)))) {
      if (!found.next()) {
        notes.add(
            "The collection %s has no changes of the feed %s, so none of its documents is omitted"
                .formatted(collection, replacingFeed));
      }
    }
  }

  /** Adds a note if a collection has documents that naming its newest feed would omit. */
  private void noteFormerFeeds(Statement statement, String collection, String changes)
      throws SQLException {
    String newest;
    long until;
    try (ResultSet feeds =
        statement.executeQuery(
            """
            SELECT count(DISTINCT %s), arg_max(__feed, __ts_ms) FILTER (__feed NOT LIKE '%%/%%'),
              max(__ts_ms) FILTER (__feed NOT LIKE '%%/%%') FROM %s WHERE __op <> 'd'
            """
                .formatted(FEED_ID, changes))) {
      if (!feeds.next() || feeds.getLong(1) < 2 || feeds.getString(2) == null) {
        return;
      }
      newest = feeds.getString(2);
      until = feeds.getLong(3);
    }
    try (ResultSet former =
        statement.executeQuery(
            "SELECT count(*) FROM (%s) WHERE \"feed id\" <> %s AND __ts_ms < %s"
                .formatted(lastRows(changes, replacingFeed), Sql.text(newest), until))) {
      if (former.next() && former.getLong(1) > 0) {
        notes.add(
            "The collection "
                + collection
                + " includes documents of former feeds, which its node may no longer have. To omit"
                + " them, add --replacing-feed "
                + newest);
      }
    }
  }

  /**
   * Returns the rows of all files with the number of their partition. The files are listed
   * explicitly, and {@code name=value} in a path creates no column, because the folders above the
   * lake may have any names.
   */
  static String changes(List<Path> files) {
    return "SELECT COLUMNS(lambda name: lower(name) NOT IN ("
        + Sql.text(PARTITION_COLUMN)
        + ", "
        + Sql.text(FILE_COLUMN)
        + ")), regexp_extract("
        + Sql.name(FILE_COLUMN)
        + ", '"
        + PARTITION
        + "(\\d+)[^=]*$', 1)::BIGINT AS "
        + PARTITION_COLUMN
        + " FROM read_parquet(["
        + files.stream().map(file -> Sql.text(file.toString())).collect(Collectors.joining(", "))
        + "], union_by_name = true, hive_partitioning = false, filename = "
        + Sql.text(FILE_COLUMN)
        + ")";
  }

  private static String firstLine(SQLException e) {
    return String.valueOf(e.getMessage()).lines().findFirst().orElse("");
  }

  @Override
  public void close() throws SQLException {
    duck.close();
  }
}
