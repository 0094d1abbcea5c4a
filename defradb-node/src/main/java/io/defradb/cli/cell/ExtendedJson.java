package io.defradb.cli.cell;

import io.defradb.document.FieldKind;
import io.defradb.document.NumberLiteral;
import io.defradb.document.ValueConverter;
import io.defradb.error.DefraException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A value in the extended JSON of MongoDB, relaxed or canonical. Types that a node does not have,
 * such as regular expressions, stay the objects that they are in the file.
 *
 * @param wrapper the type that the file names, such as {@code $date}; empty = none
 * @param plain the value for a field with a type
 * @param nested the value for a JSON field
 * @param written the value as it is in the file
 */
public record ExtendedJson(
    String wrapper, @Nullable Object plain, @Nullable Object nested, Object written) {
  private static final int UUID_BYTES = 16;

  /**
   * Reads the value of a field.
   *
   * @param isCertain whether the document is known to come from MongoDB. If not, a JSON field gets
   *     the value unchanged.
   */
  public static ExtendedJson read(Object value, boolean isCertain) {
    return new ExtendedJson(
        wrapperOf(value), plain(value, false), isCertain ? plain(value, true) : value, value);
  }

  /** Returns the type that a value names; empty if it is not the wrapper of a string or number. */
  static String wrapperOf(@Nullable Object value) {
    Object scalar = scalar(value);
    if (scalar == null || !(value instanceof Map<?, ?> object)) {
      return "";
    }
    boolean isUuid = object.containsKey("$binary") && scalar.toString().contains("-");
    return isUuid ? "$uuid" : String.valueOf(object.keySet().iterator().next());
  }

  /** Returns whether the stored value lacks a type that the file names. */
  public boolean isConverted() {
    return !wrapper.isEmpty() || !written.equals(nested);
  }

  /** Returns whether the node, which sorts the fields of objects by name, changes their order. */
  public boolean isReordered() {
    return isUnsorted(nested);
  }

  private static boolean isUnsorted(@Nullable Object value) {
    if (!(value instanceof Map<?, ?> object)) {
      return JsonInput.items(value).stream().anyMatch(ExtendedJson::isUnsorted);
    }
    List<String> names = object.keySet().stream().map(String::valueOf).toList();
    return !names.equals(names.stream().sorted().toList())
        || object.values().stream().anyMatch(ExtendedJson::isUnsorted);
  }

  /**
   * Removes the wrappers.
   *
   * @param isForJson whether numbers must be doubles. Other numbers are then wrapped.
   */
  private static @Nullable Object plain(@Nullable Object value, boolean isForJson) {
    Object scalar = value instanceof NumberLiteral ? value : scalar(value);
    if (isForJson && scalar instanceof NumberLiteral number && !isDouble(number)) {
      boolean isLong = value instanceof NumberLiteral && number.text().matches("-?\\d{1,19}");
      return isLong ? Map.of("$numberLong", number.text()) : value;
    }
    if (scalar != null) {
      return scalar;
    }
    if (value instanceof Map<?, ?> object) {
      Map<Object, @Nullable Object> fields = new LinkedHashMap<>();
      object.forEach((name, field) -> fields.put(name, plain(field, isForJson)));
      return fields;
    }
    if (value instanceof List<?> array) {
      List<@Nullable Object> items = new ArrayList<>();
      array.forEach(item -> items.add(plain(item, isForJson)));
      return items;
    }
    return value;
  }

  /** Returns the string or number in a wrapper; {@code null} if the value is not such a wrapper. */
  private static @Nullable Object scalar(@Nullable Object value) {
    if (!(value instanceof Map<?, ?> object) || object.size() != 1) {
      return null;
    }
    Map.Entry<?, ?> only = object.entrySet().iterator().next();
    Object content = only.getValue();
    return switch (String.valueOf(only.getKey())) {
      case "$oid", "$symbol", "$uuid", "$numberDecimal" ->
          content instanceof String ? content : null;
      case "$numberInt", "$numberLong", "$numberDouble" ->
          content instanceof String digits ? new NumberLiteral(digits) : null;
      case "$date" -> content instanceof String ? content : date(content);
      case "$binary" -> binary(content);
      default -> null;
    };
  }

  /** Returns {@code null} for a year outside 0 to 9999, which RFC 3339 does not have. */
  private static @Nullable String date(@Nullable Object content) {
    Object millis = content instanceof NumberLiteral ? content : scalar(content);
    if (!(millis instanceof NumberLiteral number && number.text().matches("-?\\d{1,18}"))) {
      return null;
    }
    String text = Instant.ofEpochMilli(Long.parseLong(number.text())).toString();
    return Character.isDigit(text.charAt(0)) ? text : null;
  }

  /** Converts generic binary data to hexadecimal digits, and a UUID to its usual text. */
  private static @Nullable String binary(@Nullable Object content) {
    if (!(JsonInput.get(content, "base64") instanceof String base64)
        || !(JsonInput.get(content, "subType") instanceof String subtype)) {
      return null;
    }
    byte[] bytes;
    try {
      bytes = Base64.getDecoder().decode(base64);
    } catch (IllegalArgumentException notBase64) {
      return null;
    }
    if (subtype.matches("0?4") && bytes.length == UUID_BYTES) {
      ByteBuffer halves = ByteBuffer.wrap(bytes);
      return new UUID(halves.getLong(), halves.getLong()).toString();
    }
    return subtype.matches("00?") ? HexFormat.of().formatHex(bytes) : null;
  }

  private static boolean isDouble(NumberLiteral number) {
    try {
      ValueConverter.EXACT.value(FieldKind.FLOAT64, number);
      return true;
    } catch (DefraException inexact) {
      return false;
    }
  }
}
