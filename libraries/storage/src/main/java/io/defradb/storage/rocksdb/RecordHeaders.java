package io.defradb.storage.rocksdb;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.zip.CRC32C;

/**
 * Finds the damage on which RocksDB loops forever: a record of a manifest or a write-ahead log
 * whose type is one of recycled logs. This store never writes such a record, but one flipped bit
 * makes it.
 */
final class RecordHeaders {
  private static final int BLOCK_BYTES = 32_768;

  /** The checksum u32le, the length u16le and the type u8. */
  private static final int HEADER_BYTES = 7;

  private static final int CHECKSUM_MASK = 0xa282ead8;
  private static final Set<Integer> RECYCLED_TYPES = Set.of(5, 6, 7, 8, 11, 131);

  private RecordHeaders() {}

  /** Throws CORRUPT if a file of a closed store has such a record. */
  static void check(Path directory) {
    for (Path file : StoreFolder.ownFiles(directory)) {
      String name = String.valueOf(file.getFileName());
      if ((name.startsWith("MANIFEST-") || name.endsWith(".log")) && isDamaged(file)) {
        throw new DefraException(
            ErrorCode.CORRUPT,
            "store is corrupt",
            "Detail",
            "a record has a wrong type in " + name);
      }
    }
  }

  private static boolean isDamaged(Path file) {
    byte[] block = new byte[BLOCK_BYTES];
    try (InputStream in = Files.newInputStream(file)) {
      for (int length; (length = in.readNBytes(block, 0, BLOCK_BYTES)) > 0; ) {
        if (isDamaged(ByteBuffer.wrap(block, 0, length).order(ByteOrder.LITTLE_ENDIAN))) {
          return true;
        }
      }
      return false;
    } catch (IOException e) {
      throw RocksDbErrors.translate("cannot open store", file, e);
    }
  }

  /** Stops at other damage, after which RocksDB reads no header of the block either. */
  private static boolean isDamaged(ByteBuffer block) {
    while (block.remaining() >= HEADER_BYTES) {
      int stored = block.getInt();
      int length = Short.toUnsignedInt(block.getShort());
      if (RECYCLED_TYPES.contains(Byte.toUnsignedInt(block.get()))) {
        return true;
      }
      if (length > block.remaining()) {
        return false;
      }
      var checksum = new CRC32C();
      checksum.update(block.array(), block.position() - 1, length + 1);
      if (Integer.rotateRight((int) checksum.getValue(), 15) + CHECKSUM_MASK != stored) {
        return false;
      }
      block.position(block.position() + length);
    }
    return false;
  }
}
