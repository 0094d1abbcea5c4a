package io.defradb.cli.command;

import io.defradb.error.FileReason;
import io.defradb.text.MalformedTextException;
import io.defradb.text.TextEncoding;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/**
 * The standard input, output and error streams, environment variables and working directory that a
 * CLI command runs with.
 *
 * @param out only for results
 * @param err for everything else
 * @param environment variables of the process
 * @param folder base of relative paths
 */
public record Console(
    InputStream in,
    PrintStream out,
    PrintStream err,
    Map<String, String> environment,
    Path folder) {

  /**
   * Returns the console of this process, which uses UTF-8 in every locale. On Windows, results for
   * a terminal and all messages are in the encoding that Java reports for the stream.
   */
  public static Console ofProcess() {
    return new Console(
        System.in,
        results(new FileOutputStream(FileDescriptor.out), Terminal.isOutput()),
        messages(new FileOutputStream(FileDescriptor.err)),
        ProcessText.environment(),
        Path.of(""));
  }

  /**
   * Returns the stream for results. A program receives them byte for byte as the node wrote them.
   */
  static PrintStream results(OutputStream file, boolean isTerminal) {
    var out = new ResultStream(file);
    return new PrintStream(
        isTerminal ? new TerminalEscapingStream(out, Terminal.charset("stdout")) : out,
        false,
        StandardCharsets.UTF_8);
  }

  static PrintStream messages(OutputStream file) {
    return new PrintStream(
        new TerminalEscapingStream(file, Terminal.charset("stderr")), true, StandardCharsets.UTF_8);
  }

  /** Returns whether the results of this console go to a terminal. */
  public boolean isOutputTerminal() {
    return in.equals(System.in) && Terminal.isOutput();
  }

  /** Reads the whole standard input. */
  public String readInput() throws IOException {
    return decoded("standard input", in.readAllBytes());
  }

  /**
   * Decodes text in the encodings that editors write.
   *
   * @param name name of the file, for the error message
   */
  public static String decoded(String name, byte[] text) {
    try {
      return TextEncoding.decode(text);
    } catch (MalformedTextException e) {
      throw new CommandException(name + ": " + e.getMessage(), e);
    }
  }

  /** Reads a text file. Throws the error message of the operating system. */
  public String readFile(String file) {
    try {
      return decoded(file, Files.readAllBytes(folder.resolve(file)));
    } catch (IOException e) {
      throw unreadable(file, e);
    }
  }

  /** Opens a file as a stream. Throws the error message of the operating system. */
  public InputStream openFile(String file) {
    try {
      return Files.newInputStream(folder.resolve(file));
    } catch (IOException e) {
      throw unreadable(file, e);
    }
  }

  /** Returns the operating system's error for an unreadable file. */
  public static CommandException unreadable(String file, IOException reason) {
    boolean isOpen = !(reason instanceof FileSystemException); // thrown when opening it
    return new CommandException(
        (isOpen ? "read " : "open ") + file + ": " + FileReason.of(reason), reason);
  }
}
