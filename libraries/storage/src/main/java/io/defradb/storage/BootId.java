package io.defradb.storage;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Reads the ID that Linux and macOS give each boot of the machine. It distinguishes a killed
 * process from a crash of the machine, which may have lost unsynced writes.
 */
public final class BootId {
  private static final Path LINUX = Path.of("/proc/sys/kernel/random/boot_id");

  private BootId() {}

  /** Returns the boot ID; empty if the system provides none. */
  public static String read() {
    try {
      boolean isMac = System.getProperty("os.name", "").startsWith("Mac");
      return (isMac ? readOnMac() : Files.readString(LINUX)).strip();
    } catch (IOException unreadable) {
      return "";
    }
  }

  private static String readOnMac() throws IOException {
    Process sysctl =
        new ProcessBuilder("/usr/sbin/sysctl", "-n", "kern.bootsessionuuid")
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    try (InputStream out = sysctl.getInputStream()) {
      return new String(out.readAllBytes(), StandardCharsets.US_ASCII);
    }
  }
}
