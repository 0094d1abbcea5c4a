package io.defradb.connect.origin;

import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Computes a 64-bit fingerprint of a record's key and value that survives converters. It ignores
 * schemas, the order of fields, null fields and the types of numbers. Immutable.
 */
public final class ContentDigest {
  private static final long FNV_BASIS = 0xcbf29ce484222325L;
  private static final long FNV_PRIME = 0x100000001b3L;

  private final Function<Object, @Nullable Map<String, ?>> fields;

  /**
   * @param fields returns the fields of a Connect struct, and {@code null} for other values
   */
  public ContentDigest(Function<Object, @Nullable Map<String, ?>> fields) {
    this.fields = fields;
  }

  /** Returns the fingerprint in hexadecimal. */
  public String of(@Nullable Object key, @Nullable Object value) {
    return Long.toHexString(combine(hash(key), hash(value)));
  }

  private long hash(@Nullable Object value) {
    if (value == null) {
      return 0;
    }
    if (value instanceof String text) {
      return hashText(text);
    }
    if (value instanceof List<?> list) {
      long hash = 1;
      for (Object item : list) {
        hash = combine(hash, hash(item));
      }
      return hash;
    }
    Map<?, ?> named = value instanceof Map<?, ?> map ? map : fields.apply(value);
    if (named == null) {
      return ~hashScalar(value);
    }
    long sum = 2;
    for (Map.Entry<?, ?> field : named.entrySet()) {
      if (field.getValue() != null) {
        sum += combine(hash(field.getKey()), hash(field.getValue()));
      }
    }
    return sum;
  }

  /** Hashes a value like the number or string that JSON without schemas has for it. */
  private static long hashScalar(Object value) {
    if (value instanceof byte[] bytes) {
      return hashScalar(ByteBuffer.wrap(bytes));
    }
    if (value instanceof ByteBuffer bytes) {
      ByteBuffer encoded = Base64.getEncoder().encode(bytes.duplicate());
      return ~hashText(StandardCharsets.US_ASCII.decode(encoded).toString());
    }
    if (value instanceof Date date) {
      return hashScalar(date.getTime());
    }
    boolean isFinite = value instanceof Number number && Double.isFinite(number.doubleValue());
    String text = value.toString();
    return hashText(isFinite ? new BigDecimal(text).stripTrailingZeros().toString() : text);
  }

  private static long hashText(String text) {
    long hash = FNV_BASIS;
    for (int i = 0; i < text.length(); i++) {
      hash = (hash ^ text.charAt(i)) * FNV_PRIME;
    }
    return hash;
  }

  /** Combines two hashes so that their order matters, and sums of results do not cancel. */
  private static long combine(long first, long second) {
    long mixed = (first * FNV_PRIME + second) * 0x9e3779b97f4a7c15L;
    mixed = (mixed ^ (mixed >>> 32)) * 0x9e3779b97f4a7c15L;
    return mixed ^ (mixed >>> 29);
  }
}
