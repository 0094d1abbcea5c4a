package io.defradb.cli.command;

/** Ends a command that has printed its result with an exit code other than 0. */
public final class ExitStatusException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final int code;

  public ExitStatusException(int code) {
    super("exit code " + code, null, false, false);
    this.code = code;
  }

  int code() {
    return code;
  }
}
