package io.defradb.lake;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.defradb.connect.consumer.ErasedReturn;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes erased documents from the Parquet files of a collection, and keeps their DocIDs so that
 * repeated events cannot restore them. Not thread-safe.
 */
final class ErasedDocuments {
  private static final Logger LOG = LoggerFactory.getLogger(ErasedDocuments.class);
  private static final int FILES_PER_SEARCH = 500;

  private final Path collection;
  private final Path list;
  private final Connection duck;

  ErasedDocuments(Path collection, Connection duck) {
    this.collection = collection;
    this.list = collection.resolve(".erased");
    this.duck = duck;
  }

  /** Returns the SQL clause that removes erased documents from the table before it. */
  String exclusion() {
    return Files.exists(list) ? " ANTI " + join() : "";
  }

  private String join() {
    return "JOIN read_json("
        + Sql.text(list.toString())
        + ", format = 'newline_delimited', ignore_errors = true, hive_partitioning = false,"
        + " columns = {_docID: 'VARCHAR'}) erased USING (_docID)";
  }

  /** Warns if the new rows of an SQL source would bring an erased document back. */
  void reportReturns(String rows) throws SQLException {
    if (!Files.exists(list)) {
      return;
    }
    try (Statement statement = duck.createStatement();
        ResultSet found =
            statement.executeQuery(
                "SELECT _docID FROM " + rows + " SEMI " + join() + " WHERE __op <> 'd' LIMIT 1")) {
      if (found.next()) {
        LOG.warn(ErasedReturn.warning(collection.toString(), found.getString(1)));
      }
    }
  }

  /**
   * Atomically replaces each file that contains any of the documents. A file stays even without
   * rows, because its name is a position. After a crash, the call can be repeated.
   *
   * @param writing temporary file in the same file system
   * @throws LakeException if files of other programs may still have the documents
   */
  void erase(Set<String> docIds, Path writing) throws IOException, SQLException {
    remember(docIds);
    String isErased = "_docID IN (" + literals(docIds) + ")";
    // All partitions are searched, because their number may have changed.
    List<Path> files = Lake.files(collection).stream().filter(CollectionFiles::isOwn).toList();
    for (int from = 0; from < files.size(); from += FILES_PER_SEARCH) {
      for (Path file :
          search(files.subList(from, Math.min(files.size(), from + FILES_PER_SEARCH)), isErased)) {
        String rest =
            "FROM read_parquet(%s, hive_partitioning = false) WHERE NOT %s"
                .formatted(Sql.text(file.toString()), isErased);
        CollectionFiles.write(duck, rest, writing, file);
      }
    }
    List<Path> foreign =
        CollectionFiles.foreign(collection).stream().filter(it -> mayHave(it, isErased)).toList();
    if (!foreign.isEmpty()) {
      throw new LakeException(
          "Files of other programs may still have the values of an erased document: "
              + Lake.listed(foreign)
              + ". Delete them or move them away, and restart the writer",
          null);
    }
  }

  private boolean mayHave(Path file, String condition) {
    try {
      return !search(List.of(file), condition).isEmpty();
    } catch (SQLException e) {
      return true; // The file is not Parquet, or has no DocIDs.
    }
  }

  private void remember(Set<String> docIds) throws IOException {
    List<String> lines = new ArrayList<>(List.of("")); // ends a line that a crash has truncated
    docIds.forEach(docId ->
        lines.add(JsonNodeFactory.instance.objectNode().put(Change.DOC_ID, docId).toString()));
    Files.write(list, lines, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    CollectionFiles.sync(list);
    CollectionFiles.sync(collection);
  }

  /** Returns the files with matching rows. Only their DocIDs are read. */
  private List<Path> search(List<Path> files, String condition) throws SQLException {
    List<Path> found = new ArrayList<>();
    try (Statement statement = duck.createStatement();
        ResultSet names =
            statement.executeQuery(
                "SELECT DISTINCT \"the file\" FROM read_parquet(["
                    + literals(files)
                    + "], hive_partitioning = false, filename = 'the file') WHERE "
                    + condition)) {
      while (names.next()) {
        found.add(Path.of(names.getString(1)));
      }
    }
    return found;
  }

  private static String literals(Collection<?> values) {
    return values.stream()
        .map(value -> Sql.text(value.toString()))
        .collect(Collectors.joining(", "));
  }
}
