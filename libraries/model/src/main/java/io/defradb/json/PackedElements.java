package io.defradb.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.DecimalNode;
import com.fasterxml.jackson.databind.node.IntNode;
import com.fasterxml.jackson.databind.node.LongNode;
import java.math.BigDecimal;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.RandomAccess;
import org.jspecify.annotations.Nullable;

/**
 * A memory-saving list behind a Jackson array node, which stores the elements of a numeric JSON
 * array as primitives. While all are numbers of at most 18 digits, they are stored in arrays of
 * primitives, and a node is created for each access. Any other element, and any change other than
 * appending, turns them into an ordinary list. Not thread-safe while it is changed.
 */
final class PackedElements extends AbstractList<JsonNode> implements RandomAccess {
  private static final int DIGITS_MAX = 18;
  private static final int SCALE_MAX = 120;
  private static final int FIRST_CAPACITY = 8;

  private static final byte INT = Byte.MIN_VALUE;
  private static final byte LONG = Byte.MIN_VALUE + 1;

  private static final long[] NO_VALUES = {};
  private static final byte[] NO_FORMS = {};

  /** The integers, and the unscaled values of decimals. */
  private long[] values = NO_VALUES;

  /** For each value {@link #INT}, {@link #LONG}, or the scale of a decimal. */
  private byte[] forms = NO_FORMS;

  private int count;
  private @Nullable List<JsonNode> unpacked;

  @Override
  public int size() {
    return unpacked == null ? count : unpacked.size();
  }

  @Override
  public JsonNode get(int index) {
    if (unpacked != null) {
      return unpacked.get(index);
    }
    long value = values[Objects.checkIndex(index, count)];
    return switch (forms[index]) {
      case INT -> IntNode.valueOf((int) value);
      case LONG -> LongNode.valueOf(value);
      default -> DecimalNode.valueOf(BigDecimal.valueOf(value, forms[index]));
    };
  }

  @Override
  public void add(int index, JsonNode element) {
    if (unpacked != null || index != count || !pack(element)) {
      unpack().add(index, element);
    }
    modCount++;
  }

  @Override
  public JsonNode set(int index, JsonNode element) {
    return unpack().set(index, element);
  }

  @Override
  public JsonNode remove(int index) {
    modCount++;
    return unpack().remove(index);
  }

  /** Appends a number. Returns false if the element cannot be stored in the arrays. */
  private boolean pack(JsonNode element) {
    if (element.isInt() || element.isLong()) {
      append(element.longValue(), element.isInt() ? INT : LONG);
      return true;
    }
    if (!element.isBigDecimal()) {
      return false;
    }
    BigDecimal decimal = element.decimalValue();
    int scale = decimal.scale();
    if (decimal.precision() > DIGITS_MAX || scale < -SCALE_MAX || scale > SCALE_MAX) {
      return false;
    }
    append(decimal.scaleByPowerOfTen(scale).longValue(), (byte) scale);
    return true;
  }

  private void append(long value, byte form) {
    if (count == values.length) {
      int capacity = Math.max(FIRST_CAPACITY, count + count / 2);
      values = Arrays.copyOf(values, capacity);
      forms = Arrays.copyOf(forms, capacity);
    }
    values[count] = value;
    forms[count++] = form;
  }

  private List<JsonNode> unpack() {
    if (unpacked == null) {
      unpacked = count == 0 ? new ArrayList<>() : new ArrayList<>(this);
      values = NO_VALUES;
      forms = NO_FORMS;
    }
    return unpacked;
  }
}
