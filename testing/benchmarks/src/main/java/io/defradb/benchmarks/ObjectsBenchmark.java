package io.defradb.benchmarks;

import io.defradb.embedded.DocumentCollection;
import io.defradb.embedded.EmbeddedDatabase;
import io.defradb.embedded.EmbeddedDatabaseBuilder;
import io.defradb.objects.Id;
import io.defradb.objects.TypedCollection;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;

/**
 * Compares typed collections with the map API of an embedded database on disk, in alternating
 * rounds. The argument is an empty folder. With a second argument {@code signed}, commits are
 * signed.
 */
public final class ObjectsBenchmark {
  private static final int ROUNDS = 120;
  private static final int DOCUMENTS = 400;
  private static final int READS = 5;
  private static final String FIELDS =
      "id: String at: DateTime cost: String status: String place: JSON tags: [String] photo: Blob";

  enum Status {
    OPEN
  }

  record Place(String city, double latitude, double longitude) {}

  record Inspection(
      @Id UUID id,
      Instant at,
      BigDecimal cost,
      Status status,
      Place place,
      List<String> tags,
      byte[] photo) {
    static Inspection of(int n) {
      return new Inspection(
          UUID.randomUUID(),
          Instant.ofEpochMilli(1_800_000_000_000L + n),
          BigDecimal.valueOf(n, 2),
          Status.OPEN,
          new Place("Oslo", 59.91, 10.75),
          List.of("roof", "north"),
          new byte[32]);
    }

    Map<String, Object> toMap() {
      return Map.of(
          "id",
          id.toString(),
          "at",
          at,
          "cost",
          cost.toString(),
          "status",
          status.name(),
          "place",
          Map.of("city", place.city, "latitude", place.latitude, "longitude", place.longitude),
          "tags",
          tags,
          "photo",
          photo);
    }
  }

  /** One API. Only {@code save} and {@code get} are timed. */
  private record Api<D, K>(
      String name,
      Function<Inspection, D> prepare,
      Function<D, K> save,
      Function<K, Optional<?>> get) {
    void measure(Map<String, List<Double>> rates) {
      List<D> documents =
          IntStream.range(0, DOCUMENTS).mapToObj(Inspection::of).map(prepare).toList();
      long start = System.nanoTime();
      List<K> ids = documents.stream().map(save).toList();
      long saved = System.nanoTime();
      for (int i = 0; i < READS; i++) {
        ids.forEach(id -> Objects.requireNonNull(get.apply(id).orElse(null)));
      }
      long read = System.nanoTime();
      rates
          .computeIfAbsent("save, " + name, _ -> new ArrayList<>())
          .add(1e9 * DOCUMENTS / (saved - start));
      rates
          .computeIfAbsent("get, " + name, _ -> new ArrayList<>())
          .add(1e9 * READS * DOCUMENTS / (read - saved));
    }
  }

  private ObjectsBenchmark() {}

  public static void main(String[] arguments) {
    EmbeddedDatabaseBuilder builder = EmbeddedDatabase.builder().directory(Path.of(arguments[0]));
    if (arguments.length > 1) {
      builder.signingKey(new SecureRandom().generateSeed(32));
    }
    try (EmbeddedDatabase database = builder.open()) {
      TypedCollection<Inspection> typed = database.collection(Inspection.class);
      database.addSchema("type Plain { " + FIELDS + " }");
      DocumentCollection same = database.collection(typed.name());
      DocumentCollection plain = database.collection("Plain");
      List<Api<?, ?>> apis =
          Arrays.asList(
              new Api<Inspection, UUID>(
                  "typed", next -> next, next -> typed.save(next).id, typed::get),
              new Api<>("maps, same collection", Inspection::toMap, same::create, same::get),
              new Api<>("maps, type without a key", Inspection::toMap, plain::create, plain::get));
      Map<String, List<Double>> rates = new TreeMap<>();
      for (int round = 0; round < ROUNDS; round++) {
        apis.forEach(api -> api.measure(rates));
        Collections.rotate(apis, 1);
      }
      rates.forEach((name, all) -> {
        List<Double> typedRates =
            Objects.requireNonNull(rates.get(name.replaceAll(",.*", ", typed")));
        System.out.printf(
            "%-32s %,9.0f per second, typed: %.2f of it%n",
            name, median(all::get), median(round -> typedRates.get(round) / all.get(round)));
      });
    }
  }

  /** Returns the median of the second half of the rounds. */
  private static double median(IntToDoubleFunction ofRound) {
    return IntStream.range(ROUNDS / 2, ROUNDS).mapToDouble(ofRound).sorted().toArray()[ROUNDS / 4];
  }
}
