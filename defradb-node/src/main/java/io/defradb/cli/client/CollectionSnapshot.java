package io.defradb.cli.client;

import io.defradb.cli.cell.JsonInput;
import io.defradb.cli.command.CommandException;
import io.defradb.cli.load.StoredRow;
import io.defradb.cli.load.StoredRows;
import io.defradb.cli.rows.Notes;
import io.defradb.client.NodeAnswer;
import io.defradb.client.oneshot.OneShotClient;
import io.defradb.document.JsonText;
import io.defradb.error.DefraException;
import java.io.BufferedReader;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Streams the documents of a collection from one snapshot of the node. */
final class CollectionSnapshot implements Closeable {
  private static final String PATH = "/changes/snapshot";

  private final OneShotClient.Opened response;
  private final String purpose;
  private long count;

  /**
   * Sends the request.
   *
   * @param purpose names the operation in an error, such as {@code export}
   */
  CollectionSnapshot(NodeCall node, Map<String, String> parameters, String purpose)
      throws IOException {
    this.response = node.openResult("GET", PATH, parameters, null);
    this.purpose = purpose;
  }

  /** Returns whether a collection has documents; empty if the caller may not read it. */
  static Optional<Boolean> hasDocuments(NodeCall node, String collection) {
    NodeAnswer answer =
        node.answer("GET", PATH, Map.of("collections", collection, "limit", "1"), null);
    if (answer.status() / 100 == 4 && answer.status() != 429) {
      return Optional.empty();
    }
    return Optional.of(
        new String(NodeCall.result(answer), StandardCharsets.UTF_8).contains("\"docID\""));
  }

  /** Returns a reader of whole collections. */
  static StoredRows reader(NodeCall node, String purpose, Notes notes) {
    return (collection, visitor) -> {
      try (var snapshot =
          new CollectionSnapshot(
              node, Map.of("collections", collection), purpose + " " + collection)) {
        snapshot.read(visitor, notes);
      }
    };
  }

  /** Passes the documents to a visitor, and returns the last line. Throws if that is missing. */
  @Nullable Object read(StoredRows.Visitor visitor, Notes notes) throws IOException {
    var lines = new BufferedReader(new InputStreamReader(response.body(), StandardCharsets.UTF_8));
    Object line = next(lines);
    for (; JsonInput.get(line, "end") == null; line = next(lines)) {
      if (JsonInput.get(line, "document") instanceof Map<?, ?> document) {
        visitor.visit(new StoredRow(String.valueOf(JsonInput.get(line, "docID")), document));
        count++;
        if (notes.isProgressDue()) {
          notes.print(count + " documents are read");
        }
      }
    }
    return line;
  }

  /** Returns the next line as JSON; {@code null} for a heartbeat. */
  private @Nullable Object next(BufferedReader lines) {
    Exception cause = null;
    try {
      String line = lines.readLine();
      if (line != null) {
        return line.isEmpty() ? null : JsonText.parse(line);
      }
    } catch (IOException | DefraException cut) {
      cause = cut;
    }
    throw new CommandException(
        "the "
            + purpose
            + " is incomplete after "
            + count
            + " documents: the node has stopped or closed the connection, or the token has expired",
        cause);
  }

  /** Returns the number of documents so far. */
  long count() {
    return count;
  }

  @Override
  public void close() throws IOException {
    response.close();
  }
}
