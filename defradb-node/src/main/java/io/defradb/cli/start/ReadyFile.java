package io.defradb.cli.start;

import io.defradb.cli.command.CommandException;
import io.defradb.cli.command.Console;
import io.defradb.error.FileReason;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;

/**
 * Tells a supervisor such as systemd that the node answers requests, by creating the file that a
 * variable names. The supervisor removes it. Java has no sockets for systemd's own protocol.
 */
final class ReadyFile {
  private static final String VARIABLE = "DEFRADB_READY_FILE";

  private ReadyFile() {}

  /** Creates the file if the variable is set. An existing file keeps its content. */
  static void create(Console console) {
    String name = console.environment().getOrDefault(VARIABLE, "");
    if (name.isEmpty()) {
      return;
    }
    try {
      Files.write(console.folder().resolve(name), new byte[0], StandardOpenOption.CREATE);
    } catch (IOException e) {
      throw new CommandException(VARIABLE + ": open " + name + ": " + FileReason.of(e), e);
    }
  }
}
