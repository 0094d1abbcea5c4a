package io.defradb.cli.client;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.cli.command.CommandException;
import io.defradb.error.DefraException;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Uploads a large input of {@code defradb client collection create} to the node in batches,
 * retrying with backoff while the node is unavailable. The node stores each batch completely or not
 * at all. As in a single request, an existing document is an error unless {@link #SKIP_EQUAL} is
 * given, with which an interrupted upload can be repeated.
 */
final class DocumentUpload {
  /** The parameter with which the node accepts a document that it has with the same values. */
  static final String SKIP_EQUAL = "skipEqual";

  private static final int BATCH_DOCUMENTS_MAX = 1_000;
  private static final int BATCH_BYTES_MAX = 1 << 20;
  private static final long LINE_NANOS = 10_000_000_000L;

  /** Matches the position of a rejected document in the node's error message. */
  private static final Pattern PLACE = Pattern.compile("\\bDocument: (\\d+) of \\d+");

  private static final Pattern LINE = Pattern.compile("(, Line: | in line )(\\d{1,9})\\b");

  private final NodeCall node;
  private final RepeatedRequest request;
  private final PrintStream out;

  private long shownNanos = System.nanoTime();
  private long stored;
  private long existing;

  /**
   * @param parameters sent with each request
   * @param out receives the number of stored documents
   * @param firstPause pause before a request is repeated for the first time; each further one is
   *     twice as long
   */
  DocumentUpload(
      NodeCall node,
      String path,
      Map<String, String> parameters,
      PrintStream out,
      Duration firstPause) {
    this.node = node;
    this.out = out;
    this.request = new RepeatedRequest(node, path, parameters, out, firstPause);
  }

  void send(DocumentArguments documents) throws IOException, InterruptedException {
    try {
      DocumentBatch batch = null;
      for (byte[] next = documents.next(); next != null; next = documents.next()) {
        if (batch == null) { // begins a line early, because the node does not name line 1
          batch = new DocumentBatch(Math.max(documents.line() - 1, 1));
        }
        batch.add(next, documents.line());
        if (batch.count() == BATCH_DOCUMENTS_MAX || batch.bytes() > BATCH_BYTES_MAX) {
          sendBatch(batch);
          batch = null;
        }
      }
      if (batch != null) {
        sendBatch(batch);
      }
    } catch (DefraException refused) {
      throw new CommandException(
          state()
              + "; repeat the command with --skip-existing to create the others: "
              + refused.getMessage(),
          refused);
    }
    show();
  }

  /** Converts the document's position in an error message from the batch to the whole input. */
  private String withPlaceInAll(String error, int linesBefore) {
    String counted =
        PLACE
            .matcher(error)
            .replaceAll(found -> "Document: " + (stored + Long.parseLong(found.group(1))));
    return LINE.matcher(counted)
        .replaceAll(found -> found.group(1) + (linesBefore + Long.parseLong(found.group(2))));
  }

  private void sendBatch(DocumentBatch batch) throws IOException, InterruptedException {
    byte[] answer;
    try {
      answer = NodeCall.result(request.post(batch.finish(), Map.of(SKIP_EQUAL, "true")));
    } catch (CommandException rejected) {
      throw new CommandException(
          withPlaceInAll(String.valueOf(rejected.getMessage()), batch.firstLine() - 1));
    }
    stored += batch.count();
    if (answer.length > 0) {
      JsonNode counts = NodeCall.parse(answer);
      existing += counts.path("Existing").asLong();
    }
    if (System.nanoTime() - shownNanos > LINE_NANOS) {
      show();
      shownNanos = System.nanoTime();
    }
  }

  private void show() {
    out.println(state());
  }

  private String state() {
    return stored
        + " documents are "
        + (node.hasTransaction() ? "in the transaction" : "stored")
        + (existing == 0 ? "" : ", " + existing + " of them existed before");
  }
}
