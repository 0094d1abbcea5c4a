package io.defradb.cli.command;

import java.io.Console;
import java.io.File;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Detects whether the CLI's output goes to a terminal, and which character encoding and log colours
 * that terminal supports.
 */
public final class Terminal {
  private static final Path LINUX_OUTPUT = Path.of("/proc/self/fd/1");
  private static final boolean IS_WINDOWS = File.separatorChar == '\\';

  /** The standard error of this process, on all systems but Windows. */
  private static final Path ERROR = Path.of("/dev/fd/2");

  private Terminal() {}

  /**
   * Returns the encoding in which the terminal shows text. Windows' terminals have code pages, all
   * others UTF-8.
   *
   * @param stream {@code stdout} or {@code stderr}
   */
  static Charset charset(String stream) {
    String codePage = System.getProperty(stream + ".encoding", "");
    return IS_WINDOWS && !codePage.isEmpty() && Charset.isSupported(codePage)
        ? Charset.forName(codePage)
        : StandardCharsets.UTF_8;
  }

  /**
   * Returns whether log lines are coloured. Windows' terminals show the control codes as text.
   *
   * @param isStdout whether the lines go to the standard output, not to the standard error
   */
  public static boolean isColored(boolean isStdout) {
    return !IS_WINDOWS && (isStdout ? isAttached() : isErrorAttached());
  }

  /** Returns whether the standard output is a terminal, whatever the input is. */
  static boolean isOutput() {
    if (isAttached()) {
      return true;
    }
    try { // a redirected input hides the console
      Path output = Files.readSymbolicLink(LINUX_OUTPUT);
      return output.startsWith("/dev/pts") || output.toString().startsWith("/dev/tty");
    } catch (IOException | UnsupportedOperationException notLinux) {
      return false;
    }
  }

  /**
   * Returns whether the standard error is a terminal, too, if the input and output are one. It is
   * often redirected to a log file.
   */
  private static boolean isErrorAttached() {
    return isAttached() && !Files.isRegularFile(ERROR);
  }

  /** Returns whether both input and output are a terminal. */
  public static boolean isAttached() {
    Console console = System.console();
    return console != null && console.isTerminal();
  }
}
