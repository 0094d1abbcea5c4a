package io.defradb.connect.source.signal;

import io.defradb.text.TextEncoding;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads operator commands (signals) for the Kafka source from lines that are appended to a file on
 * the Connect worker's machine while the task runs. Every task on the machine reads them.
 */
final class FileChannel implements SignalChannel {
  private static final Logger LOG = LoggerFactory.getLogger(FileChannel.class);
  private static final int BYTES_MAX = 1 << 20;

  private final Path file;
  private long at;
  private long failures;

  FileChannel(Path file) {
    this.file = file;
    this.at = file.toFile().length();
  }

  @Override
  public List<String> poll() {
    if (!Files.isReadable(file)) {
      at = 0;
      return List.of();
    }
    try (var in = new RandomAccessFile(file.toFile(), "r")) {
      if (in.length() < at) {
        at = 0; // the file was replaced
      }
      byte[] bytes = new byte[(int) Math.min(BYTES_MAX, in.length() - at)];
      in.seek(at);
      in.readFully(bytes);
      Charset charset = TextEncoding.of(bytes).charset(); // a shell may append in another one
      int whole = wholeLines(bytes, "\n".getBytes(charset));
      at += whole;
      String text = new String(bytes, 0, whole, charset);
      return TextEncoding.withoutMark(text).lines().filter(line -> !line.isBlank()).toList();
    } catch (IOException e) {
      if (Long.bitCount(++failures) == 1) { // increasingly rarely
        LOG.warn("Cannot read the file of signals (failure {})", failures, e);
      }
      return List.of();
    }
  }

  /** Returns the number of bytes up to the end of the last complete line. */
  private static int wholeLines(byte[] text, byte[] newline) {
    int width = newline.length;
    int end = text.length - text.length % width;
    while (end > 0 && !Arrays.equals(text, end - width, end, newline, 0, width)) {
      end -= width;
    }
    return end;
  }

  @Override
  public void acknowledge() {}

  @Override
  public void close() {}
}
