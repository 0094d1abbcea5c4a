package io.defradb.db.log;

import io.defradb.storage.ColumnFamily;
import java.nio.ByteBuffer;

/**
 * Defines the column families and keys under which the node's change log is stored.
 *
 * <pre>
 * log        seq u64be -> a {@link Frame} with entries up to that number
 * log_image  seq u64be -> image, unless its record implies it; removed by age
 * </pre>
 */
public final class LogKeys {
  public static final ColumnFamily ENTRIES = new ColumnFamily("log", 200, ColumnFamily.Access.LOG);
  public static final ColumnFamily IMAGES =
      new ColumnFamily("log_image", 201, ColumnFamily.Access.SCAN);

  /**
   * The first provisional sequence number. A large transaction assigns these to its commits until
   * it has final ones; all final numbers are lower.
   */
  public static final long PROVISIONAL = 1L << 62;

  private LogKeys() {}

  public static byte[] seq(long seq) {
    return ByteBuffer.allocate(Long.BYTES).putLong(seq).array();
  }

  public static long seq(byte[] key) {
    return ByteBuffer.wrap(key).getLong();
  }
}
