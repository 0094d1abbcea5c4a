package io.defradb.node.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.annotation.JsonAlias;
import io.defradb.embedded.EmbeddedDatabase;
import io.defradb.embedded.sync.Sync;
import io.defradb.embedded.sync.SyncProblem;
import io.defradb.node.testing.SyncHub;
import io.defradb.objects.CollectionName;
import io.defradb.objects.Conflict;
import io.defradb.objects.Counter;
import io.defradb.objects.Id;
import io.defradb.objects.Indexed;
import io.defradb.objects.TypedCollection;
import io.defradb.testing.SeedRange;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Three devices and their hub edit the same objects. */
@Tag("long")
class ObjectConflictsTest {
  record Place(String city, String street) {}

  record Stop(String id, Map<String, Integer> notes) {}

  record Trip(
      @Id int id,
      List<String> items,
      Set<String> tags,
      Place place,
      List<Stop> stops,
      @Counter long likes) {
    Trip(int id, long likes) {
      this(
          id,
          List.of("map"),
          Set.of(),
          new Place("Lund", "Main"),
          List.of(new Stop("first", Map.of())),
          likes);
    }

    Trip at(String city, String street) {
      return new Trip(id, items, tags, new Place(city, street), stops, likes);
    }
  }

  private static final Duration WAIT = Duration.ofMinutes(10);

  private final List<EmbeddedDatabase> devices = new ArrayList<>();
  private SyncHub hub;
  @TempDir Path folder;

  @BeforeEach
  void start() throws Exception {
    hub = new SyncHub(folder.resolve("hub"));
    hub.start();
    hub.client().collection(Trip.class);
    devices.add(EmbeddedDatabase.open(folder.resolve("device")));
    devices.add(EmbeddedDatabase.builder().open());
    devices.add(
        EmbeddedDatabase.builder()
            .signingKey("a key with thirty-two characters".getBytes(StandardCharsets.US_ASCII))
            .open());
  }

  @AfterEach
  void close() {
    devices.forEach(EmbeddedDatabase::close);
    hub.close();
  }

  private TypedCollection<Trip> trips(int device) {
    return devices.get(device).collection(Trip.class);
  }

  private Sync connect(int device) {
    return devices.get(device).sync().with(hub.address()).pushAndPull(trips(device)).start();
  }

  /** Syncs devices in turn, and returns the causes of the last device's warnings. */
  private List<String> sync(int... order) throws InterruptedException {
    List<String> causes = List.of();
    for (int device : order) {
      try (Sync sync = connect(device)) {
        sync.awaitSynced(WAIT);
        causes = sync.status().warnings().stream().map(SyncProblem::cause).toList();
      }
    }
    return causes;
  }

  @Test
  void givenAConflictWithoutAListener_thenItStaysInTheStatusUntilALaterListenerHasSeenIt()
      throws Exception {
    Trip base = trips(0).save(new Trip(1, 0));
    sync(0, 1);
    Trip one = trips(0).save(base.at("Umea", "Main"));
    Trip two = trips(1).save(base.at("Lund", "Side"));
    sync(0, 1, 0);
    devices.get(0).close();
    devices.set(0, EmbeddedDatabase.open(folder.resolve("device")));
    assertThat(sync(0)).containsExactly("conflict");
    assertThat(sync(2)).isEmpty();

    var seen = new CompletableFuture<Conflict<Trip>>();
    trips(0).onConflict(seen::complete);

    Conflict<Trip> conflict = seen.get(1, TimeUnit.MINUTES);
    assertThat(List.of(conflict.kept(), conflict.lost())).containsOnly(one, two);
    assertThat(conflict.ancestor()).contains(base);
    await().atMost(WAIT).until(() -> sync(0).isEmpty());
    try (Sync sync = connect(1)) {
      assertThat(sync.status().warnings()).hasSize(1);
      sync.acknowledgeConflicts("Trip");
      assertThat(sync.status().warnings()).isEmpty();
    }
  }

  @Test
  void givenAResolver_thenOnlyChangesOfTheSamePropertyStayInTheStatus() throws Exception {
    trips(0).mergeConflicts();
    trips(1).mergeConflicts();
    Trip base = trips(0).save(new Trip(1, 0));
    sync(0, 1);

    trips(0).save(base.at("Umea", "Main"));
    trips(1).save(base.at("Lund", "Side"));
    assertThat(sync(0, 1, 0)).isEmpty();
    assertThat(trips(0).get(1)).contains(base.at("Umea", "Side"));

    trips(0).save(base.at("Oslo", "Side"));
    trips(1).save(base.at("Riga", "Side"));
    assertThat(sync(0, 1, 0)).containsExactly("conflict");
  }

  @Test
  void givenFirstCountsOfTwoDevices_whenTheySync_thenAllAreAdded() throws Exception {
    for (int device = 0; device < 2; device++) {
      trips(device).incrementOrCreate(new Trip(1, 0), Trip::likes, 1);
      trips(device).save(new Trip(2, 1 + device));
      trips(device).save(new Trip(3, 1));
    }

    assertThat(sync(0, 1, 0)).doesNotContain("conflict");

    assertThat(trips(0).list()).containsOnly(new Trip(1, 2), new Trip(2, 3), new Trip(3, 2));
  }

  @Test
  void givenAnIdThatTheHubHasDeleted_whenDevicesCountUnderIt_thenAllCountsArrive()
      throws Exception {
    TypedCollection<Trip> remote = hub.client().collection(Trip.class);
    remote.save(new Trip(1, 0).at("Old", "Old"));
    remote.delete(1);

    trips(0).incrementOrCreate(new Trip(1, 0), Trip::likes, 2);
    trips(1).incrementOrCreate(new Trip(1, 0), Trip::likes, 2);
    sync(0, 1);

    assertThat(remote.list()).containsExactly(new Trip(1, 4));
  }

  /**
   * Each seed is one object. Every edit touches a part of its own, so the expected state is the sum
   * of all edits.
   */
  @Test
  @Tag("seeded")
  @Timeout(value = 1, unit = TimeUnit.HOURS)
  void givenRandomEditsOfNestedValues_whenAllDevicesResolve_thenAllEditsSurviveAndTheyConverge()
      throws Exception {
    SeedRange seeds = SeedRange.of("nested", 1, 6);
    Map<Integer, Trip> expected = new TreeMap<>();
    seeds.stream().forEach(seed -> expected.put(seed, trips(0).save(new Trip(seed, 0))));
    IntStream.range(0, 3).forEach(device -> trips(device).mergeConflicts());
    sync(0, 1, 2);
    var order = new Random(seeds.first());
    for (int round = 0; round < 3; round++) {
      edit(expected, round);
      sync(order.nextInt(3), order.nextInt(3));
    }

    List<Sync> syncs = IntStream.range(0, 3).mapToObj(this::connect).toList();
    edit(expected, 3);
    edit(expected, 4);
    await()
        .atMost(WAIT)
        .until(() -> {
          for (Sync sync : syncs) {
            sync.awaitSynced(WAIT);
          }
          return syncs.stream().map(it -> it.digest("Trip")).distinct().count() == 1;
        });

    for (int device = 0; device < 3; device++) {
      for (Trip trip : expected.values()) {
        assertThat(trips(device).get(trip.id).orElseThrow())
            .as("seed %d", trip.id)
            .usingRecursiveComparison()
            .ignoringCollectionOrder()
            .isEqualTo(trip);
      }
    }
  }

  private void edit(Map<Integer, Trip> expected, int round) {
    for (Map.Entry<Integer, Trip> trip : expected.entrySet()) {
      var random = new SplittableRandom(trip.getKey() * 100L + round);
      for (int device = 0; device < 3; device++) {
        UnaryOperator<Trip> edit = edit(random, device, round);
        trips(device).update(trip.getKey(), edit);
        trip.setValue(edit.apply(trip.getValue()));
      }
    }
  }

  private static UnaryOperator<Trip> edit(SplittableRandom random, int device, int round) {
    int kinds = random.nextInt(128);
    String name = device + "." + round;
    String earlier = device + "." + random.nextInt(round + 1);
    return trip -> {
      List<String> items = new ArrayList<>(trip.items);
      Set<String> tags = new HashSet<>(trip.tags);
      List<Stop> stops = new ArrayList<>(trip.stops);
      Map<String, Integer> notes = new HashMap<>(stops.get(0).notes);
      List<Runnable> steps =
          List.of(
              () -> items.add(kinds % (items.size() + 1), name),
              () -> items.remove(earlier),
              () -> tags.add(name),
              () -> tags.remove(earlier),
              () -> notes.put(earlier, round),
              () -> stops.add(new Stop(name, Map.of())));
      IntStream.range(0, steps.size())
          .filter(i -> (kinds >> i) % 2 == 1)
          .forEach(i -> steps.get(i).run());
      stops.set(0, new Stop("first", notes));
      var place =
          kinds < 64
              ? trip.place
              : new Place(
                  device == 0 ? name : trip.place.city, device == 1 ? name : trip.place.street);
      return new Trip(trip.id, items, tags, place, stops, 0);
    };
  }

  record Address(@JsonAlias("city") String town, String street) {}

  @CollectionName("Trip")
  record LaterTrip(@Id int id, Address place) {}

  @Test
  void givenEditsUnderBothNamesOfANestedProperty_whenMerged_thenTheConflictStays()
      throws Exception {
    var later = devices.get(0).collection(LaterTrip.class);
    trips(0);
    later.mergeConflicts();
    later.save(new LaterTrip(1, new Address("Lund", "Main")));
    sync(0, 1);

    later.save(new LaterTrip(1, new Address("Umea", "Main")));
    trips(1).update(1, it -> it.at("Oslo", "Main"));

    assertThat(sync(1, 0)).contains("conflict");
  }

  @Test
  void givenEqualAdditions_whenMerged_thenOnlyThoseOfAListAreAConflict() throws Exception {
    BlockingQueue<Conflict<Trip>> conflicts = new LinkedBlockingQueue<>();
    trips(0).mergeConflicts(conflicts::add);
    trips(1).mergeConflicts();
    Trip base = trips(0).save(new Trip(1, 0));
    sync(0, 1);

    trips(0).save(new Trip(1, List.of("map", "tea"), Set.of("a"), base.place, base.stops, 0));
    trips(1)
        .save(
            new Trip(1, List.of("map", "tea", "mug"), Set.of("a", "b"), base.place, base.stops, 0));

    assertThat(sync(0, 1)).containsExactly("conflict");
    sync(0);
    assertThat(conflicts).singleElement().extracting(Conflict::fields).isEqualTo(List.of("items"));
  }

  @Test
  void givenAnExportWithHistory_whenANewDatabaseImportsAndSyncsIt_thenEachIncrementCountsOnce()
      throws Exception {
    Path file = folder.resolve("trips.car");
    trips(0).incrementOrCreate(new Trip(1, 0), Trip::likes, 3);
    sync(0);
    trips(0).increment(1, Trip::likes, 1);
    devices.get(0).exportHistoryTo(file);

    trips(1);
    devices.get(1).importFrom(file);
    sync(1);

    assertThat(hub.client().collection(Trip.class).list()).containsExactly(new Trip(1, 4));
    assertThat(trips(1).list()).containsExactly(new Trip(1, 4));
  }

  @CollectionName("Trip")
  record Album(@Id int id, List<String> photos) {}

  @Test
  void givenValuesOfAFieldThatTheHubLacks_whenAClientAddsIt_thenItReadsThemAtOnce()
      throws Exception {
    sync(0);
    Album album = devices.get(0).collection(Album.class).save(new Album(1, List.of("p1")));
    try (Sync sync = connect(0)) {
      await().atMost(WAIT).until(() -> !sync.undelivered().isEmpty());
    }

    List<Album> read = hub.client().inTransaction(it -> it.collection(Album.class).list());

    assertThat(read).containsExactly(album);
  }

  record Guest(@Id int id, @Indexed(unique = true) String mail) {}

  @Test
  void givenEqualValuesOfAUniqueIndex_whenOneArrives_thenTheStatusWarns() throws Exception {
    hub.client().collection(Guest.class).save(new Guest(1, "m"));
    var guests = devices.get(0).collection(Guest.class);
    guests.save(new Guest(2, "m"));

    try (Sync sync = devices.get(0).sync().with(hub.address()).pull(guests).start()) {
      sync.awaitSynced(WAIT);

      assertThat(sync.status().warnings()).extracting(SyncProblem::cause).contains("unique_index");
    }
  }

  @Test
  void givenTwoReplacementsOfOneElement_whenMerged_thenOnlyThoseOfAListAreAConflict()
      throws Exception {
    BlockingQueue<Conflict<Trip>> conflicts = new LinkedBlockingQueue<>();
    trips(0).mergeConflicts(conflicts::add);
    trips(1).mergeConflicts();
    trips(0).save(new Trip(1, List.of("Ann", "Bob", "Cy"), Set.of("a"), null, null, 0));
    sync(0, 1);

    trips(0).save(new Trip(1, List.of("Ann", "Dee", "Cy"), Set.of("b"), null, null, 0));
    trips(1).save(new Trip(1, List.of("Ann", "Eve", "Cy"), Set.of("c"), null, null, 0));

    assertThat(sync(0, 1)).containsExactly("conflict");
    sync(0);
    assertThat(conflicts).singleElement().extracting(Conflict::fields).isEqualTo(List.of("items"));
    assertThat(trips(0).get(1).orElseThrow().tags).containsOnly("b", "c");
  }

  @Test
  void givenAConflictThatALaterCommitFollows_whenANewDeviceResolves_thenNothingChanges()
      throws Exception {
    trips(0).save(new Trip(1, null, Set.of("ann"), null, null, 0));
    sync(0, 1);
    trips(0).save(new Trip(1, null, Set.of("ann", "bob"), null, null, 0));
    trips(1).save(new Trip(1, null, Set.of("ann", "eve"), null, null, 0));
    sync(0, 1, 0);
    Trip accepted = trips(0).update(1, it -> it.at("Lund", "Main"));
    sync(0);
    BlockingQueue<Conflict<Trip>> conflicts = new LinkedBlockingQueue<>();

    trips(2).mergeConflicts(conflicts::add);
    sync(2);

    assertThat(trips(2).update(1, it -> it.at("Oslo", "Main")))
        .isEqualTo(accepted.at("Oslo", "Main"));
    assertThat(conflicts).isEmpty();
  }

  @Test
  void givenThreeWriters_whenAnEditLosesInTheMergeOfAPeer_thenItsWriterGetsTheConflict()
      throws Exception {
    BlockingQueue<Conflict<Trip>> conflicts = new LinkedBlockingQueue<>();
    trips(0).mergeConflicts(conflicts::add);
    trips(1).mergeConflicts();
    trips(2).mergeConflicts();
    Trip base = trips(0).save(new Trip(1, 0));
    sync(0, 1, 2);

    trips(0).save(base.at("Oslo", "Park"));
    trips(1).save(base.at("Riga", "Main"));
    trips(2).save(base.at("Lund", "Park"));
    sync(0, 1, 2, 0);

    assertThat(trips(0).get(1)).contains(base.at("Riga", "Park"));
    assertThat(conflicts).anyMatch(it -> it.lost().place.city.equals("Oslo"));
  }
}
