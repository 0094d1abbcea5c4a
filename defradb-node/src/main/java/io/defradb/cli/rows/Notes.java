package io.defradb.cli.rows;

import io.defradb.cli.cell.JsonInput;
import io.defradb.text.ControlCharacters;
import java.io.PrintStream;
import java.util.HashSet;
import java.util.Set;

/** Prints what a command has decided about a file, and its progress. */
public final class Notes {
  private static final long PROGRESS_NANOS = 5_000_000_000L;
  private static final int EXCERPT_MAX = 60;

  private final PrintStream out;
  private final Set<String> subjects = new HashSet<>();
  private long shownNanos = System.nanoTime();

  public Notes(PrintStream out) {
    this.out = out;
  }

  /** Prints one line. */
  public void print(String line) {
    out.println(ControlCharacters.escape(line));
  }

  /** Returns true only the first time for a subject, so that a note is printed once. */
  public boolean isNew(String subject) {
    return subjects.add(subject);
  }

  /** Returns true every few seconds, when the progress should be printed. */
  public boolean isProgressDue() {
    long now = System.nanoTime();
    if (now - shownNanos < PROGRESS_NANOS) {
      return false;
    }
    shownNanos = now;
    return true;
  }

  /** Returns the beginning of a user's text in quotes, for a message. */
  public static String excerpt(String text) {
    boolean isLong = text.codePointCount(0, text.length()) > EXCERPT_MAX;
    String shown =
        isLong ? text.substring(0, text.offsetByCodePoints(0, EXCERPT_MAX)) + "..." : text;
    return ControlCharacters.escape(JsonInput.quoted(shown));
  }
}
