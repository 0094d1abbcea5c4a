package io.defradb.cli.migrate;

import java.io.PrintStream;
import java.time.Duration;

/**
 * Prints the progress lines of the CLI command {@code defradb migrate}, every few seconds and at
 * the end of each phase.
 */
final class Progress {
  private static final long PAUSE = Duration.ofSeconds(3).toNanos();

  private final PrintStream out;
  private long last = System.nanoTime();

  Progress(PrintStream out) {
    this.out = out;
  }

  void print(String text) {
    out.println(text);
    last = System.nanoTime();
  }

  void sometimes(String text) {
    if (System.nanoTime() - last > PAUSE) {
      print(text);
    }
  }
}
