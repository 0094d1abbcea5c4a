package io.defradb.compare.row;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.OffsetDateTime;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reduces the value of a column to 64 bits of its SHA-256 digest. For one thread. */
public final class ValueHash {
  /** The hash of a value that the source has left out. It counts as equal to every value. */
  public static final long OMITTED = 1;

  /** The hash of each value of a document that the table cannot store. */
  public static final long UNFIT = 2;

  private static final long NULL = 0;

  private final MessageDigest digest;

  public ValueHash() {
    try {
      digest = MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("Every Java runtime has SHA-256", e);
    }
  }

  /** Returns the hash of a value of a row, whose writer may have marked it as left out. */
  public long of(@Nullable Object value, boolean isOmitted) {
    return isOmitted && value == null ? OMITTED : of(value);
  }

  public long of(@Nullable Object value) {
    if (value == null) {
      return NULL;
    }
    if (value instanceof List<?> items) {
      ByteBuffer hashes = ByteBuffer.allocate(Long.BYTES * items.size());
      items.forEach(item -> hashes.putLong(of(item)));
      digest.update(hashes.array());
    } else if (value instanceof ByteBuffer bytes) {
      digest.update(bytes.duplicate());
    } else {
      digest.update(text(value).getBytes(StandardCharsets.UTF_8));
    }
    return ByteBuffer.wrap(digest.digest()).getLong();
  }

  private static String text(Object value) {
    if (value instanceof OffsetDateTime time) { // Tables keep no offset.
      return time.toInstant().toString();
    }
    if (value instanceof Double || value instanceof Float) { // Converters drop the sign of zero.
      return Double.toHexString(((Number) value).doubleValue() + 0.0);
    }
    return value.toString();
  }
}
