package io.defradb.query;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.defradb.db.Transaction;
import io.defradb.db.order.OrderLimits;
import io.defradb.testing.Seeds;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.MathContext;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;

/** Compares queries on decimal fields with {@link BigDecimal}, by scans and by indexes. */
@Tag("slow")
class DecimalOracleTest {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final int ROWS = 60;
  private static final Map<String, IntPredicate> COMPARISONS =
      new TreeMap<>(
          Map.of(
              "_eq", it -> it == 0,
              "_ne", it -> it != 0,
              "_gt", it -> it > 0,
              "_ge", it -> it >= 0,
              "_lt", it -> it < 0,
              "_le", it -> it <= 0));

  private final OrderedNode node = new OrderedNode(new OrderLimits(1, 8, 30_000, 8));
  private final Map<Integer, String> written = new TreeMap<>();
  private final Map<Integer, BigDecimal> values = new TreeMap<>();
  private final List<BigDecimal> known = new ArrayList<>();
  private Random random;

  @AfterEach
  void close() {
    node.close();
  }

  @ParameterizedTest
  @Seeds(name = "decimals", count = 2)
  void givenRandomDecimals_whenQueried_thenTheResultsAreThoseOfBigDecimal(int seed)
      throws IOException {
    random = new Random(seed);
    boolean isDeclaredLater = seed % 2 == 0;
    node.addSchema(
        "type T { id: Int v: String @index %s }".formatted(isDeclaredLater ? "" : "@decimal"));
    node.mutate("create_T(input: {id: -1}) { id }");
    IntStream.range(0, ROWS).forEach(this::write);
    node.updateOrders();
    if (isDeclaredLater) {
      node.addSchema("extend type T @decimal(fields: [\"v\"])");
    }

    for (int round = 0; round < 12; round++) {
      write(random.nextInt(ROWS));
      if (round % 5 == 2) {
        node.updateOrders();
      }
      checkQueries();
    }

    node.restart();
    node.updateOrders();
    checkGroups();
    assertThat(node.check("{ T(order: {v: DESC}, limit: 1) { id } }")).isLessThan(ROWS / 2);
    assertThat(node.check("{ T(filter: {v: {_eq: %s}}) { id } }".formatted(value(0))))
        .isLessThan(ROWS / 2);
  }

  private void write(int id) {
    String text = spell(number());
    node.mutate(
        "upsert_T(filter: {id: {_eq: %1$d}}, create: {id: %1$d, v: \"%2$s\"}, update: {v: \"%2$s\"}) { id }"
            .formatted(id, text));
    written.put(id, text);
    values.put(id, new BigDecimal(text));
  }

  /** Returns a number that is new, equal to an earlier one, or different only in a late digit. */
  private BigDecimal number() {
    BigDecimal earlier = known.isEmpty() ? BigDecimal.ONE : known.get(random.nextInt(known.size()));
    BigDecimal number =
        switch (random.nextInt(6)) {
          case 0 -> earlier;
          case 1 -> earlier.add(BigDecimal.ONE.movePointLeft(random.nextInt(300)));
          case 2 -> earlier.negate();
          case 3 -> BigDecimal.valueOf(random.nextInt(-20, 20), random.nextInt(-2, 3));
          case 4 -> new BigDecimal(new BigInteger(70, random), random.nextInt(-900, 900));
          default -> new BigDecimal(new BigInteger(600, random), random.nextInt(200));
        };
    known.add(number);
    return number;
  }

  private String spell(BigDecimal number) {
    return switch (random.nextInt(5)) {
      case 0 -> number.toString();
      case 1 -> number.setScale(number.scale() + random.nextInt(4)).toPlainString();
      case 2 -> number.unscaledValue() + "e" + -number.scale();
      case 3 -> (number.signum() < 0 ? "-00" : "+0") + number.abs().toPlainString();
      default -> number.toPlainString();
    };
  }

  private String operand(BigDecimal number) {
    return random.nextBoolean() ? number.toString() : "\"" + spell(number) + "\"";
  }

  private BigDecimal value(int id) {
    return values.get(id);
  }

  private void checkQueries() throws IOException {
    BigDecimal bound = number();
    for (Map.Entry<String, IntPredicate> comparison : COMPARISONS.entrySet()) {
      check(
          comparison.getKey() + ": " + operand(bound),
          it -> comparison.getValue().test(it.compareTo(bound)));
    }
    BigDecimal other = value(random.nextInt(ROWS));
    String list = "[" + operand(bound) + ", " + operand(other) + "]";
    Predicate<BigDecimal> isListed = it -> it.compareTo(bound) == 0 || it.compareTo(other) == 0;
    check("_in: " + list, isListed);
    check("_nin: " + list, isListed.negate());
    check(
        "_ge: " + operand(bound) + ", _le: " + operand(other),
        it -> it.compareTo(bound) >= 0 && it.compareTo(other) <= 0);
  }

  private void check(String condition, Predicate<BigDecimal> test) throws IOException {
    boolean isDescending = random.nextBoolean();
    int limit = random.nextBoolean() ? ROWS : 3;
    Comparator<Integer> byValue = Comparator.comparing(this::value);
    List<Integer> ids =
        written.keySet().stream()
            .filter(id -> test.test(value(id)))
            .sorted(isDescending ? byValue.reversed() : byValue)
            .toList();
    String request =
        """
        { T(%1$s, order: [{v: %2$s}, {id: ASC}], limit: %3$d) { id v } _count(T: {%1$s})
          _sum(T: {field: v, %1$s}) _avg(T: {field: v, %1$s})
          _min(T: {field: v, %1$s}) _max(T: {field: v, %1$s}) }\
        """
            .formatted(
                "filter: {v: {" + condition + "}, id: {_ge: 0}}",
                isDescending ? "DESC" : "ASC",
                limit);

    JsonNode data = run(request);

    assertThat(data.get("T").findValuesAsText("v"))
        .as(request)
        .isEqualTo(ids.stream().limit(limit).map(written::get).toList());
    assertThat(data.get("_count").intValue()).as(request).isEqualTo(ids.size());
    checkAggregates(data, ids.stream().map(this::value).toList());
  }

  private static void checkAggregates(JsonNode data, List<BigDecimal> values) {
    BigDecimal sum = values.stream().reduce(BigDecimal.ZERO, BigDecimal::add);
    assertThat(data.get("_sum").textValue()).isEqualTo(sum.toPlainString());
    if (values.isEmpty()) {
      assertThat(data.get("_avg").isNull()).isTrue();
      assertThat(data.get("_min").isNull() && data.get("_max").isNull()).isTrue();
      return;
    }
    assertThat(decimal(data, "_min")).isEqualByComparingTo(Collections.min(values));
    assertThat(decimal(data, "_max")).isEqualByComparingTo(Collections.max(values));
    BigDecimal average = sum.divide(BigDecimal.valueOf(values.size()), new MathContext(2100));
    assertThat(decimal(data, "_avg").subtract(average).abs())
        .isLessThanOrEqualTo(BigDecimal.valueOf(5, sum.scale() + 21));
  }

  private void checkGroups() throws IOException {
    Map<BigDecimal, List<BigDecimal>> expected =
        written.keySet().stream()
            .map(this::value)
            .collect(Collectors.groupingBy(it -> it, TreeMap::new, Collectors.toList()));
    String aggregates =
        "_sum(%1$s) _avg(%1$s) _min(%1$s) _max(%1$s)".formatted("_group: {field: v}");

    JsonNode groups =
        run("{ T(groupBy: [v], order: {v: ASC}, offset: 1) { v %s } }".formatted(aggregates))
            .get("T");

    assertThat(groups.size()).isEqualTo(expected.size()).isLessThan(ROWS);
    int position = 0;
    for (Map.Entry<BigDecimal, List<BigDecimal>> group : expected.entrySet()) {
      assertThat(decimal(groups.get(position), "v")).isEqualByComparingTo(group.getKey());
      checkAggregates(groups.get(position++), group.getValue());
    }
  }

  private static BigDecimal decimal(JsonNode object, String name) {
    return new BigDecimal(object.get(name).textValue());
  }

  private JsonNode run(String request) throws IOException {
    node.check(request);
    try (Transaction transaction = node.begin(true)) {
      return JSON.readTree(node.run(request, transaction, OrderedNode.ANN));
    }
  }
}
