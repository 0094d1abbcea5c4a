package io.defradb.compare.run;

/** Describes failures to the operator. */
public final class Failures {
  private static final int CAUSES_MAX = 5;

  private Failures() {}

  /** Returns the messages of a failure and of its causes in one line, which is never empty. */
  public static String describe(Throwable failure) {
    var text = new StringBuilder();
    Throwable cause = failure;
    for (int depth = 0; cause != null && depth < CAUSES_MAX; depth++) {
      String message = cause.getMessage();
      boolean isPlain = message != null && message.contains(" ");
      String part = (isPlain ? String.valueOf(message) : cause.toString()).replace('\n', ' ');
      if (text.indexOf(part) < 0) {
        text.append(text.isEmpty() ? "" : ": ").append(part);
      }
      cause = cause.getCause();
    }
    return text.toString();
  }
}
