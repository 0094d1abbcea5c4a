package io.defradb.embedded;

import static io.defradb.objects.Filters.eq;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import io.defradb.objects.Id;
import io.defradb.objects.Property;
import io.defradb.objects.TypedCollection;
import io.defradb.testing.SeedRange;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.sql.Timestamp;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.Arrays;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

public class ObjectValuesTest extends ObjectStoreTests {
  record Sku(@JsonValue String code) {}

  record Inner(
      long id,
      float ratio,
      double real,
      BigDecimal amount,
      Instant at,
      byte[] bytes,
      List<Long> ids) {}

  record Sample(
      @Id UUID id,
      String text,
      char letter,
      long large,
      Integer small,
      float single,
      double real,
      boolean isOn,
      BigDecimal decimal,
      BigInteger integer,
      Instant instant,
      OffsetDateTime offset,
      ZonedDateTime zoned,
      LocalDate date,
      LocalTime time,
      LocalDateTime local,
      Duration duration,
      Period period,
      Year year,
      YearMonth month,
      ZoneId zone,
      Date old,
      DayOfWeek day,
      Sku sku,
      byte[] bytes,
      float[] vector,
      Optional<String> note,
      List<String> tags,
      Set<DayOfWeek> days,
      List<BigDecimal> prices,
      List<Instant> times,
      List<byte[]> parts,
      Inner inner,
      List<Inner> inners,
      Map<String, Long> counts) {}

  private static Sample sample(Random random) {
    Instant at =
        Instant.ofEpochSecond(
            random.nextLong(-2_000_000_000L, 200_000_000_000L), random.nextInt(1_000_000_000));
    ZonedDateTime zoned = at.atZone(ZoneId.of("Asia/Kathmandu"));
    var decimal =
        new BigDecimal(
            new BigInteger(140, random).multiply(BigInteger.TEN), random.nextInt(-5, 60));
    byte[] bytes = new byte[random.nextInt(4)];
    random.nextBytes(bytes);
    long large = random.nextLong() >> random.nextInt(20);
    float single = Math.scalb(random.nextFloat(), random.nextInt(-100, 100));
    double real = Math.scalb(random.nextGaussian(), random.nextInt(-100, 100));
    var inner = new Inner(large, single, real, decimal, at, bytes, List.of(Long.MIN_VALUE, 1L));
    return new Sample(
        new UUID(random.nextLong(), 1),
        "\"} \\ % \u0000 😀" + large,
        'é',
        large,
        random.nextBoolean() ? null : random.nextInt(),
        single,
        real,
        random.nextBoolean(),
        decimal,
        decimal.unscaledValue(),
        at,
        at.atOffset(ZoneOffset.ofHours(random.nextInt(-12, 12))),
        zoned,
        zoned.toLocalDate(),
        zoned.toLocalTime(),
        zoned.toLocalDateTime(),
        Duration.ofNanos(large),
        Period.of(1, -2, 3),
        Year.from(zoned),
        YearMonth.from(zoned),
        zoned.getZone(),
        Date.from(at),
        zoned.getDayOfWeek(),
        new Sku("s"),
        bytes,
        new float[] {single},
        Optional.of("").filter(any -> random.nextBoolean()),
        Arrays.asList("a", null),
        Set.of(),
        List.of(decimal),
        List.of(at),
        List.of(bytes),
        inner,
        List.of(inner),
        Map.of("a b", large));
  }

  @Test
  @Tag("seeded")
  void givenRandomObjects_whenSaved_thenGetAndQueriesReturnEqualObjects() {
    TypedCollection<Sample> samples = store.collection(Sample.class);
    for (int seed : SeedRange.of("objects", 0, 20).stream().toArray()) {
      Sample sample = samples.save(sample(new Random(seed)));
      assertThat(
              List.of(
                  samples.get(sample.id).orElseThrow(),
                  samples.where(eq(Sample::id, sample.id)).first().orElseThrow()))
          .as("seed %d", seed)
          .usingRecursiveComparison()
          .isEqualTo(List.of(sample, sample));
    }
  }

  record Reading(@Id long id, double value) {}

  @Test
  void givenAValueThatCannotBeStored_whenSavedWithOthers_thenNothingIsStored() {
    TypedCollection<Reading> readings = store.collection(Reading.class);
    assertThatThrownBy(
            () -> readings.saveAll(List.of(new Reading(1, 1), new Reading(2, Double.NaN))))
        .hasMessageContaining("Field: value");
    assertThat(readings.count()).isZero();
  }

  record Narrow(@Id String id, int n) {}

  @Test
  void givenAStoredValueBeyondItsProperty_whenRead_thenTheErrorNamesTheDocument() throws Exception {
    TypedCollection<Narrow> all = store.collection(Narrow.class);
    graphql("mutation { create_Narrow(input: {id: \"a\", n: 4294967297}) { n } }");
    assertThatThrownBy(() -> all.get("a")).hasMessageContainingAll("DocID: bae-", "\"n\"");
    assertThat(all.unreadable()).singleElement().asString().contains("DocID: bae-");
  }

  public static class Customer {
    @Id private UUID id;
    private String firstName;

    @JsonProperty("mail")
    public String email;

    @JsonIgnore public String cache;

    public UUID getId() {
      return id;
    }

    public String getFirstName() {
      return firstName;
    }

    public void setFirstName(String firstName) {
      this.firstName = firstName;
    }
  }

  @Test
  void givenABeanAndAMapper_whenSavedTwice_thenItIsOneDocumentWithJacksonsNames() throws Exception {
    var customers =
        store.collection(
            Customer.class,
            new ObjectMapper().setPropertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE));
    var ann = new Customer();
    customers.save(ann);
    ann.email = "a@example.org";
    customers.save(ann);
    customers.update(
        ann.getId(),
        stored -> {
          stored.setFirstName("Ann");
          return stored;
        });

    assertThat(graphql("{ Customer { first_name mail } }"))
        .isEqualTo("{Customer=[{first_name=Ann, mail=a@example.org}]}");
    assertThat(customers.sdl()).doesNotContain("cache");
    assertThat(
            customers
                .where(eq(Customer::getFirstName, "Ann"))
                .where(eq(Property.named("mail", next -> next.email), ann.email))
                .count())
        .isOne();
    assertThatThrownBy(() -> customers.where(eq(next -> next.cache, "")))
        .hasMessageContaining("not a stored property");
  }

  record Loose(@Id int id, Map<String, Object> extras, JsonNode tree) {}

  @Test
  void givenUntypedProperties_whenSaved_thenNumbersStayNumbersOrAreRejected() throws Exception {
    var all = store.collection(Loose.class);
    JsonNode tree = new ObjectMapper().readTree("{\"a\": [1, 2.5, \"3\", null]}");
    all.save(new Loose(1, Map.of("a", new BigDecimal("1.5"), "b", 1L << 40), tree));
    assertThat(all.get(1)).contains(new Loose(1, Map.of("a", 1.5, "b", 1L << 40), tree));

    for (Object inexact :
        List.of(
            Long.MAX_VALUE,
            new BigDecimal("3.14159265358979323846"),
            new ObjectMapper().readTree("[9007199254740993]"))) {
      assertThatThrownBy(() -> all.save(new Loose(2, Map.of("a", List.of(inexact)), null)))
          .hasMessageContainingAll("would become", "Field: extras");
    }
  }

  record Stamped(@Id int id, Timestamp at) {}

  record Hidden(@Id @JsonIgnore String id, String name) {}

  @Test
  void givenAClassThatWouldLoseData_whenUsed_thenItIsRejected() {
    assertThatThrownBy(() -> store.collection(Hidden.class))
        .hasMessageContaining("@Id id is not stored");
    assertThatThrownBy(() -> store.collection(Stamped.class).save(new Stamped(1, new Timestamp(0))))
        .hasMessageContaining("use an Instant");
  }
}
