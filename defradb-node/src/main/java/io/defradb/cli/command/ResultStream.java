package io.defradb.cli.command;

import io.defradb.error.FileReason;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Set;

/**
 * Wraps the standard output of the CLI so that a failed write, as to a closed pipe or a full disk,
 * ends the command. It throws {@link BrokenPipeException} if the reader closed the pipe, otherwise
 * a {@link CommandException}; a {@link java.io.PrintStream} would silently continue.
 */
final class ResultStream extends OutputStream {
  /** The errors of Linux, macOS and Windows for a pipe without a reader. */
  private static final Set<String> CLOSED_PIPE =
      Set.of("broken pipe", "the pipe is being closed", "the pipe has been ended");

  private final OutputStream file;

  /**
   * @param file unbuffered, so that nothing is left to write at the end
   */
  ResultStream(OutputStream file) {
    this.file = file;
  }

  @Override
  public void write(int octet) {
    write(new byte[] {(byte) octet}, 0, 1);
  }

  @Override
  public void write(byte[] octets, int offset, int length) {
    try {
      file.write(octets, offset, length);
    } catch (IOException e) {
      String reason = FileReason.of(e);
      throw CLOSED_PIPE.contains(reason)
          ? new BrokenPipeException(e)
          : new CommandException("write /dev/stdout: " + reason, e);
    }
  }
}
