package io.defradb.db.order;

import io.defradb.document.Value;
import java.nio.ByteBuffer;

/**
 * Computes the numbers under which log orders list their entries. Different values can share a tag,
 * which only makes a reader examine more.
 */
final class Tags {
  /**
   * The tag of entries whose collection or values are unknown. Every reader of these includes it.
   */
  static final int UNKNOWN = 0;

  /** The tag of documents that have changed after their creation. */
  static final int AMENDED = 1;

  private static final int UNSET = 2;

  private Tags() {}

  static int of(Value value) {
    return switch (value) {
      case Value.Int(long number) -> of(Long.toString(number));
      case Value.Text(String text) -> of(text);
      case Value.Null _ -> UNSET;
      default -> UNKNOWN;
    };
  }

  /** Returns the tag of a string, such as a peer ID. Java specifies the hash code. */
  static int of(String id) {
    return id.hashCode() ^ Integer.MIN_VALUE;
  }

  static int ofRights(String collectionId) {
    return ~of(collectionId);
  }

  /** Returns the beginning of all entries with a tag. */
  static byte[] prefix(int tag) {
    return ByteBuffer.allocate(1 + Integer.BYTES).put(Entries.SET).putInt(tag).array();
  }
}
