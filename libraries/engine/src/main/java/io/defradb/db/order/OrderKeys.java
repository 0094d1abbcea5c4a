package io.defradb.db.order;

import io.defradb.db.local.RecordKind;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * Encodes the keys of manifests and pages in the column family {@code local}. They contain neither
 * values nor DocIDs.
 */
final class OrderKeys {
  private static final byte SPACE = (byte) RecordKind.INDEX_ORDER.space().number();

  private OrderKeys() {}

  static byte[] manifest(String orderId) {
    return Entries.concat(new byte[] {SPACE, 'm'}, orderId.getBytes(StandardCharsets.UTF_8));
  }

  static String orderId(byte[] manifestKey) {
    return new String(manifestKey, 2, manifestKey.length - 2, StandardCharsets.UTF_8);
  }

  static byte[] page(long run, int level, long page) {
    return ByteBuffer.allocate(15)
        .put(SPACE)
        .put((byte) 'p')
        .putLong(run)
        .put((byte) level)
        .putInt(Math.toIntExact(page))
        .array();
  }

  static byte[] firstPage(long run) {
    return page(run, 0, 0);
  }
}
