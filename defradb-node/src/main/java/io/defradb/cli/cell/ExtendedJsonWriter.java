package io.defradb.cli.cell;

import io.defradb.document.DateTimes;
import io.defradb.document.FieldKind;
import io.defradb.document.NumberLiteral;
import io.defradb.error.DefraException;
import io.defradb.text.NumberText;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Converts values to the extended JSON of MongoDB. A value gets the type that {@link MongoTypes}
 * has stored if it still fits that type, and otherwise the type of its field.
 *
 * @param isCanonical whether numbers and dates name their types, too
 */
public record ExtendedJsonWriter(boolean isCanonical) {
  private static final int DOUBLE_DIGITS_MAX = 17;

  /** Matches the text of an ObjectId. */
  public static final Pattern OBJECT_ID = Pattern.compile("[0-9a-f]{24}");

  private static final Pattern HEX = Pattern.compile("[0-9a-f]*");
  private static final Pattern INTEGER = Pattern.compile("-?\\d+");

  private static final Pattern UUID =
      Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");
  private static final Pattern NUMBER =
      Pattern.compile("-?(\\d+(\\.\\d+)?([eE][-+]?\\d+)?|Infinity|NaN)");

  /**
   * Converts a document.
   *
   * @param document its values by field, as JSON input
   */
  public Map<String, @Nullable Object> document(List<Field> fields, Object document) {
    Object types = JsonInput.get(document, MongoTypes.FIELD.name());
    Map<String, @Nullable Object> object = new LinkedHashMap<>();
    for (Field field : fields) {
      Object value = JsonInput.get(document, field.name());
      Object type = JsonInput.get(types, field.name());
      boolean wasMissing =
          value == null && types != null && type == null && field.defaultValue() == null;
      if (!wasMissing) {
        object.put(field.name(), restore(type, value, write(field, value)));
      }
    }
    return object;
  }

  /**
   * Applies stored types to a value.
   *
   * @param usual the value in the type of its field
   */
  private @Nullable Object restore(
      @Nullable Object type, @Nullable Object value, @Nullable Object usual) {
    if (type instanceof Map && value instanceof Map<?, ?> object) {
      Map<Object, @Nullable Object> fields = new LinkedHashMap<>();
      object.forEach(
          (name, it) -> fields.put(name, restore(JsonInput.get(type, name.toString()), it, it)));
      return fields;
    }
    if (type instanceof List<?> types
        && value instanceof List<?> array
        && (types.size() == 1 || types.size() == array.size())) {
      List<@Nullable Object> items = new ArrayList<>();
      for (int i = 0; i < array.size(); i++) {
        items.add(
            restore(types.get(i % types.size()), array.get(i), JsonInput.items(usual).get(i)));
      }
      return items;
    }
    if (type instanceof String name
        && value != null
        && (value instanceof String || value instanceof NumberLiteral)) {
      Object typed = scalar(name, value.toString());
      return typed == null ? usual : typed;
    }
    return usual;
  }

  /** Returns a string or number in a type; {@code null} if it does not fit. */
  private @Nullable Object scalar(String type, String text) {
    boolean isLong =
        INTEGER.matcher(text).matches() && new BigInteger(text).bitLength() < Long.SIZE;
    return switch (type) {
      case MongoTypes.STRING -> text;
      case "$symbol" -> Map.of(type, text);
      case "$oid" ->
          OBJECT_ID.matcher(text.toLowerCase(Locale.ROOT)).matches() ? Map.of(type, text) : null;
      case "$uuid" -> UUID.matcher(text).matches() ? binary(text.replace("-", ""), "04") : null;
      case "$binary" -> write(FieldKind.BLOB, text);
      case "$date" -> isDate(text) ? write(FieldKind.DATE_TIME, text) : null;
      case "$numberInt" ->
          isLong ? write(FieldKind.INT, new NumberLiteral(new BigInteger(text).toString())) : null;
      case "$numberLong" -> isLong ? Map.of(type, text) : null;
      case "$numberDecimal" -> NUMBER.matcher(text).matches() ? Map.of(type, text) : null;
      case "$numberDouble" ->
          NUMBER.matcher(text).matches()
                  && NumberText.isNumber(text)
                  && !(isCanonical && exceedsDouble(text))
              ? write(FieldKind.FLOAT64, text)
              : null;
      default -> null;
    };
  }

  private static boolean exceedsDouble(String number) {
    return new BigDecimal(number).stripTrailingZeros().precision() > DOUBLE_DIGITS_MAX;
  }

  private static boolean isDate(String text) {
    try {
      DateTimes.canonical(text);
      return true;
    } catch (DefraException invalid) {
      return false;
    }
  }

  private @Nullable Object write(Field field, @Nullable Object value) {
    if (value instanceof String text && field.isDecimal()) {
      return Map.of("$numberDecimal", text);
    }
    if (value instanceof String text
        && field.name().equals("_id")
        && OBJECT_ID.matcher(text).matches()) {
      return Map.of("$oid", text);
    }
    return write(field.kind(), value);
  }

  private @Nullable Object write(FieldKind kind, @Nullable Object value) {
    FieldKind element = kind.element();
    if (value == null) {
      return null;
    }
    if (element != null) {
      List<@Nullable Object> items = new ArrayList<>();
      JsonInput.items(value).forEach(item -> items.add(write(element, item)));
      return items;
    }
    String text = value.toString();
    return switch (kind) {
      case INT -> isCanonical ? Map.of(integerType(text), text) : value;
      case FLOAT64, FLOAT32 -> {
        String digits = INTEGER.matcher(text).matches() && text.length() < 16 ? text + ".0" : text;
        yield isCanonical ? Map.of("$numberDouble", digits) : new NumberLiteral(digits);
      }
      case DATE_TIME -> Map.of("$date", date(text));
      case BLOB ->
          text.length() % 2 == 0 && HEX.matcher(text).matches() ? binary(text, "00") : value;
      default -> value;
    };
  }

  private static String integerType(String digits) {
    long number = Long.parseLong(digits);
    return number == (int) number ? "$numberInt" : "$numberLong";
  }

  /** Returns milliseconds only if they lose neither an offset nor a finer fraction. */
  private Object date(String text) {
    Instant instant = DateTimes.instant(text);
    boolean isMillis = text.endsWith("Z") && instant.getNano() % 1_000_000 == 0;
    return isMillis && (isCanonical || instant.isBefore(Instant.EPOCH))
        ? Map.of("$numberLong", Long.toString(instant.toEpochMilli()))
        : text;
  }

  private static Object binary(String hex, String subtype) {
    String base64 = Base64.getEncoder().encodeToString(HexFormat.of().parseHex(hex));
    return Map.of("$binary", new TreeMap<>(Map.of("base64", base64, "subType", subtype)));
  }
}
