package io.defradb.cli.command;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;

/** Ends a command that has printed its result with an exit code other than 0. */
public final class ExitStatusException extends DefraException {
  private static final long serialVersionUID = 1L;

  private final int exitCode;

  public ExitStatusException(int code) {
    super(ErrorCode.INVALID_ARGUMENT, "the command has ended with an exit code", "Code", code);
    this.exitCode = code;
  }

  int exitCode() {
    return exitCode;
  }
}
