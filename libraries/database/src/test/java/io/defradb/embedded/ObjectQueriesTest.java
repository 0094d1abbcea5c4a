package io.defradb.embedded;

import static io.defradb.objects.Filters.contains;
import static io.defradb.objects.Filters.containsText;
import static io.defradb.objects.Filters.eq;
import static io.defradb.objects.Filters.ge;
import static io.defradb.objects.Filters.gt;
import static io.defradb.objects.Filters.in;
import static io.defradb.objects.Filters.le;
import static io.defradb.objects.Filters.lt;
import static io.defradb.objects.Filters.matching;
import static io.defradb.objects.Filters.ne;
import static io.defradb.objects.Filters.not;
import static io.defradb.objects.Filters.startsWith;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.objects.Filter;
import io.defradb.objects.Id;
import io.defradb.objects.Indexed;
import io.defradb.objects.Property;
import io.defradb.objects.Query;
import io.defradb.testing.SeedRange;
import java.math.BigDecimal;
import java.time.DayOfWeek;
import java.time.Instant;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compares random queries with streams over the same objects. */
@Tag("seeded")
public class ObjectQueriesTest extends ObjectStoreTests {
  private static final List<String> WORDS = List.of("", "a", "a%", "%", "[%%]", "a[", "ab", "b\"}");
  private static final List<BigDecimal> COSTS =
      List.of(new BigDecimal("8.75"), new BigDecimal("62.5"), new BigDecimal("62.50"));

  private final Random random = new Random(SeedRange.of("objects", 1, 1).first());

  record Entry(
      @Id int id,
      @Indexed Long n,
      Float ratio,
      String word,
      BigDecimal cost,
      DayOfWeek day,
      Instant at,
      List<String> tags,
      Part part) {}

  record Part(String word, Long n) {}

  private record Condition(Filter<Entry> filter, Predicate<Entry> expected) {}

  private record Column<V extends Comparable<V>>(Property<Entry, V> property, List<V> values) {
    Comparator<Entry> order() {
      return Comparator.comparing(property::get, Comparator.nullsFirst(Comparator.naturalOrder()));
    }
  }

  private final Column<Long> numbers =
      new Column<>(Entry::n, List.of(-1L, 0L, Long.MAX_VALUE - 1, Long.MAX_VALUE));
  private final Column<Float> ratios = new Column<>(Entry::ratio, List.of(-0.1f, 0.1f, 3f));
  private final Column<DayOfWeek> days =
      new Column<>(Entry::day, List.of(DayOfWeek.MONDAY, DayOfWeek.FRIDAY));
  private final Column<Instant> times =
      new Column<>(
          Entry::at, List.of(Instant.EPOCH, Instant.ofEpochMilli(500), Instant.ofEpochSecond(1)));
  private final List<Column<?>> columns =
      List.of(
          numbers,
          ratios,
          days,
          times,
          new Column<>(Entry::word, WORDS),
          new Column<>(Property.nested(Entry::part, Part::word), WORDS),
          new Column<>(Property.nested(Entry::part, Part::n), numbers.values),
          new Column<>(Entry::cost, COSTS));

  private <V> V any(List<V> values) {
    return values.get(random.nextInt(values.size()));
  }

  private <V> V anyOrNull(List<V> values) {
    return random.nextInt(4) == 0 ? null : any(values);
  }

  private <V extends Comparable<V>> Condition comparison(Column<V> column) {
    Property<Entry, V> property = column.property;
    V value = any(column.values);
    Function<IntPredicate, Predicate<Entry>> sign =
        test ->
            entry -> property.get(entry) != null && test.test(property.get(entry).compareTo(value));
    Predicate<Entry> isNull = entry -> property.get(entry) == null;
    return any(
        List.of(
            new Condition(eq(property, value), sign.apply(s -> s == 0)),
            new Condition(ne(property, value), sign.apply(s -> s == 0).negate()),
            new Condition(gt(property, value), sign.apply(s -> s > 0)),
            new Condition(ge(property, value), sign.apply(s -> s >= 0)),
            new Condition(lt(property, value), sign.apply(s -> s < 0)),
            new Condition(le(property, value), sign.apply(s -> s <= 0)),
            new Condition(eq(property, null), isNull),
            new Condition(in(property, List.of()), entry -> false),
            new Condition(
                in(property, Arrays.asList(value, value, null)),
                sign.apply(s -> s == 0).or(isNull))));
  }

  private Condition condition(int depth) {
    String word = any(WORDS);
    if (depth == 0) {
      return random.nextInt(4) > 0
          ? comparison(any(columns))
          : any(
              List.of(
                  new Condition(
                      startsWith(Entry::word, word),
                      entry -> entry.word != null && entry.word.startsWith(word)),
                  new Condition(
                      containsText(Entry::word, word),
                      entry -> entry.word != null && entry.word.contains(word)),
                  new Condition(
                      contains(Entry::tags, word),
                      entry -> entry.tags != null && entry.tags.contains(word)),
                  new Condition(matching(entry -> entry.id % 2 == 0), entry -> entry.id % 2 == 0)));
    }
    Condition left = condition(depth - 1);
    Condition right = condition(0);
    return any(
        List.of(
            new Condition(left.filter.and(right.filter), left.expected.and(right.expected)),
            new Condition(left.filter.or(right.filter), left.expected.or(right.expected)),
            new Condition(not(left.filter), left.expected.negate())));
  }

  @Test
  void givenRandomQueries_whenRun_thenTheyEqualStreamsOverTheObjects() {
    var entries = store.collection(Entry.class);
    List<Entry> all =
        entries.saveAll(
            IntStream.range(0, 40)
                .mapToObj(id ->
                    new Entry(
                        id,
                        anyOrNull(numbers.values),
                        anyOrNull(ratios.values),
                        anyOrNull(WORDS),
                        anyOrNull(COSTS),
                        anyOrNull(days.values),
                        anyOrNull(times.values),
                        anyOrNull(List.of(List.of(), List.of(any(WORDS), any(WORDS)))),
                        anyOrNull(List.of(new Part(anyOrNull(WORDS), anyOrNull(numbers.values))))))
                .toList());
    for (int i = 0; i < Integer.getInteger("objects.queries", 100); i++) {
      Condition condition = condition(random.nextInt(3));
      Column<?> key = any(columns);
      boolean isDescending = random.nextBoolean();
      int offset = random.nextInt(3);
      int limit = random.nextInt(50);
      Query<Entry> query =
          (isDescending ? entries.orderByDescending(key.property) : entries.orderBy(key.property))
              .orderBy(Entry::id)
              .where(condition.filter)
              .offset(offset)
              .limit(limit);
      List<Entry> expected =
          all.stream()
              .filter(condition.expected)
              .sorted(isDescending ? key.order().reversed() : key.order())
              .skip(offset)
              .limit(limit)
              .toList();
      assertThat(query.list()).as("query %d: %s", i, condition.filter).isEqualTo(expected);
      assertThat(query.count()).as("count %d: %s", i, condition.filter).isEqualTo(expected.size());
      if (i % 5 == 0) {
        requireExtremes(query, expected);
        requireExtremes(
            entries.where(condition.filter).orderBy(Entry::id),
            all.stream().filter(condition.expected).toList());
      }
    }
    assertThat(entries.where(gt(Entry::word, "a")).selection().filter())
        .isEqualTo("{\"word\":{\"_gt\":\"a\"}}");
    assertThatThrownBy(() -> entries.where(eq(Entry::day, "MONDAY")))
        .hasMessageContaining("another type");
    assertThatThrownBy(() -> entries.orderBy(Entry::tags)).hasMessageContaining("no order");
    assertThat(entries.where(gt(Entry::cost, new BigDecimal("8.75"))).selection().filter())
        .isEqualTo("{\"cost\":{\"_gt\":8.75}}");
    assertThatThrownBy(() -> entries.where(gt(Entry::day, DayOfWeek.MONDAY)).selection())
        .hasMessageContaining("runs in Java");
  }

  record Price(@Id int id, BigDecimal net, String gross) {}

  @Test
  void givenAStoredType_thenPropertiesKeepTheirOrderWhicheverFieldsAreDecimal()
      throws InterruptedException {
    addSchema("type Price { id: Int @key net: String gross: String @decimal }");
    var prices = store.collection(Price.class);
    prices.save(new Price(1, new BigDecimal("9"), "9"));
    prices.save(new Price(2, new BigDecimal("10"), "10"));

    assertThat(prices.orderBy(Price::net).list()).extracting(Price::id).containsExactly(1, 2);
    assertThat(prices.where(gt(Price::net, new BigDecimal("9.0"))).count()).isEqualTo(1);
    assertThat(prices.orderBy(Price::gross).list()).extracting(Price::id).containsExactly(2, 1);
    assertThat(prices.where(eq(Price::gross, "9.0")).count()).isZero();
  }

  private static void requireExtremes(Query<Entry> query, List<Entry> results) {
    List<Instant> set = results.stream().map(Entry::at).filter(Objects::nonNull).toList();
    assertThat(query.min(Entry::at)).isEqualTo(set.stream().min(Comparator.naturalOrder()));
    assertThat(query.max(Entry::at)).isEqualTo(set.stream().max(Comparator.naturalOrder()));
  }

  record Box(@Id int id, int weight, Part part) {}

  @Test
  void givenNamesAndPaths_whenQueried_thenTheySelectAndSortLikeAccessors() {
    var boxes = store.collection(Box.class);
    boxes.saveAll(
        List.of(
            new Box(1, 0, new Part("a", 10L)),
            new Box(2, 0, new Part("a", 9L)),
            new Box(3, 5, null)));
    Query<Box> query = boxes.where(eq(boxes.property("part.word"), "a"));

    assertThat(query.orderBy(boxes.property("part.n")).list()).map(Box::id).containsExactly(2, 1);
    assertThat(query.selection().filter()).isEqualTo("{\"part\":{\"word\":{\"_eq\":\"a\"}}}");
    assertThat(boxes.where(gt(boxes.property("weight"), 1)).count()).isOne();
    assertThatThrownBy(() -> boxes.property("part.wrod")).hasMessageContaining("Property: wrod");
    assertThatThrownBy(() -> boxes.where(contains(boxes.property("weight"), 1)))
        .hasMessageContaining("does not apply");
  }

  @Test
  void givenAnUnsetPrimitive_whenSorted_thenItCountsAsZero() throws Exception {
    var boxes = store.collection(Box.class);
    boxes.saveAll(List.of(new Box(1, -1, null), new Box(2, 1, null)));
    graphql("mutation { create_Box(input: {id: 3}) { id } }");

    assertThat(boxes.orderBy(Box::weight).limit(2).list()).map(Box::weight).containsExactly(-1, 0);
  }
}
