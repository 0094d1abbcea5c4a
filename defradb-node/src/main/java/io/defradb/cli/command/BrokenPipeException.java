package io.defradb.cli.command;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;

/**
 * Thrown when the program that reads a CLI command's standard output closes the pipe, as {@code
 * head} does. The command then ends without an error message.
 */
final class BrokenPipeException extends DefraException {
  /** The exit code that shells report for this signal (SIGPIPE). */
  static final int EXIT_CODE = 141;

  private static final long serialVersionUID = 1L;

  BrokenPipeException(Throwable cause) {
    super(ErrorCode.INVALID_ARGUMENT, "the reader of the results is gone", cause);
  }
}
