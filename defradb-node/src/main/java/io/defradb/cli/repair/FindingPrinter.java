package io.defradb.cli.repair;

import io.defradb.cli.command.Console;
import io.defradb.db.verify.Finding;
import io.defradb.db.verify.Observer;
import io.defradb.text.ControlCharacters;
import java.util.concurrent.TimeUnit;

/** Prints findings as results, and the progress of a check every few seconds as messages. */
final class FindingPrinter implements Observer {
  private static final long PROGRESS_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final Console console;
  private long printedNanos = System.nanoTime();
  private long count;
  private boolean hasDamage;

  FindingPrinter(Console console) {
    this.console = console;
  }

  @Override
  public void found(Finding finding) {
    count++;
    hasDamage |= finding.kind() != Finding.Kind.RULE;
    console.out().println(ControlCharacters.escape(finding.toString()));
  }

  @Override
  public void progress(String step, long items) {
    if (System.nanoTime() - printedNanos >= PROGRESS_NANOS) {
      printedNanos = System.nanoTime();
      console.err().println("Read " + items + " " + step);
    }
  }

  @Override
  public void skippedValues(String type) {
    console
        .err()
        .println(
            "The values of "
                + type
                + " were not compared with their history, because the type has a lens.");
  }

  long count() {
    return count;
  }

  boolean hasDamage() {
    return hasDamage;
  }
}
