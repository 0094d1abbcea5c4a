package io.defradb.node.embedded;

import static io.defradb.node.testing.SyncHub.PATIENCE;
import static io.defradb.objects.Filters.eq;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.embedded.EmbeddedDatabase;
import io.defradb.embedded.sync.Sync;
import io.defradb.error.DefraException;
import io.defradb.node.testing.SyncHub;
import io.defradb.objects.CollectionName;
import io.defradb.objects.Conflict;
import io.defradb.objects.Filters;
import io.defradb.objects.Id;
import io.defradb.objects.Indexed;
import io.defradb.objects.Query;
import io.defradb.objects.ToOne;
import io.defradb.objects.TypedCollection;
import io.defradb.objects.Watch;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Uses one class on an embedded database and on its hub, whose type has another history. */
@Tag("long")
class SyncedObjectsTest {
  record Task(@Id String id, String status, String owner) {}

  private final EmbeddedDatabase device = EmbeddedDatabase.builder().open();
  private final TypedCollection<Task> local = device.collection(Task.class);
  private SyncHub hub;
  private TypedCollection<Task> remote;

  @BeforeEach
  void start(@TempDir Path root) throws Exception {
    hub = new SyncHub(root);
    hub.start("type Task { id: String status: String }");
    remote = hub.client().collection(Task.class);
  }

  @AfterEach
  void close() {
    device.close();
    hub.close();
  }

  private void sync(Query<?> query) throws InterruptedException {
    try (Sync sync = device.sync().with(hub.address()).pushAndPull(query).start()) {
      sync.awaitSynced(PATIENCE);
    }
  }

  @Test
  void givenAWriter_whenTheHubsTypeReplacesItsType_thenEverySavedObjectArrives() throws Exception {
    var isSynced = new AtomicBoolean();
    CompletableFuture<Long> writer =
        CompletableFuture.supplyAsync(
            () ->
                IntStream.range(0, 3_000)
                    .takeWhile(i -> !isSynced.get())
                    .mapToObj(i -> local.save(new Task(null, "open", null)))
                    .mapToLong(saved -> 1)
                    .sum(),
            task -> new Thread(task).start());
    sync(local);
    isSynced.set(true);
    long saved = writer.join();
    sync(local);
    assertThat(remote.count()).isEqualTo(saved);
  }

  @Test
  void givenAnObjectThatEntersAndLeavesTheFilterOffline_thenItIsPushed() throws Exception {
    Query<Task> open = local.where(Filters.eq(Task::status, "open"));
    sync(open);
    local.save(new Task("a", "open", null));
    Task done = local.save(new Task("a", "done", null));
    local.save(new Task("never open", "done", null));

    sync(open);

    assertThat(remote.list()).containsExactly(done);
  }

  record Repair(@Id String id, BigDecimal cost) {}

  @Test
  void givenAFilterOnADecimal_thenBothSidesCompareNumbersWithAllDigits() throws Exception {
    var here = device.collection(Repair.class);
    var there = hub.client().collection(Repair.class);
    var limit = new BigDecimal("9.000000000000000000001");
    there.save(new Repair("a", new BigDecimal("10.0")));
    there.save(new Repair("b", limit));
    here.save(new Repair("c", new BigDecimal("100")));
    here.save(new Repair("d", new BigDecimal("9.0")));

    sync(here.where(Filters.gt(Repair::cost, limit)));

    assertThat(here.orderBy(Repair::cost).list())
        .extracting(Repair::id)
        .containsExactly("d", "a", "c");
    assertThat(there.orderBy(Repair::cost).list())
        .extracting(Repair::id)
        .containsExactly("b", "a", "c");
  }

  enum Level {
    LOW(1),
    HIGH(2);

    @JsonValue final int code;

    Level(int code) {
      this.code = code;
    }
  }

  record Tagged(@Id String id, Set<String> tags, Level level, List<Level> levels) {}

  @Test
  void givenASetAndNumberedEnums_whenReadAndSavedAgain_thenNothingChanges() {
    TypedCollection<Tagged> all = device.collection(Tagged.class);
    Tagged saved =
        all.save(
            new Tagged(
                "a", new LinkedHashSet<>(List.of("b", "a")), Level.HIGH, List.of(Level.LOW)));
    Object commits = device.execute("{commits{cid}}").data();

    assertThat(all.save(all.get("a").orElseThrow())).isEqualTo(saved);

    assertThat(device.execute("{commits{cid}}").data()).isEqualTo(commits);
  }

  @Test
  void givenALiveQuery_whenTheCollectionIsTruncated_thenItsResultIsEmpty() {
    var here = new AtomicReference<List<Task>>();
    Task saved = local.save(new Task("a", "open", null));
    try (Watch watch = local.watch(here::set)) {
      await().atMost(PATIENCE).until(here::get, List.of(saved)::equals);

      device.retention().truncate("Task", true);

      await().atMost(PATIENCE).until(here::get, List::isEmpty);
    }
  }

  @Test
  void givenConcurrentChanges_whenSynced_thenBothSidesReportTheSameConflict() throws Exception {
    BlockingQueue<Conflict<Task>> here = new LinkedBlockingQueue<>();
    BlockingQueue<Conflict<Task>> there = new LinkedBlockingQueue<>();
    try (Watch first = local.onConflict(here::add);
        Watch second = remote.onConflict(there::add)) {
      local.save(new Task("a", "open", null));
      sync(local);
      local.save(new Task("a", "failed", "Ann"));
      remote.save(new Task("a", "passed", null));
      sync(local);
      var expected =
          new Conflict<>(
              new Task("a", "passed", "Ann"),
              new Task("a", "failed", "Ann"),
              List.of("status"),
              false);
      assertThat(here.poll(1, TimeUnit.MINUTES)).isEqualTo(expected);
      assertThat(there.poll(1, TimeUnit.MINUTES)).isEqualTo(expected);

      local.save(new Task("a", "x", "Ann"));
      local.save(new Task("a", "y", "Ann"));
      remote.save(new Task("a", "b", "Ann"));
      sync(local);
      expected =
          new Conflict<>(
              new Task("a", "y", "Ann"), new Task("a", "b", "Ann"), List.of("status"), false);
      assertThat(here.poll(1, TimeUnit.MINUTES)).isEqualTo(expected);
      assertThat(there.poll(1, TimeUnit.MINUTES)).isEqualTo(expected);

      local.delete("a");
      Task late = remote.save(new Task("a", "late", "Ann"));
      sync(local);
      assertThat(here.poll(1, TimeUnit.MINUTES))
          .returns(true, Conflict::isDeleted)
          .returns(late, Conflict::lost);
      assertThat(there.poll(1, TimeUnit.MINUTES))
          .isEqualTo(new Conflict<>(late, late, List.of("status"), true));
    }
  }

  @Test
  void givenLiveQueries_whenTheHubErasesAnObject_thenTheDeviceConfirmsAndBothResultsLoseIt()
      throws Exception {
    var here = new AtomicReference<List<Task>>();
    var there = new AtomicReference<List<Task>>();
    Task erased = local.save(new Task("a", "open", "Ann"));
    Task kept = local.save(new Task("b", "open", "Bob"));
    try (Sync sync = device.sync().with(hub.address()).pushAndPull(local).start();
        Watch first = local.orderBy(Task::id).watch(here::set);
        Watch second = remote.orderBy(Task::id).watch(there::set)) {
      await().atMost(PATIENCE).until(there::get, List.of(erased, kept)::equals);
      String docIds =
          hub.send(
                  "POST",
                  "/erasure/preview",
                  "{\"collection\":\"Task\",\"filter\":{\"id\":{\"_eq\":\"a\"}}}")
              .get("docIDs")
              .toString();

      hub.send("POST", "/erasure/orders", "{\"collection\":\"Task\",\"docIDs\":" + docIds + "}");

      await().atMost(PATIENCE).until(here::get, List.of(kept)::equals);
      await().atMost(PATIENCE).until(there::get, List.of(kept)::equals);
      await()
          .atMost(PATIENCE)
          .until(
              () -> hub.send("GET", "/erasure/orders", "").at("/0/states/confirmed").asInt() == 2);
      sync.awaitSynced(PATIENCE);
    }
  }

  @Test
  void givenLiveQueries_whenTheHubRestartsAndTheOtherSideWrites_thenBothGetTheSyncedObjects()
      throws Exception {
    var here = new AtomicReference<List<Task>>();
    var there = new AtomicReference<List<Task>>();
    var failure = new AtomicReference<RuntimeException>();
    try (Watch first = local.orderBy(Task::id).watch(here::set);
        Watch second = remote.orderBy(Task::id).watch(there::set, failure::set)) {
      hub.close();
      await().atMost(PATIENCE).until(() -> failure.get() != null);
      hub.start();
      Task own = local.save(new Task("a", "open", "Ann"));
      Task assigned = remote.save(new Task("b", "open", "Ann"));
      Task foreign = remote.save(new Task("c", "open", "Bob"));
      sync(local.where(eq(Task::owner, "Ann")));

      await().atMost(PATIENCE).until(here::get, List.of(own, assigned)::equals);
      await().atMost(PATIENCE).until(there::get, List.of(own, assigned, foreign)::equals);
    }
  }

  @Test
  void givenARemoteUpdate_whenTheNodeRestartsInBetween_thenItFailsAndWritesNothing() {
    Task task = remote.save(new Task("a", "open", null));

    assertThatThrownBy(() ->
            remote.update(
                "a",
                stored -> {
                  hub.close();
                  assertThatCode(hub::start).doesNotThrowAnyException();
                  return new Task("a", "passed", null);
                }))
        .isInstanceOf(DefraException.class)
        .hasMessageContaining("transaction");

    assertThat(remote.get("a")).contains(task);
  }

  record Team(@Id String name) {}

  @CollectionName("Task")
  record TeamTask(
      @Id String id, String status, String owner, @Indexed Integer rank, ToOne<Team> team) {}

  @Test
  void givenANewVersionWithARelation_whenItsTypesExtendTheHub_thenBothVersionsShareTheirObjects()
      throws Exception {
    var tasks = device.collection(TeamTask.class);
    var teams = device.collection(Team.class);
    teams.save(new Team("north"));
    tasks.save(new TeamTask("a", "open", null, 3, ToOne.withId("north")));
    assertThatThrownBy(() -> hub.client().addSchema(tasks.sdl())).hasMessageContaining("--extend");

    JsonNode extended = hub.send("POST", "/schema?extend=true", tasks.sdl());

    assertThat(hub.send("POST", "/schema?extend=true", tasks.sdl()))
        .containsExactlyInAnyOrderElementsOf(extended);
    try (Sync sync = device.sync().with(hub.address()).pushAndPull(tasks, teams).start()) {
      sync.awaitSynced(PATIENCE);
      remote.save(new Task("a", "done", null));
      sync.awaitSynced(PATIENCE);
    }
    assertThat(tasks.list())
        .containsExactly(new TeamTask("a", "done", null, 3, ToOne.withId("north")))
        .isEqualTo(hub.client().collection(TeamTask.class).list());
  }

  @Test
  void givenAnEvictedObject_whenItIsDeleted_thenTheErrorNamesTheEviction() throws Exception {
    local.save(new Task("a", "open", null));
    try (Sync sync = device.sync().with(hub.address()).pushAndPull(local).start()) {
      sync.awaitSynced(PATIENCE);
      device
          .retention()
          .policy("Task")
          .evictAfter(Duration.ofSeconds(1))
          .keeper(sync.status().peers().get(0))
          .apply();
      await().atMost(PATIENCE).until(() -> local.count() == 0);
    }

    assertThatThrownBy(() -> local.delete("a")).hasMessageContaining("evicted");
    assertThat(local.delete("b")).isFalse();
  }
}
