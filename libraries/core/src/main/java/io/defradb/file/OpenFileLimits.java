package io.defradb.file;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Divides the file descriptors of a process among the store, HTTP clients and peers, so that
 * connections cannot take those that the store needs.
 *
 * @param total files and sockets that the process may have open
 */
public record OpenFileLimits(int total) {
  private static final Path LINUX = Path.of("/proc/self/limits");
  private static final String LINE = "Max open files";

  /** Java raises the limit to this value on macOS. Windows has no comparable limit. */
  private static final int ELSEWHERE = 10_240;

  /** Descriptors for jars, event loops, the store's logs, backups and temporary stores. */
  private static final int OTHERS = 128;

  private static final int SHARE_MIN = 20;

  /** Returns the limits of this process. */
  public static OpenFileLimits ofProcess() {
    try {
      for (String line : Files.readAllLines(LINUX)) {
        if (line.startsWith(LINE)) {
          String values = line.substring(LINE.length()).strip();
          return new OpenFileLimits(Integer.parseInt(values.substring(0, values.indexOf(' '))));
        }
      }
    } catch (IOException | NumberFormatException unknown) {
      // The system is not Linux, or the number is unlimited.
    }
    return new OpenFileLimits(ELSEWHERE);
  }

  /** Returns how many table files the store keeps open. */
  public int tables() {
    return share(4, 512);
  }

  public int httpConnections() {
    return share(2, 4096);
  }

  /** Returns the limit of established connections; half as many again may be in a handshake. */
  public int peerConnections() {
    return share(6, 512);
  }

  /** Returns the limit that replaces {@link #peerConnections} on the hub of a fleet. */
  public int hubConnections() {
    return share(6, 4096);
  }

  private int share(int divisor, int max) {
    return Math.max(SHARE_MIN, Math.min(max, (total - OTHERS) / divisor));
  }
}
