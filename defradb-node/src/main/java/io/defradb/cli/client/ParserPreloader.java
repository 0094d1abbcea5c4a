package io.defradb.cli.client;

import io.defradb.json.JsonTrees;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.List;

/**
 * Initializes the JSON parser on a second core while a client command reads its settings and
 * connects. The parser initializes {@code BigDecimal}, which computes a table of powers on Java 25:
 * an eighth of the command's time.
 */
public final class ParserPreloader implements Runnable {
  private ParserPreloader() {}

  /**
   * Starts the thread for a client command and returns at once. Does nothing on a machine with one
   * core, or for a query, whose response is printed without the parser.
   */
  public static void startFor(String[] arguments) {
    List<String> words = Arrays.asList(arguments);
    boolean isNeeded = words.indexOf("client") == 0 && !words.contains("query");
    if (isNeeded && Runtime.getRuntime().availableProcessors() > 1) {
      var thread = new Thread(new ParserPreloader(), "preload");
      thread.setDaemon(true);
      thread.start();
    }
  }

  @Override
  public void run() {
    try {
      var unused = JsonTrees.parse(new byte[] {'0'});
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }
}
