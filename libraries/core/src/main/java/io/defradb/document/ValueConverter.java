package io.defradb.document;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.text.HalfSurrogates;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Converts input to field values. Every route uses it: GraphQL, REST, files, backups, ingest and
 * the embedded API. A value is returned equal to its input, or rejected; only a decimal field
 * converts to another type, from a number to its digits.
 *
 * <p>Input is what JSON can express: null, {@link Boolean}, {@link String}, {@link NumberLiteral},
 * {@link Number}, {@link List}, and {@link Map} with strings as keys.
 */
public enum ValueConverter {
  /** For values that are stored. */
  EXACT,
  /**
   * For arguments of requests. It differs from {@link #EXACT} inside JSON, where an integer from
   * 2^53 on stays an integer: a filter can compare it with a field of kind Int.
   */
  ARGUMENT,
  /** For operands and results of computations. Floats are rounded to the nearest of their kind. */
  ROUNDING;

  private static final long CONSECUTIVE_DOUBLES_END = 1L << 53;

  /**
   * Converts the fields of one document, in the given order.
   *
   * @throws DefraException FIELD_NOT_FOUND, and the errors of {@link #field}
   */
  public Map<String, Value> document(@Nullable Object input, FieldKinds kinds) {
    if (!(input instanceof Map<?, ?> members)) {
      throw wrongType("object", input);
    }
    Map<String, Value> fields = new LinkedHashMap<>();
    members.forEach((key, member) -> {
      String name = (String) key;
      FieldKind kind = kinds.kindOf(name);
      if (kind == null) {
        throw new DefraException(
            ErrorCode.FIELD_NOT_FOUND, "the given field does not exist", "Name", name);
      }
      fields.put(name, field(name, kind, member));
    });
    return fields;
  }

  /** Converts the value of a field like {@link #value}. Errors name the field and the value. */
  public Value field(String name, FieldKind kind, @Nullable Object input) {
    try {
      return value(kind, input);
    } catch (DefraException rejected) {
      DefraException named = rejected.with("Field", name).with("Value", InputText.excerpt(input));
      String expected = expected(kind);
      throw rejected instanceof InexactValueException || expected == null
          ? named
          : named.with("Expected", expected);
    }
  }

  /** Describes the values of a kind whose errors, those of the Go node, do not explain them. */
  private static @Nullable String expected(FieldKind kind) {
    return switch (kind) {
      case ID -> "a DocID (declare the field as String for other identifiers)";
      case DATE_TIME -> "RFC 3339, such as 2026-01-31T12:00:00Z";
      case INT -> "an integer of 64 bits";
      case INT_ARRAY, NILLABLE_INT_ARRAY -> "a list of integers of 64 bits";
      default -> null;
    };
  }

  /**
   * Converts one value.
   *
   * @throws DefraException INVALID_VALUE, INVALID_DOC_ID
   */
  public Value value(FieldKind kind, @Nullable Object input) {
    if (input == null) {
      return Value.NULL;
    }
    FieldKind element = kind.element();
    if (element != null) {
      return items(kind, element, input);
    }
    return switch (kind) {
      case JSON -> json(input);
      case BOOLEAN -> bool(input);
      case INT -> new Value.Int(integer(input));
      case FLOAT64 -> new Value.Float64(float64(input));
      case FLOAT32 -> new Value.Float32(float32(input));
      case DATE_TIME -> new Value.Text(DateTimes.canonical(text(input)));
      case ID -> new Value.Text(DocIds.parse(text(input)).text());
      case BLOB -> new Value.Text(hex(text(input)));
      case DECIMAL -> new Value.Text(DecimalStrings.ofInput(isNumber(input) ? input : text(input)));
      default -> new Value.Text(text(input));
    };
  }

  private Value items(FieldKind kind, FieldKind element, Object input) {
    if (!(input instanceof List<?> items)) {
      throw wrongType("array", input);
    }
    List<Value> values = new ArrayList<>(items.size());
    for (Object item : items) {
      if (item == null && !kind.hasNillableElements()) {
        throw new InexactValueException(
            "a list of type " + kind.sdl() + " cannot contain null; leave the null out");
      }
      values.add(value(element, item));
    }
    return new Value.Items(values);
  }

  private Value json(@Nullable Object input) {
    if (input == null) {
      return Value.NULL;
    }
    if (input instanceof Map<?, ?> members) {
      SortedMap<String, Value> fields = new TreeMap<>(Utf8Order.INSTANCE);
      members.forEach((name, member) -> fields.put(text(name), json(member)));
      return new Value.Fields(fields);
    }
    if (input instanceof List<?> items) {
      List<Value> values = new ArrayList<>(items.size());
      items.forEach(item -> values.add(json(item)));
      return new Value.Items(values);
    }
    if (!isNumber(input)) {
      return input instanceof Boolean ? bool(input) : new Value.Text(text(input));
    }
    return this == ARGUMENT && isLargeInteger(input.toString())
        ? new Value.Int(integer(input))
        : new Value.Float64(float64(input));
  }

  private static boolean isLargeInteger(String number) {
    if (number.length() < 16 || number.length() > 20 || !JsonNumbers.isInteger(number)) {
      return false;
    }
    var integer = new BigInteger(number);
    return integer.bitLength() < Long.SIZE
        && Math.abs(integer.doubleValue()) >= CONSECUTIVE_DOUBLES_END;
  }

  private static Value bool(Object input) {
    if (input instanceof Boolean flag) {
      return Value.Bool.of(flag);
    }
    throw wrongType("bool", input);
  }

  private static String text(@Nullable Object input) {
    if (!(input instanceof String text)) {
      throw wrongType("string", input);
    }
    if (HalfSurrogates.occurIn(text)) {
      throw new InexactValueException(HalfSurrogates.REJECTION);
    }
    return text;
  }

  private static String hex(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (!HexFormat.isHexDigit(text.charAt(i))) {
        throw new DefraException(
            ErrorCode.INVALID_VALUE, "a Blob is written in hexadecimal digits, such as \"00ff\"");
      }
    }
    return text;
  }

  private static long integer(Object input) {
    if (input instanceof Long number) {
      return number;
    }
    boolean isLargeDouble =
        input instanceof Double number
            && Double.isFinite(number)
            && Math.abs(number) >= CONSECUTIVE_DOUBLES_END;
    return JsonNumbers.integer(
        isLargeDouble ? new BigDecimal((Double) input).toPlainString() : digits(input));
  }

  private double float64(Object input) {
    if (input instanceof Double number) {
      requireFinite(number);
      return number;
    }
    String digits = digits(input);
    double nearest = JsonNumbers.float64(digits);
    requireFinite(nearest);
    if (this != ROUNDING && !JsonNumbers.holds(nearest, digits)) {
      throw rounded(digits, "double", Decimals.messageText(nearest), "as a string");
    }
    return nearest;
  }

  private float float32(Object input) {
    if (input instanceof Float number) {
      requireFinite(number);
      return number;
    }
    String digits = digits(input);
    float nearest = JsonNumbers.float32(digits);
    requireFinite(nearest);

    if (this != ROUNDING && !JsonNumbers.holds(nearest, digits)) {
      throw rounded(digits, "single", Decimals.messageText(nearest), "in a Float64 field");
    }
    return nearest;
  }

  private static DefraException rounded(
      String digits, String precision, String nearest, String otherWay) {
    return new InexactValueException(
        InputText.excerpt(new NumberLiteral(digits))
            + " would become "
            + nearest
            + " in "
            + precision
            + " precision; round the number, or store it "
            + otherWay);
  }

  /**
   * Rejects NaN and infinite numbers, because peers and readers receive documents as JSON, which
   * cannot represent them.
   */
  public static void requireFinite(double number) {
    if (!Double.isFinite(number)) {
      throw new DefraException(
          ErrorCode.INVALID_VALUE,
          "not a finite number: it is NaN, infinite or too large for its type");
    }
  }

  private static String digits(Object input) {
    if (!isNumber(input)) {
      throw wrongType("number", input);
    }
    return input.toString();
  }

  private static boolean isNumber(Object input) {
    return input instanceof NumberLiteral || input instanceof Number;
  }

  /** Creates the error for input of another type, with the text of the Go node. */
  static DefraException wrongType(String wanted, @Nullable Object input) {
    return new DefraException(
        ErrorCode.INVALID_VALUE,
        "value doesn't contain " + wanted + "; it contains " + typeName(input));
  }

  private static String typeName(@Nullable Object input) {
    if (input == null || input instanceof Boolean) {
      return String.valueOf(input);
    }
    if (isNumber(input)) {
      return "number";
    }
    return input instanceof Map ? "object" : input instanceof List ? "array" : "string";
  }

  /** Returns the input that is converted to {@code value}. */
  public static @Nullable Object input(Value value) {
    return switch (value.type()) {
      case NULL -> null;
      case BOOL -> ((Value.Bool) value).value();
      case INT -> ((Value.Int) value).value();
      case FLOAT64 -> ((Value.Float64) value).value();
      case FLOAT32 -> ((Value.Float32) value).value();
      case TEXT -> ((Value.Text) value).value();
      case LIST -> {
        List<@Nullable Object> items = new ArrayList<>();
        ((Value.Items) value).values().forEach(item -> items.add(input(item)));
        yield items;
      }
      case MAP -> {
        Map<String, @Nullable Object> members = new LinkedHashMap<>();
        ((Value.Fields) value).values().forEach((name, item) -> members.put(name, input(item)));
        yield members;
      }
    };
  }
}
