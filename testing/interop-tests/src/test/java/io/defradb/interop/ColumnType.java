package io.defradb.interop;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.LocalDate;
import java.time.LocalTime;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A type of PostgreSQL with random values, which are written as PostgreSQL reads them.
 *
 * @param normalized an expression of a column {@code %s} that is equal in the original table and in
 *     its copy, whose column may have another type. It never rounds
 * @param ordinary makes values that must arrive
 * @param extreme values that the sink may reject
 */
record ColumnType(
    String sql, String normalized, Function<Random, String> ordinary, List<String> extreme) {
  /** Creates the types that are not built in. */
  static final String DEFINITIONS =
      "CREATE EXTENSION hstore; CREATE TYPE mood AS ENUM ('sad', 'ok', 'very happy')";

  private static final String JSON = "to_jsonb(%s)";
  private static final List<String> WORDS =
      List.of(
          "",
          " ",
          "null",
          "true",
          "007",
          "1e3",
          "-0",
          "-1.5",
          "Grüße",
          "東京",
          "😀",
          "a'b",
          "a\"b",
          "a\\b",
          "x\ny\t",
          "{\"a\":1}",
          "[1]",
          "2024-02-29",
          "00ff",
          "%_,{}");
  private static final String[] EXTREME_JSON = {
    "{\"n\": 1234567890123456.78}",
    "[9007199254740993]",
    "12345678901234567890123",
    "[1e400]",
    "null"
  };

  static final List<ColumnType> ALL =
      List.of(
          of("smallint", "%s::numeric", random -> integer(random, 16)),
          of("integer", "%s::numeric", random -> integer(random, 32)),
          of("bigint", "%s::numeric", random -> integer(random, 64)),
          of(
              "real",
              "%s::float8",
              random -> "" + (float) real(random, 30),
              "1e-45",
              "3.4028235e38",
              "NaN",
              "Infinity"),
          of(
              "float8",
              "%s::float8",
              random -> "" + real(random, 300),
              "5e-324",
              "NaN",
              "-Infinity"),
          of("numeric(12,2)", "trim_scale(%s::numeric)", random -> decimal(random, 36, 2), "NaN"),
          of(
              "numeric",
              "trim_scale(%s::numeric)",
              random -> decimal(random, 130, random.nextInt(30))),
          of("boolean", "%s::boolean", random -> "" + random.nextBoolean()),
          of("text", "%s::text", ColumnType::text),
          of("varchar(20)", "%s::text", random -> pick(random, WORDS)),
          of("char(12)", "%s::bpchar", random -> pick(random, WORDS)),
          of("mood", "%s::text", random -> pick(random, List.of("sad", "ok", "very happy"))),
          of("uuid", "%s::uuid", ColumnType::uuid),
          of("inet", "%s::inet", random -> "10.0." + random.nextInt(256) + ".1/24", "::1"),
          of(
              "bytea",
              "%s::bytea",
              random -> "\\x" + hex(random, isLarge(random) ? 5000 : random.nextInt(9))),
          of(
              "date",
              "%s::timestamptz",
              ColumnType::date,
              "infinity",
              "-infinity",
              "10000-01-01",
              "0001-01-01",
              "0044-03-15 BC"),
          of(
              "timestamp",
              "%s::timestamptz",
              ColumnType::timestamp,
              "infinity",
              "-infinity",
              "9999-12-31 23:59:59.999999",
              "1500-02-20 12:00"),
          of(
              "timestamptz",
              "%s::timestamptz",
              random -> timestamp(random) + "+05:30",
              "infinity",
              "-infinity",
              "0001-01-01 00:00Z"),
          of("time", "%s::time", ColumnType::time, "24:00:00"),
          of(
              "interval",
              "%s::interval",
              random -> random.nextInt(30) + " mons -3 days " + time(random)),
          of("json", JSON, ColumnType::json, EXTREME_JSON),
          of("jsonb", JSON, ColumnType::json, EXTREME_JSON),
          of("hstore", JSON, random -> "a=>NULL, \"b c\"=>" + quoted(text(random))),
          of(
              "integer[]",
              "%s::bigint[]",
              random -> array(random, anyLength(random), () -> integer(random, 32))),
          of(
              "bigint[]",
              "%s::bigint[]",
              random -> array(random, anyLength(random), () -> integer(random, 64))),
          of(
              "float8[]",
              "%s::float8[]",
              random -> array(random, random.nextInt(4), () -> "" + real(random, 9))),
          of(
              "numeric[]",
              "%s::numeric[]",
              random -> array(random, random.nextInt(4), () -> decimal(random, 80, 4))),
          of(
              "boolean[]",
              "%s::boolean[]",
              random -> array(random, random.nextInt(4), () -> "" + random.nextBoolean())),
          of(
              "text[]",
              "%s::text[]",
              random ->
                  array(
                      random,
                      anyLength(random),
                      () -> quoted(pick(random, WORDS) + hex(random, 4)))),
          of(
              "uuid[]",
              "%s::uuid[]",
              random -> array(random, anyLength(random), () -> uuid(random))));

  static ColumnType named(String sql) {
    return ALL.stream().filter(type -> type.sql.equals(sql)).findFirst().orElseThrow();
  }

  static <T> T pick(Random random, List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  /** Returns a value as an SQL expression. */
  String literal(String value) {
    return "'" + value.replace("'", "''") + "'::" + sql;
  }

  private static ColumnType of(
      String sql, String normalized, Function<Random, String> ordinary, String... extreme) {
    return new ColumnType(sql, normalized, ordinary, List.of(extreme));
  }

  /**
   * Returns whether a value is to be so large that PostgreSQL stores it outside its row (TOAST).
   */
  private static boolean isLarge(Random random) {
    return random.nextInt(8) == 0;
  }

  private static String integer(Random random, int bits) {
    long min = Long.MIN_VALUE >> (64 - bits);
    long any = random.nextLong() >> (64 - bits);
    return "" + pick(random, List.of(min, -(min + 1), 0L, any, any, any % 100));
  }

  private static double real(Random random, int exponentMax) {
    return random.nextGaussian() * Math.pow(10, random.nextInt(-exponentMax, exponentMax));
  }

  private static String decimal(Random random, int bits, int scale) {
    var number = new BigDecimal(new BigInteger(random.nextInt(bits), random), scale);
    return (random.nextBoolean() ? number : number.negate()).toPlainString();
  }

  private static String text(Random random) {
    return pick(random, WORDS) + (isLarge(random) ? hex(random, random.nextInt(2000, 8000)) : "");
  }

  private static String hex(Random random, int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return HexFormat.of().formatHex(bytes);
  }

  private static String uuid(Random random) {
    return new UUID(random.nextLong(), random.nextLong()).toString();
  }

  private static String date(Random random) {
    return LocalDate.ofEpochDay(random.nextInt(-40_000, 120_000)).toString();
  }

  private static String time(Random random) {
    long unit = pick(random, List.of(1_000L, 1_000_000L, 60_000_000_000L));
    return LocalTime.ofNanoOfDay(random.nextLong(86_400_000_000_000L) / unit * unit).toString();
  }

  private static String timestamp(Random random) {
    return date(random) + " " + time(random);
  }

  /** Returns any JSON but {@code null}, which is one of the extreme values. */
  private static String json(Random random) {
    String json = json(random, 2);
    return json.equals("null") ? "[null]" : json;
  }

  private static String json(Random random, int depth) {
    return switch (random.nextInt(depth == 0 ? 4 : 8)) {
      case 0 -> pick(random, List.of("null", "true", "{}", "[]", "19.99", "7e-5", "1e21"));
      case 1 -> integer(random, 50);
      case 2, 3 -> quoted(text(random)).replace("\n", "\\n").replace("\t", "\\t");
      case 4 -> "[" + json(random, depth - 1) + ", " + json(random, depth - 1) + "]";
      default ->
          "{\"b\": " + json(random, depth - 1) + ", \"ä a\": " + json(random, depth - 1) + "}";
    };
  }

  private static String quoted(String text) {
    return '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
  }

  /**
   * Debezium fails on large arrays of floats, decimals and booleans: it has no placeholder for
   * them.
   */
  private static int anyLength(Random random) {
    return random.nextInt(24) == 0 ? 700 : random.nextInt(4);
  }

  private static String array(Random random, int length, Supplier<String> element) {
    return Stream.generate(() -> random.nextInt(10) == 0 ? "NULL" : element.get())
        .limit(length)
        .collect(Collectors.joining(",", "{", "}"));
  }
}
