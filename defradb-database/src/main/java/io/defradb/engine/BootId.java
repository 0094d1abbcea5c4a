package io.defradb.engine;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Reads the Linux kernel's boot ID, so that the change feed can detect a reboot after a crash,
 * which may have lost unsynced writes.
 */
public final class BootId {
  private static final Path LINUX = Path.of("/proc/sys/kernel/random/boot_id");

  private BootId() {}

  /** Returns the boot ID; empty if the system provides none. */
  public static String read() {
    try {
      return Files.readString(LINUX).strip();
    } catch (IOException unreadable) {
      return "";
    }
  }
}
