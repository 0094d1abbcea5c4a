package io.defradb.cli.command;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Thrown when a command line is invalid or a CLI command fails. The user sees only its message. */
public final class CommandException extends DefraException {
  private static final long serialVersionUID = 1L;

  public CommandException(String message) {
    this(message, null);
  }

  public CommandException(String message, @Nullable Throwable cause) {
    super(ErrorCode.INVALID_ARGUMENT, message, Map.of(), cause);
  }

  @Override
  public String getMessage() {
    return text();
  }
}
