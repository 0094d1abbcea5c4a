package io.defradb.compare.row;

import io.defradb.multiformats.Sha256;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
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

  private final MessageDigest digest = Sha256.newDigest();

  /** Returns the hash of a value of a row, whose writer may have marked it as left out. */
  public long of(@Nullable Object value, boolean isOmitted) {
    return isOmitted && value == null ? OMITTED : of(value);
  }

  public long of(@Nullable Object value) {
    if (value == null) {
      return NULL;
    }
    switch (value) {
      case List<?> items -> {
        ByteBuffer hashes = ByteBuffer.allocate(Long.BYTES * items.size());
        items.forEach(item -> hashes.putLong(of(item)));
        digest.update(hashes.array());
      }
      case ByteBuffer bytes -> digest.update(bytes.duplicate());
      default -> digest.update(text(value).getBytes(StandardCharsets.UTF_8));
    }
    return ByteBuffer.wrap(digest.digest()).getLong();
  }

  private static String text(Object value) {
    return switch (value) {
      // Tables keep no offset.
      case OffsetDateTime time -> time.toInstant().toString();
      // Converters drop the sign of zero.
      case Double _, Float _ -> Double.toHexString(((Number) value).doubleValue() + 0.0);
      default -> value.toString();
    };
  }
}
