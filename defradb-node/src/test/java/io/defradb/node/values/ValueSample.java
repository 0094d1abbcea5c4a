package io.defradb.node.values;

import com.fasterxml.jackson.core.io.NumberOutput;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.defradb.document.FieldKind;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.MathContext;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A value for a field, and what must become of it. Expectations come from Jackson, {@code
 * java.math} and {@code java.time}, not from the product.
 *
 * @param json the value as JSON; keys of objects are also GraphQL names
 * @param object the value as a Java program gives it
 * @param returned the JSON that must be returned; null if the value must be rejected
 */
record ValueSample(
    FieldKind kind, String json, @Nullable Object object, @Nullable String returned) {
  static final ObjectMapper JSON =
      new ObjectMapper().enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS);

  private static final String DOC_ID = "\"bae-0a24cf29-b2c2-5861-9d00-abd6250c475d\"";
  private static final List<String> OF_EACH_TYPE = List.of("7", "\"7\"", "true", "{\"a\":1}");

  static String field(FieldKind kind) {
    return "f" + kind.name();
  }

  String field() {
    return field(kind);
  }

  /** Returns the limits of each kind, and values of the wrong kind. */
  static List<ValueSample> boundaries() {
    var all = new ArrayList<ValueSample>();
    accept(all, FieldKind.INT, "0 2147483648 9007199254740993 9223372036854775807");
    accept(all, FieldKind.INT, "-9223372036854775808 null");
    reject(all, FieldKind.INT, "19.99 1e-1 9223372036854775808 1e19 1e999999999");
    accept(all, FieldKind.FLOAT64, "7e-05 1.23456789E7 3e-1 7e23 4.94e-322 1.7976931348623157e308");
    accept(all, FieldKind.FLOAT64, "9007199254740992 1234567890123456800 2.0 -0.0");
    reject(all, FieldKind.FLOAT64, "1e309 1e-400 9007199254740993 1234567890123456768");
    reject(all, FieldKind.FLOAT64, "3.14159265358979323846 90071992547409.93");
    all.add(of(FieldKind.FLOAT64, "0.10000000000000001", "0.1"));
    all.add(of(FieldKind.FLOAT64, "2.82879384806159008E17", "282879384806159000"));
    accept(all, FieldKind.FLOAT32, "0.1 16777216 3.4028235e38 1e-45");
    reject(all, FieldKind.FLOAT32, "16777217 0.123456789 3.5e38 1e-46");
    all.add(of(FieldKind.FLOAT32, "0.10000000149011612", "0.1"));
    all.add(of(FieldKind.FLOAT32, "9.118671999999999E21", "9.118672e21"));
    accept(
        all, FieldKind.STRING, "\"\" \"\\u0000\" \"\\ud83d\\ude00\\u2028<\\ufffd\" \"\\\\ud800\"");
    reject(all, FieldKind.STRING, "\"a\\ud83d\" \"\\ude00\\ud83d\" 4930123456789");
    reject(all, FieldKind.BOOLEAN, "\"False\" \"true\" 0");
    accept(all, FieldKind.DATE_TIME, "\"0001-01-01T00:00:00Z\" \"0000-01-01T00:00:00+18:00\"");
    accept(all, FieldKind.DATE_TIME, "\"9999-12-31T23:59:59.999999999-12:00\"");
    reject(all, FieldKind.DATE_TIME, "\"2026-01-31T12:00:00.1234567891Z\" \"2026-01-31\"");
    reject(all, FieldKind.DATE_TIME, "\"+10000-01-01T00:00:00Z\" \"2026-01-31T12:00:00+24:60\"");
    accept(all, FieldKind.BLOB, "\"\" \"00fF\"");
    reject(all, FieldKind.BLOB, "\"hello\" \"AQID\" \"0x00\"");
    accept(all, FieldKind.ID, DOC_ID);
    reject(all, FieldKind.ID, "\"550e8400-e29b-41d4-a716-446655440000\"");
    accept(
        all, FieldKind.JSON, "{\"a\":[1,7e-05,null,{\"b\":9007199254740992}]} [] {} \"{}\" 1e21");
    reject(all, FieldKind.JSON, "{\"id\":1234567890123456789} [[9007199254740993]] [1e309]");
    reject(all, FieldKind.JSON, "{\"a\":[12345678901234567890.12]} [\"\\ud800\"] 1e-400");
    for (FieldKind kind : FieldKind.ofSchemas()) {
      if (kind.isArray()) {
        accept(all, kind, "[]");
        all.add(of(kind, "[null]", kind.hasNillableElements() ? "[null]" : null));
        reject(all, kind, kind.element() == FieldKind.STRING ? "[7]" : "[\"7\"]");
      } else if (kind != FieldKind.JSON) {
        OF_EACH_TYPE.stream().filter(it -> !fits(kind, it)).forEach(it -> reject(all, kind, it));
      }
    }
    return all;
  }

  private static boolean fits(FieldKind kind, String json) {
    return switch (kind) {
      case INT, FLOAT32, FLOAT64 -> json.equals("7");
      case STRING, BLOB -> json.equals("\"7\"");
      case BOOLEAN -> json.equals("true");
      default -> false;
    };
  }

  private static void accept(List<ValueSample> all, FieldKind kind, String values) {
    Stream.of(values.split(" ")).forEach(json -> all.add(of(kind, json, json)));
  }

  private static void reject(List<ValueSample> all, FieldKind kind, String values) {
    Stream.of(values.split(" ")).forEach(json -> all.add(of(kind, json, null)));
  }

  private static ValueSample of(FieldKind kind, String json, @Nullable String returned) {
    try {
      boolean isDouble = json.endsWith("E17"); // as a BigDecimal, it would be an integer
      return new ValueSample(
          kind,
          json,
          isDouble ? Double.valueOf(json) : JSON.readValue(json, Object.class),
          returned);
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  static ValueSample random(FieldKind kind, Random random) {
    FieldKind element = kind.element();
    if (element != null) {
      return list(
          kind,
          Stream.generate(() ->
                  random.nextInt(8) == 0
                      ? of(element, "null", kind.hasNillableElements() ? "null" : null)
                      : random(element, random))
              .limit(random.nextInt(4))
              .toList());
    }
    return switch (kind) {
      case BOOLEAN -> equal(kind, String.valueOf(random.nextBoolean()));
      case INT -> integer(random);
      case FLOAT64 -> float64(kind, random);
      case FLOAT32 -> float32(random);
      case DATE_TIME -> time(random);
      case BLOB -> blob(random);
      case ID -> equal(kind, DOC_ID);
      case JSON -> json(random, 0);
      default -> string(kind, random);
    };
  }

  private static ValueSample equal(FieldKind kind, String json) {
    return of(kind, json, json);
  }

  private static ValueSample list(FieldKind kind, List<ValueSample> items) {
    boolean isAccepted = items.stream().allMatch(item -> item.returned != null);
    return new ValueSample(
        kind,
        items.stream().map(ValueSample::json).collect(Collectors.joining(",", "[", "]")),
        items.stream().map(ValueSample::object).toList(),
        isAccepted
            ? items.stream().map(ValueSample::returned).collect(Collectors.joining(",", "[", "]"))
            : null);
  }

  private static ValueSample integer(Random random) {
    BigInteger number = new BigInteger(1 + random.nextInt(68), random);
    number = random.nextBoolean() ? number : number.negate();
    return random.nextInt(8) == 0
        ? of(FieldKind.INT, number + ".5", null)
        : of(FieldKind.INT, number.toString(), number.bitLength() < 64 ? number.toString() : null);
  }

  private static ValueSample float64(FieldKind kind, Random random) {
    double number =
        random.nextBoolean()
            ? (random.nextDouble() - 0.5) * Math.pow(10, random.nextInt(-25, 25))
            : Double.longBitsToDouble(random.nextLong(1L << 52, 0x7ffL << 52));
    String shortest = NumberOutput.toString(number, true);
    return switch (random.nextInt(5)) {
      case 0 -> new ValueSample(kind, Double.toString(number), number, shortest);
      case 1 -> new ValueSample(kind, printed(number, 17), number, shortest);
      case 2 ->
          equal(kind, random.nextLong(1_000_000_000_000_000L) + "e" + random.nextInt(-99, 99));
      case 3 -> {
        long integer = random.nextLong() >> random.nextInt(16);
        var returned = new BigDecimal(NumberOutput.toString((double) integer, true));
        boolean isEqual = returned.compareTo(BigDecimal.valueOf(integer)) == 0;
        yield of(kind, "" + integer, isEqual ? "" + integer : null);
      }
      default -> of(kind, "0." + new BigInteger(100, random).setBit(100) + "1", null);
    };
  }

  private static ValueSample float32(Random random) {
    float number = Float.intBitsToFloat(random.nextInt(1 << 23, 0xff << 23));
    String shortest = NumberOutput.toString(number, true);
    FieldKind kind = FieldKind.FLOAT32;
    return switch (random.nextInt(4)) {
      case 0 -> new ValueSample(kind, Float.toString(number), number, shortest);
      case 1 -> new ValueSample(kind, printed(number, 9), number, shortest);
      case 2 -> new ValueSample(kind, Double.toString(number), (double) number, shortest);
      default -> {
        double between = number + Math.ulp(number) / 3.0;
        yield new ValueSample(kind, Double.toString(between), between, null);
      }
    };
  }

  /** Prints a number like {@code %e} of C, which rounds its exact value. */
  private static String printed(double number, int digits) {
    BigDecimal rounded = new BigDecimal(number).round(new MathContext(digits));
    return rounded.unscaledValue() + "e" + -rounded.scale();
  }

  private static ValueSample time(Random random) {
    Instant instant =
        Instant.ofEpochSecond(
            random.nextLong(-62_000_000_000L, 253_000_000_000L),
            random.nextBoolean() ? 0 : random.nextInt(1_000_000_000));
    OffsetDateTime time = instant.atOffset(ZoneOffset.ofTotalSeconds(900 * random.nextInt(-4, 5)));
    String json = "\"" + DateTimeFormatter.ISO_OFFSET_DATE_TIME.format(time) + "\"";
    boolean isUtc = time.getOffset().equals(ZoneOffset.UTC);
    return new ValueSample(FieldKind.DATE_TIME, json, isUtc ? instant : time, json);
  }

  private static ValueSample blob(Random random) {
    byte[] bytes = new byte[random.nextInt(9)];
    random.nextBytes(bytes);
    String json = "\"" + HexFormat.of().formatHex(bytes) + "\"";
    return new ValueSample(FieldKind.BLOB, json, bytes, json);
  }

  private static ValueSample string(FieldKind kind, Random random) {
    var text = new StringBuilder();
    for (int i = random.nextInt(6); i > 0; i--) {
      int[] ends = {0x80, 0x800, 0x10000, 0x110000};
      text.appendCodePoint(random.nextInt(ends[random.nextInt(ends.length)]));
    }
    var json = new StringBuilder("\"");
    text.chars().forEach(c -> json.append("\\u").append(HexFormat.of().toHexDigits((char) c)));
    boolean isUnicode = text.codePoints().noneMatch(c -> c >= 0xd800 && c <= 0xdfff);
    return of(kind, json + "\"", isUnicode ? json + "\"" : null);
  }

  private static ValueSample json(Random random, int depth) {
    FieldKind kind = FieldKind.JSON;
    return switch (random.nextInt(depth < 3 ? 5 : 3)) {
      case 0, 1 -> float64(kind, random);
      case 2 -> string(kind, random);
      case 3 -> list(kind, List.of(json(random, depth + 1), json(random, depth + 1)));
      default -> {
        ValueSample member = json(random, depth + 1);
        yield new ValueSample(
            kind,
            "{\"k\":" + member.json + "}",
            Map.of("k", Objects.requireNonNull(member.object)),
            member.returned == null ? null : "{\"k\":" + member.returned + "}");
      }
    };
  }
}
