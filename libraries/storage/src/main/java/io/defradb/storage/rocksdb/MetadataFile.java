package io.defradb.storage.rocksdb;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Optional;
import java.util.zip.CRC32C;

/** Reads and writes the file with a second copy of the few entries on which all others depend. */
public final class MetadataFile {
  static final String NAME = "METADATA";

  private MetadataFile() {}

  /**
   * Replaces the file, and returns false if that is not possible now. A power failure may damage
   * it.
   */
  public static boolean write(Path directory, byte[] content) {
    Path part = directory.resolve(NAME + ".part");
    byte[] checked =
        ByteBuffer.allocate(Integer.BYTES + content.length)
            .putInt(checksum(content))
            .put(content)
            .array();
    try {
      Files.move(
          Files.write(part, checked), directory.resolve(NAME), StandardCopyOption.ATOMIC_MOVE);
      return true;
    } catch (IOException full) {
      return false;
    }
  }

  /** Returns the content; empty if the file is missing or damaged. */
  public static Optional<byte[]> read(Path directory) {
    try {
      ByteBuffer file = ByteBuffer.wrap(Files.readAllBytes(directory.resolve(NAME)));
      if (file.remaining() <= Integer.BYTES) {
        return Optional.empty();
      }
      int expected = file.getInt();
      byte[] content = new byte[file.remaining()];
      file.get(content);
      return checksum(content) == expected ? Optional.of(content) : Optional.empty();
    } catch (IOException unreadable) {
      return Optional.empty();
    }
  }

  private static int checksum(byte[] content) {
    var checksum = new CRC32C();
    checksum.update(content);
    return (int) checksum.getValue();
  }
}
