package io.defradb.multiformats;

import io.defradb.api.PublicApi;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;

/** An immutable byte array. Ordered as unsigned bytes; a prefix comes before longer arrays. */
@PublicApi
public final class Bytes implements Comparable<Bytes> {
  public static final Bytes EMPTY = new Bytes(new byte[0]);

  private final byte[] array;

  private Bytes(byte[] array) {
    this.array = array;
  }

  /** Wraps an array without copying it. The caller must not modify the array afterwards. */
  public static Bytes wrap(byte[] array) {
    return new Bytes(array);
  }

  public static Bytes copyOf(byte[] array) {
    return new Bytes(array.clone());
  }

  public static Bytes utf8(String text) {
    return new Bytes(text.getBytes(StandardCharsets.UTF_8));
  }

  /** Parses an even number of hexadecimal digits of any case. */
  public static Bytes hex(String hex) {
    return new Bytes(HexFormat.of().parseHex(hex));
  }

  public int length() {
    return array.length;
  }

  public boolean isEmpty() {
    return array.length == 0;
  }

  /** Returns the byte at {@code index}, from 0 to 255. */
  public int unsignedAt(int index) {
    return array[index] & 0xff;
  }

  public Bytes slice(int from, int to) {
    return new Bytes(Arrays.copyOfRange(array, from, to));
  }

  public byte[] toArray() {
    return array.clone();
  }

  /** Returns the internal array without a copy, for performance. It must never be modified. */
  public byte[] unsafeArray() {
    return array;
  }

  public String toUtf8() {
    return new String(array, StandardCharsets.UTF_8);
  }

  /** Returns hexadecimal digits in lower case. */
  public String toHex() {
    return HexFormat.of().formatHex(array);
  }

  @Override
  public int compareTo(Bytes other) {
    return Arrays.compareUnsigned(array, other.array);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Bytes bytes && Arrays.equals(array, bytes.array);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(array);
  }

  /** Returns at most 64 bytes in hexadecimal, for messages. Do not parse the result. */
  @Override
  public String toString() {
    return array.length <= 64 ? toHex() : slice(0, 64).toHex() + "…";
  }
}
