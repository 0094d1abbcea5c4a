package io.defradb.document;

import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Formats a floating-point number as the shortest decimal text that parses back to the same number,
 * for JSON output and messages. The notation is the Go node's. Among equally short texts it chooses
 * the closest. ({@code Double.toString} of this Java version sometimes returns a digit too many,
 * JDK-4511638.) An object holds the digits of its last number and is not thread-safe.
 *
 * <p>The algorithm is Schubfach (R. Giulietti, "The Schubfach way to render doubles", 2021). The
 * largest decimal exponent that is fine enough leaves at most four candidates. A multiplication
 * with 126 bits of a power of ten decides which of them round to the number.
 */
public final class Decimals {
  /** Maximum number of bytes that {@link #write} needs. */
  static final int BYTES_MAX = 32;

  private static final int DOUBLE_MANTISSA_BITS = 52;
  private static final int DOUBLE_EXPONENT_MIN = -1074;
  private static final int FLOAT_MANTISSA_BITS = 23;
  private static final int FLOAT_EXPONENT_MIN = -149;

  private static final int POWER_MIN = -324;
  private static final int POWER_MAX = 292;
  private static final long LOW_63 = Long.MAX_VALUE;

  private static final int PLAIN_EXPONENT_MAX = 20;

  private long digits;
  private int exponent;

  Decimals() {}

  /**
   * Writes a finite number in JSON form, with an exponent below 1e-6 and from 1e21 on: {@code
   * 1e-7}. Returns the index after it.
   */
  int write(double value, byte[] out, int at) {
    int start = sign(Double.doubleToRawLongBits(value) < 0, out, at);
    decompose(Math.abs(value));
    return layout(out, start, -6, 1);
  }

  /**
   * Writes a number like {@link #write(double, byte[], int)}, with the digits of single precision.
   */
  int write(float value, byte[] out, int at) {
    int start = sign(Float.floatToRawIntBits(value) < 0, out, at);
    decompose(Math.abs(value));
    return layout(out, start, -6, 1);
  }

  /**
   * Returns a number as in error messages, with an exponent below 1e-4 and from 1e21 on: {@code
   * 1e-07}.
   */
  public static String messageText(double value) {
    var decimals = new Decimals();
    decimals.decompose(Math.abs(value));
    return decimals.messageText(value, Double.doubleToRawLongBits(value) < 0);
  }

  /** Returns a number like {@link #messageText(double)}, with the digits of single precision. */
  public static String messageText(float value) {
    var decimals = new Decimals();
    decimals.decompose(Math.abs(value));
    return decimals.messageText(value, Float.floatToRawIntBits(value) < 0);
  }

  /** Returns the significant digits with which a finite number is written. */
  static long shortestDigits(double value) {
    var decimals = new Decimals();
    decimals.decompose(Math.abs(value));
    return decimals.digits;
  }

  /** Returns the significant digits with which a finite number of single precision is written. */
  static long shortestDigits(float value) {
    var decimals = new Decimals();
    decimals.decompose(Math.abs(value));
    return decimals.digits;
  }

  private String messageText(double value, boolean isNegative) {
    if (!Double.isFinite(value)) {
      return Double.isNaN(value) ? "NaN" : isNegative ? "-Inf" : "+Inf";
    }
    byte[] out = new byte[BYTES_MAX];
    int end = layout(out, sign(isNegative, out, 0), -4, 2);
    return new String(out, 0, end, StandardCharsets.US_ASCII);
  }

  private static int sign(boolean isNegative, byte[] out, int at) {
    if (isNegative) {
      out[at++] = '-';
    }
    return at;
  }

  private void decompose(double magnitude) {
    if (!Double.isFinite(magnitude)) {
      return;
    }
    long bits = Double.doubleToRawLongBits(magnitude);
    int biased = (int) (bits >>> DOUBLE_MANTISSA_BITS);
    long mantissa = bits & (1L << DOUBLE_MANTISSA_BITS) - 1;
    boolean isPowerOfTwo = mantissa == 0 && biased > 1;
    if (biased > 0) {
      mantissa |= 1L << DOUBLE_MANTISSA_BITS;
    }
    shorten(mantissa, DOUBLE_EXPONENT_MIN + Math.max(biased - 1, 0), isPowerOfTwo);
  }

  private void decompose(float magnitude) {
    if (!Float.isFinite(magnitude)) {
      return;
    }
    int bits = Float.floatToRawIntBits(magnitude);
    int biased = bits >>> FLOAT_MANTISSA_BITS;
    int mantissa = bits & (1 << FLOAT_MANTISSA_BITS) - 1;
    boolean isPowerOfTwo = mantissa == 0 && biased > 1;
    if (biased > 0) {
      mantissa |= 1 << FLOAT_MANTISSA_BITS;
    }
    shorten(mantissa, FLOAT_EXPONENT_MIN + Math.max(biased - 1, 0), isPowerOfTwo);
  }

  /**
   * Sets digits and exponent for {@code mantissa * 2^binary}.
   *
   * @param isPowerOfTwo whether the next smaller number is only half as far away as the next larger
   *     one
   */
  private void shorten(long mantissa, int binary, boolean isPowerOfTwo) {
    if (mantissa == 0) {
      digits = 0;
      exponent = 0;
      return;
    }
    int odd = (int) mantissa & 1; // odd numbers exclude the interval's ends
    int power = isPowerOfTwo ? floorLog10OfThreeQuarters(binary) : floorLog10OfTwoTo(binary);
    int shift = binary + floorLog2OfTenTo(-power) + 2;
    Power bits = Power.of(power);
    long high = bits.high();
    long low = bits.low();
    long quadruple = mantissa << 2;
    long value = scaled(high, low, quadruple << shift);
    long lower = scaled(high, low, (quadruple - (isPowerOfTwo ? 1 : 2)) << shift) + odd;
    long upper = scaled(high, low, (quadruple + 2) << shift) - odd;
    long floor = value >> 2;
    if (floor >= 10) {
      long tens = floor / 10;
      boolean isBelowIn = lower <= tens * 40;
      boolean isAboveIn = tens * 40 + 40 <= upper;
      if (isBelowIn != isAboveIn) {
        keep(isBelowIn ? tens : tens + 1, power + 1);
        return;
      }
    }
    boolean isFloorIn = lower <= floor << 2;
    boolean isCeilingIn = (floor << 2) + 4 <= upper;
    long toMiddle = value - ((floor << 2) + 2);
    boolean isFloorCloser = toMiddle < 0 || (toMiddle == 0 && (floor & 1) == 0);
    boolean isFloorTaken = isFloorIn != isCeilingIn ? isFloorIn : isFloorCloser;
    keep(isFloorTaken ? floor : floor + 1, power);
  }

  private void keep(long shortest, int power) {
    digits = shortest;
    exponent = power;
    while (digits % 10 == 0) {
      digits /= 10;
      exponent++;
    }
  }

  /**
   * Returns the upper part of the product. Its lowest bit is set if any bits were truncated ("round
   * to odd").
   */
  private static long scaled(long high, long low, long factor) {
    long carry = ((high * factor) >>> 1) + Math.multiplyHigh(low, factor);
    long whole = Math.multiplyHigh(high, factor) + (carry >>> 63);
    return whole | ((carry & LOW_63) + LOW_63) >>> 63;
  }

  private static int floorLog10OfTwoTo(int binary) {
    return (int) ((binary * 661_971_961_083L) >> 41);
  }

  private static int floorLog10OfThreeQuarters(int binary) {
    return (int) ((binary * 661_971_961_083L - 274_743_187_321L) >> 41);
  }

  private static int floorLog2OfTenTo(int decimal) {
    return (int) ((decimal * 913_124_641_741L) >> 38);
  }

  private int layout(byte[] out, int at, int plainExponentMin, int exponentDigitsMin) {
    int count = digitCount(digits);
    int scientific = exponent + count - 1;
    if (digits == 0 || (exponent >= 0 && scientific <= PLAIN_EXPONENT_MAX)) {
      return zeros(out, put(digits, count, out, at), exponent);
    }
    if (scientific >= 0 && scientific <= PLAIN_EXPONENT_MAX) {
      return pointed(out, at, count, scientific + 1);
    }
    if (scientific < 0 && scientific >= plainExponentMin) {
      out[at++] = '0';
      out[at++] = '.';
      return put(digits, count, out, zeros(out, at, -scientific - 1));
    }
    int end = count == 1 ? put(digits, count, out, at) : pointed(out, at, count, 1);
    out[end++] = 'e';
    out[end++] = (byte) (scientific < 0 ? '-' : '+');
    int magnitude = Math.abs(scientific);
    return put(magnitude, Math.max(digitCount(magnitude), exponentDigitsMin), out, end);
  }

  private int pointed(byte[] out, int at, int count, int before) {
    int end = put(digits, count, out, at);
    System.arraycopy(out, at + before, out, at + before + 1, count - before);
    out[at + before] = '.';
    return end + 1;
  }

  private static int zeros(byte[] out, int at, int count) {
    for (int i = 0; i < count; i++) {
      out[at++] = '0';
    }
    return at;
  }

  static int digitCount(long number) {
    int count = 1;
    for (long bound = 10; count < 19 && number >= bound; bound *= 10) {
      count++;
    }
    return count;
  }

  /** Writes {@code count} digits and returns the index after them. */
  static int put(long number, int count, byte[] out, int at) {
    for (int i = at + count - 1; i >= at; i--) {
      out[i] = (byte) ('0' + number % 10);
      number /= 10;
    }
    return at + count;
  }

  /** The 126 leading bits of 10^-k for a power k, rounded up, as two numbers of 63 bits. */
  private record Power(long high, long low) {
    /** Each is computed at its first use, by several threads at worst. */
    private static final @Nullable Power[] KNOWN = new @Nullable Power[POWER_MAX - POWER_MIN + 1];

    static Power of(int power) {
      Power known = KNOWN[power - POWER_MIN];
      if (known == null) {
        known = compute(power);
        KNOWN[power - POWER_MIN] = known;
      }
      return known;
    }

    private static Power compute(int power) {
      int shift = floorLog2OfTenTo(-power) - 125;
      BigInteger scale = BigInteger.TEN.pow(Math.abs(power));
      BigInteger leading =
          power <= 0 ? scale.shiftRight(shift) : BigInteger.ONE.shiftLeft(-shift).divide(scale);
      leading = leading.add(BigInteger.ONE);
      return new Power(leading.shiftRight(63).longValueExact(), leading.longValue() & LOW_63);
    }
  }
}
