package io.defradb.distribution;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Writes the script that launches DefraDB in the Windows release package, the equivalent of {@code
 * bin/defradb}.
 */
final class WindowsLauncher {
  private static final String NAME = "defradb.cmd";

  private WindowsLauncher() {}

  /** Writes the script with the line ends by which Windows finds its labels. */
  static void write(Path file) throws IOException {
    try (InputStream script = WindowsLauncher.class.getResourceAsStream(NAME)) {
      if (script == null) {
        throw new FileNotFoundException(NAME);
      }
      String text = new String(script.readAllBytes(), StandardCharsets.US_ASCII);
      Files.writeString(file, text.replaceAll("\\r?\\n", "\r\n"), StandardCharsets.US_ASCII);
    }
  }
}
