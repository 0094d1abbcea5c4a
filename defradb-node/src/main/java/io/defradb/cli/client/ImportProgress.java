package io.defradb.cli.client;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.cli.command.CommandException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;

/**
 * Prints the progress of {@code defradb client backup import} from the server-sent events that the
 * node sends while it imports a large file. For a small one it sends only its warnings.
 */
final class ImportProgress {
  private static final String EVENT = "data: ";
  private static final String INTERRUPTED = "the node stopped during the import: repeat it";
  private static final long LINE_MILLIS = 10_000;

  private final PrintStream out;
  private long shownNanos = System.nanoTime();

  ImportProgress(PrintStream out) {
    this.out = out;
  }

  /** Reads all events. Throws the error that stopped the import. */
  void follow(InputStream events) {
    var lines = new BufferedReader(new InputStreamReader(events, StandardCharsets.UTF_8));
    boolean isWhole = true;
    try {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        if (line.startsWith(EVENT)) {
          JsonNode event = NodeCall.parse(JsonBody.utf8(line.substring(EVENT.length())));
          isWhole = event.path("done").asBoolean();
          show(event, isWhole);
          printWarnings(event, out);
        } else if (line.startsWith("{")) {
          printWarnings(NodeCall.parse(JsonBody.utf8(line)), out);
        }
      }
    } catch (IOException cut) {
      throw new CommandException(INTERRUPTED, cut);
    }
    if (!isWhole) {
      throw new CommandException(INTERRUPTED);
    }
  }

  /** Prints the warnings in the response to an export or import. */
  static void printWarnings(JsonNode response, PrintStream err) {
    response.path("warnings").forEach(warning -> err.println("Warning: " + warning.asText()));
  }

  private void show(JsonNode event, boolean isDone) {
    if (event.has("error")) {
      throw new CommandException(event.path("error").asText());
    }
    long now = System.nanoTime();
    if (isDone || now - shownNanos > LINE_MILLIS * 1_000_000) {
      shownNanos = now;
      long existing = event.path("existing").asLong();
      out.println(
          event.path("documents").asLong()
              + " of "
              + event.path("total").asLong()
              + (isDone ? " documents are stored" : " documents are read")
              + (existing == 0 ? "" : ", " + existing + " of them existed before"));
    }
  }
}
