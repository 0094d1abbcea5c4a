package io.defradb.storage.rocksdb;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.file.FileSync;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;

/**
 * Reads and writes the file {@code FORMAT} in the RocksDB data directory, which holds the
 * database's on-disk format version as a decimal number. The version can thus be read without
 * opening the store: a store of an unknown version stays unchanged.
 */
public final class FormatFile {
  static final String NAME = "FORMAT";
  static final String PART = "FORMAT.part";

  private static final int FIRST_VERSION = 1;

  private FormatFile() {}

  /** Returns the format version, or 1 if there is no file. */
  public static int read(Path directory) {
    String text;
    try {
      text = Files.readString(directory.resolve(NAME), StandardCharsets.ISO_8859_1).strip();
    } catch (NoSuchFileException | NotDirectoryException e) {
      return FIRST_VERSION;
    } catch (IOException e) {
      throw RocksDbErrors.translate("cannot read the store's format", directory, e);
    }
    if (!text.matches("[1-9]\\d{0,8}")) {
      throw new DefraException(
          ErrorCode.CORRUPT, "the store's format is invalid", "File", directory.resolve(NAME));
    }
    return Integer.parseInt(text);
  }

  /**
   * Writes the format version if it has changed. When it returns, the version survives a power
   * failure.
   */
  public static void write(Path directory, int version) {
    Path file = directory.resolve(NAME);
    if (Files.exists(file) && read(directory) == version) {
      return;
    }
    try {
      Path part = directory.resolve(PART);
      try (var out =
          FileChannel.open(
              part,
              StandardOpenOption.CREATE,
              StandardOpenOption.TRUNCATE_EXISTING,
              StandardOpenOption.WRITE)) {
        out.write(ByteBuffer.wrap((version + "\n").getBytes(StandardCharsets.US_ASCII)));
        out.force(true);
      }
      Files.move(part, file, StandardCopyOption.ATOMIC_MOVE);
      FileSync.sync(directory);
    } catch (IOException e) {
      if (version > FIRST_VERSION) { // a missing file means the first version
        throw RocksDbErrors.translate("cannot write the store's format", directory, e);
      }
    }
  }
}
