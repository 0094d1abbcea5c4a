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
 * node sends while it imports a large file. The node sends no events for a small one.
 */
final class ImportProgress {
  private static final String EVENT = "data: ";
  private static final String INTERRUPTED =
      "the node stopped during the import: repeat it to import the other documents";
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
        }
      }
    } catch (IOException cut) {
      throw new CommandException(INTERRUPTED, cut);
    }
    if (!isWhole) {
      throw new CommandException(INTERRUPTED);
    }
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
              + " documents are stored"
              + (existing == 0 ? "" : ", " + existing + " of them existed before"));
    }
  }
}
