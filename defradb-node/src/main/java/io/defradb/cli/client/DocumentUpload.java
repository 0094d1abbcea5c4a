package io.defradb.cli.client;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.cli.command.CommandException;
import io.defradb.client.NodeAnswer;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Uploads a large input of {@code defradb client collection create} to the node in batches,
 * retrying with backoff while the node is unavailable. The node stores each batch completely or not
 * at all. Existing documents stay unchanged, so that an interrupted upload can be repeated.
 */
final class DocumentUpload {
  private static final int BATCH_DOCUMENTS_MAX = 1_000;
  private static final int BATCH_BYTES_MAX = 1 << 20;
  private static final long LINE_NANOS = 10_000_000_000L;

  /** Statuses of a node that is busy, and of proxies in front of one that restarts. */
  private static final Set<Integer> TEMPORARY = Set.of(502, 503, 504);

  private static final int REPETITIONS_MAX = 6;

  /** Matches the position of a rejected document in the node's error message. */
  private static final Pattern PLACE = Pattern.compile("\\bDocument: (\\d+) of \\d+");

  private static final Pattern LINE = Pattern.compile("(, Line: | in line )(\\d{1,9})\\b");

  private final NodeCall node;
  private final String path;
  private final Map<String, String> parameters;
  private final PrintStream out;
  private final Duration firstPause;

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
    this.path = path;
    this.parameters = new LinkedHashMap<>(parameters);
    this.out = out;
    this.firstPause = firstPause;
    if (!node.hasTransaction()) { // a transaction stores nothing before its commit
      this.parameters.put("skipExisting", "true");
    }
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
          state() + "; repeat the command to create the others: " + refused.getMessage(), refused);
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
      answer = post(batch.finish());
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

  /**
   * Sends a request, and repeats it for a minute if the node is busy or restarts: a program that
   * writes the documents into a pipe could not repeat them. A request in a transaction is sent
   * once, since the node may have run it.
   */
  private byte[] post(byte[] body) throws InterruptedException {
    Duration pause = firstPause;
    for (int repetition = 0; ; repetition++) {
      boolean isLast = repetition == REPETITIONS_MAX || node.hasTransaction();
      String reason;
      try {
        NodeAnswer answer = node.answer("POST", path, parameters, body);
        if (isLast || !TEMPORARY.contains(answer.status())) {
          return NodeCall.result(answer);
        }
        reason = NodeCall.errorText(answer);
      } catch (DefraException failure) {
        if (isLast || failure.code() != ErrorCode.UNAVAILABLE) {
          throw failure;
        }
        reason = failure.getMessage();
      }
      out.println("Trying again in " + pause.toSeconds() + " s: " + reason);
      Thread.sleep(pause.toMillis());
      pause = pause.multipliedBy(2);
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
