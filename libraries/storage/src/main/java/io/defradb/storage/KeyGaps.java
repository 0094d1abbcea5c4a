package io.defradb.storage;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads around the damaged parts of a column family. A cursor fails at a damaged block, and does
 * not say which keys it has. This class finds the next readable key by bisection.
 */
public final class KeyGaps {
  private static final int KEY_BYTES = 96;
  private static final int GROWTH_BITS = 4;
  private static final BigInteger LAST =
      BigInteger.ONE.shiftLeft(KEY_BYTES * Byte.SIZE).subtract(BigInteger.ONE);
  private static final Pattern UNREADABLE =
      Pattern.compile("No such file|Input/output error|Structure needs cleaning");

  private KeyGaps() {}

  /** Returns whether an error means lost data, unlike a missing permission or a closed store. */
  public static boolean isDamage(DefraException failure) {
    return failure.code() == ErrorCode.CORRUPT
        || (failure.code() == ErrorCode.STORAGE_FAILED
            && UNREADABLE.matcher(failure.getMessage()).find());
  }

  /** Returns the smallest key above {@code key}. */
  public static byte[] after(byte[] key) {
    return Arrays.copyOf(key, key.length + 1);
  }

  /** Returns whether a range has a key in common with one of the gaps. */
  public static boolean overlap(List<KeyRange> gaps, KeyRange range) {
    return gaps.stream()
        .anyMatch(gap -> isBelow(gap.from(), range.to()) && isBelow(range.from(), gap.to()));
  }

  private static boolean isBelow(byte[] key, byte @Nullable [] end) {
    return end == null || Arrays.compareUnsigned(key, end) < 0;
  }

  /** Passes each readable entry of a range to a visitor, and returns the unreadable ranges. */
  public static List<KeyRange> scan(
      Function<KeyRange, Cursor> open, KeyRange range, BiConsumer<byte[], byte[]> visitor) {
    List<KeyRange> gaps = new ArrayList<>();
    byte[] from = range.from();
    while (from != null && isBelow(from, range.to())) {
      try (Cursor entries = open.apply(new KeyRange(from, range.to()))) {
        while (true) {
          try {
            if (!entries.next()) {
              return gaps;
            }
          } catch (DefraException failure) {
            requireDamage(failure);
            break;
          }
          from = after(entries.key());
          visitor.accept(entries.key(), entries.value());
        }
      }
      byte[] end = end(open, from);
      gaps.add(new KeyRange(from, end));
      from = end;
    }
    return gaps;
  }

  /** Returns where reading can resume above an unreadable key; {@code null} if it cannot. */
  public static byte @Nullable [] end(Function<KeyRange, Cursor> open, byte[] unreadable) {
    BigInteger low = new BigInteger(1, Arrays.copyOf(unreadable, KEY_BYTES));
    BigInteger high = low.add(BigInteger.ONE).min(LAST);
    for (int bits = GROWTH_BITS; !isReadable(open, high); bits += GROWTH_BITS) {
      if (high.equals(LAST)) {
        return null;
      }
      low = high;
      high = low.add(BigInteger.ONE.shiftLeft(bits)).min(LAST);
    }
    while (high.subtract(low).bitLength() > 1) {
      BigInteger middle = low.add(high).shiftRight(1);
      if (isReadable(open, middle)) {
        high = middle;
      } else {
        low = middle;
      }
    }
    return key(high);
  }

  private static boolean isReadable(Function<KeyRange, Cursor> open, BigInteger position) {
    try (Cursor entries = open.apply(new KeyRange(key(position), null))) {
      entries.next();
      return true;
    } catch (DefraException failure) {
      requireDamage(failure);
      return false;
    }
  }

  private static void requireDamage(DefraException failure) {
    if (!isDamage(failure)) {
      throw failure;
    }
  }

  private static byte[] key(BigInteger position) {
    byte[] padded = position.setBit(KEY_BYTES * Byte.SIZE).toByteArray();
    return Arrays.copyOfRange(padded, 1, padded.length);
  }
}
