package io.defradb.cli.rows;

import io.defradb.cli.command.Console;
import io.defradb.file.FileSync;
import java.io.BufferedOutputStream;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.zip.GZIPOutputStream;

/** Writes an export. A file gets its name only when it is complete, and only its owner reads it. */
public final class OutputFile {
  private static final int BUFFER_BYTES = 1 << 16;

  /** Produces the text of a file. */
  @FunctionalInterface
  public interface Content {
    void writeTo(Writer out) throws IOException;
  }

  private OutputFile() {}

  /** Writes a file in UTF-8; {@code -} is the standard output. */
  public static void write(Console console, String file, boolean isGzip, Content content)
      throws IOException {
    if (file.equals("-")) {
      write(console.out(), isGzip, content);
      return;
    }
    Path path = console.folder().resolve(file).toAbsolutePath();
    if (Files.exists(path) && !Files.isRegularFile(path)) { // a pipe or a device
      try (OutputStream out = Files.newOutputStream(path)) {
        write(out, isGzip, content);
      }
      return;
    }
    Path target = Files.exists(path) ? path.toRealPath() : path;
    Path partial = Files.createTempFile(target.getParent(), target.getFileName() + ".", ".partial");
    partial.toFile().deleteOnExit(); // after Ctrl-C
    try {
      try (OutputStream out = Files.newOutputStream(partial)) {
        write(out, isGzip, content);
      }
      FileSync.sync(partial);
      Files.move(partial, target, StandardCopyOption.ATOMIC_MOVE);
    } finally {
      Files.deleteIfExists(partial);
    }
  }

  private static void write(OutputStream out, boolean isGzip, Content content) throws IOException {
    OutputStream bytes =
        isGzip
            ? new GZIPOutputStream(out, BUFFER_BYTES)
            : new BufferedOutputStream(out, BUFFER_BYTES);
    Writer text = new BufferedWriter(new OutputStreamWriter(bytes, StandardCharsets.UTF_8));
    try {
      content.writeTo(text);
    } finally {
      text.flush(); // the reader of a pipe must not get half a row
    }
    if (bytes instanceof GZIPOutputStream gzip) {
      gzip.finish();
    }
    out.flush();
  }
}
