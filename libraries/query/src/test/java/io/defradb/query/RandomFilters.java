package io.defradb.query;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Generates the values and filters of {@link FilterOracleTest}, each filter also as SQL. */
final class RandomFilters {
  /**
   * Letters with irregular cases, and characters that are special in other pattern languages. The
   * Turkish letters are missing, because SQL has no rule that accepts two languages at once.
   */
  private static final List<String> LETTERS =
      List.of(
          "a", "a", "A", "b", "s", "S", "ß", "ẞ", "σ", "ς", "Σ", "я", "Я", "𐐀", "𐐨", "ﬁ", "f",
          "I", "語", "😀", "_", "%", "\\", ".", "\n");

  private static final Map<String, String> ORDERS =
      Map.of("_gt", ">", "_ge", ">=", "_lt", "<", "_le", "<=");

  private final Random random;

  /** A filter as JSON, and the same condition in SQL, where it is never unknown. */
  record Both(Object filter, String sql) {
    Both below(String key) {
      return new Both(Map.of(key, filter), sql);
    }
  }

  RandomFilters(Random random) {
    this.random = random;
  }

  @Nullable String text() {
    if (random.nextInt(8) == 0) {
      return null;
    }
    var text = new StringBuilder();
    for (int length = random.nextInt(7); length > 0; length--) {
      text.append(oneOf(LETTERS));
    }
    return text.toString();
  }

  @Nullable Integer number() {
    return random.nextInt(8) == 0 ? null : random.nextInt(7) - 3;
  }

  /** Returns a filter on the documents, which are the rows {@code d} in SQL. */
  Both ofDocument() {
    return combined(2, this::onField);
  }

  private Both onField() {
    return switch (random.nextInt(9)) {
      case 0, 1 -> onText("d.s").below("s");
      case 2 -> onNumber("d.n").below("n");
      case 3 -> onText("d.s").below("s").below("j");
      case 4 -> quantified("tags", onText("e.v")).below("tags");
      case 5 -> onTextOrder("d.s", nonNullText()).below("s");
      case 6 -> quantified("tags", onTextOrder("e.v", nonNullText())).below("tags");
      default -> quantified("lines", combined(1, this::onLine)).below("lines").below("j");
    };
  }

  private Both onLine() {
    return switch (random.nextInt(3)) {
      case 0 -> onText("e.name").below("name");
      case 1 -> onNumber("e.qty").below("qty");
      default -> onNumber("e.height").below("height").below("size");
    };
  }

  private Both combined(int depth, Supplier<Both> leaves) {
    int kind = depth == 0 ? -1 : random.nextInt(6);
    if (kind == 0) {
      Both part = combined(depth - 1, leaves);
      return new Both(part.filter(), "NOT (" + part.sql() + ")").below("_not");
    }
    if (kind != 1 && kind != 2) {
      return leaves.get();
    }
    boolean isAnd = kind == 1;
    var filters = new ArrayList<Object>();
    var sql = new StringBuilder(isAnd ? "TRUE" : "FALSE");
    for (int parts = 1 + random.nextInt(3); parts > 0; parts--) {
      Both part = combined(depth - 1, leaves);
      filters.add(part.filter());
      sql.append(isAnd ? " AND (" : " OR (").append(part.sql()).append(')');
    }
    return new Both(filters, sql.toString()).below(isAnd ? "_and" : "_or");
  }

  private Both quantified(String table, Both element) {
    String quantifier = oneOf(List.of("_any", "_all", "_none"));
    String sql =
        "d.has_%s AND %s EXISTS (SELECT 1 FROM %s e WHERE e.doc = d.id AND %s (%s))"
            .formatted(
                table,
                quantifier.equals("_any") ? "" : "NOT",
                table,
                quantifier.equals("_all") ? "NOT" : "",
                element.sql());
    return new Both(element.filter(), sql).below(quantifier);
  }

  private Both onText(String column) {
    if (random.nextInt(5) == 0) {
      return onEquality(column, this::text);
    }
    var pattern = new StringBuilder();
    var sqlPattern = new StringBuilder();
    for (int length = random.nextInt(6); length > 0; length--) {
      boolean isWildcard = random.nextInt(5) < 3;
      String letter = oneOf(LETTERS);
      pattern.append(isWildcard ? "%" : letter.replace("%", "[%%]"));
      sqlPattern.append(isWildcard ? "%" : letter.replaceAll("[%_]", "!$0"));
    }
    String operator = oneOf(List.of("_like", "_nlike", "_ilike", "_nilike"));
    String side = operator.contains("ilike") ? "UPPER(LOWER(%s))" : "%s";
    String sql =
        "(%s LIKE %s ESCAPE '!') IS %s TRUE"
            .formatted(
                side.formatted(column),
                side.formatted(literal(sqlPattern.toString())),
                operator.startsWith("_n") ? "NOT" : "");
    return new Both(pattern.toString(), sql).below(operator);
  }

  String nonNullText() {
    return Objects.requireNonNullElse(text(), "");
  }

  /** Compares UTF-8 bytes, because H2 compares strings by UTF-16. */
  Both onTextOrder(String column, String bound) {
    String operator = oneOf(List.of("_gt", "_ge", "_lt", "_le"));
    String sql =
        "(STRINGTOUTF8(%s) %s STRINGTOUTF8(%s)) IS TRUE"
            .formatted(column, ORDERS.get(operator), literal(bound));
    return new Both(bound, sql).below(operator);
  }

  private Both onNumber(String column) {
    if (random.nextBoolean()) {
      return onEquality(column, this::number);
    }
    String operator = oneOf(List.of("_gt", "_ge", "_lt", "_le"));
    int bound = random.nextInt(7) - 3;
    return new Both(bound, "(%s %s %s) IS TRUE".formatted(column, ORDERS.get(operator), bound))
        .below(operator);
  }

  private Both onEquality(String column, Supplier<@Nullable Object> values) {
    String operator = oneOf(List.of("_eq", "_ne", "_in", "_nin"));
    boolean isList = operator.endsWith("in");
    var operands = new @Nullable Object[isList ? random.nextInt(4) : 1];
    Arrays.setAll(operands, i -> values.get());
    String sql =
        Arrays.stream(operands)
            .map(it -> " OR " + column + " IS NOT DISTINCT FROM " + literal(it))
            .collect(
                Collectors.joining("", operator.startsWith("_n") ? "NOT (FALSE" : "(FALSE", ")"));
    return new Both(
        Collections.singletonMap(operator, isList ? Arrays.asList(operands) : operands[0]), sql);
  }

  static String literal(@Nullable Object value) {
    return value instanceof String text ? "'" + text + "'" : String.valueOf(value);
  }

  private String oneOf(List<String> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
