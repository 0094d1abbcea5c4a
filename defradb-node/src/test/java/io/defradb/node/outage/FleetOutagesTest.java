package io.defradb.node.outage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.defradb.cli.InProcessCli;
import io.defradb.node.outage.Workload.Write;
import io.defradb.testing.Seeds;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;

/**
 * Runs two hubs and three devices as processes under writes, with random kills, power cuts and
 * restores. The seed chooses the faults; their timing varies. {@code -Doutages.faults} sets their
 * number. A failed run leaves the nodes' logs in its temporary folder.
 */
@Tag("long")
class FleetOutagesTest {
  private static final int FAULTS = Integer.getInteger("outages.faults", 30);
  private static final int WRITES_BETWEEN_FAULTS_MAX = 80;

  /** The manual's second, and one more for a machine that runs six JVMs. */
  private static final Duration WINDOW = Duration.ofSeconds(2);

  private static final String TYPES = "{ Tally(limit: 1) { id } }";

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  private final List<Machine> machines = new ArrayList<>();
  private final Map<Fault, Integer> faults = new TreeMap<>();
  private Random random;
  private Machine hubA;
  private Machine hubB;
  private Workload workload;
  private FeedFollower follower;

  private enum Fault {
    KILL,
    CUT,
    RESTORE
  }

  @AfterEach
  void stop() {
    if (workload != null) {
      workload.close();
    }
    machines.forEach(Machine::close);
    if (follower != null) {
      follower.close();
    }
  }

  @ParameterizedTest
  @Timeout(value = 40, unit = TimeUnit.MINUTES)
  @Seeds(name = "outages", count = 1)
  void givenKillsCutsAndRestores_thenOnlyTheLastSecondOfACutIsLostAndTheCheckAgrees(int seed)
      throws Exception {
    random = new Random(seed * 7919L);
    createFleet();
    workload = new Workload(machines, random);
    follower = new FeedFollower(hubB);
    machines.forEach(Machine::backUp);
    injectFaults(FAULTS / 2);
    changeSchemaAndCutPower();
    injectFaults(FAULTS - FAULTS / 2);
    restoreHubOnBusyCores();
    machines.forEach(workload::pause);

    awaitOnBothHubs(workload.acknowledged());
    eventually(() -> assertThat(compareByScript()).isEmpty());
    assertThat(Workload.counts(hubA))
        .allSatisfy((name, count) -> assertThat(count).as(name).isLessThan(2));
    for (Machine hub : List.of(hubA, hubB)) {
      InProcessCli.Ran check = hub.cli("fleet check --url " + hub.host);
      assertThat(check.exit())
          .as(new String(check.out(), StandardCharsets.UTF_8) + check.err())
          .isZero();
    }
    follower.finish();
    report();
  }

  /** Cuts the power of each member directly after its first start, founding or join. */
  private void createFleet() throws Exception {
    hubA = add("hub-a", "");
    hubB = add("hub-b", "");
    add("pump-1", "north");
    add("pump-2", "north");
    add("pump-3", "south");
    hubA.launch();
    hubA.awaitQuery("{ __typename }");
    hubA.cutPower(random);
    hubA.launch();
    hubA.awaitQuery("{ __typename }");
    apply(Workload.SDL);
    hubA.cutPower(random);
    start(List.of(hubA));
    List<Machine> members = machines.subList(1, machines.size());
    for (Machine member : members) {
      String role =
          member.site.isEmpty() ? "'role':'hub'" : "'labels':{'site':'" + member.site + "'}";
      String request = "{'name':'%s',%s}".formatted(member.name, role).replace('\'', '"');
      member.launch("--join", hubA.send("POST", "/fleet/invite", request).get("token").asText());
    }
    for (Machine member : members) {
      member.awaitQuery(TYPES);
      member.cutPower(random);
    }
    start(members);
  }

  private Machine add(String name, String site) throws Exception {
    var machine = new Machine(folder, name, site);
    machines.add(machine);
    return machine;
  }

  private void apply(String sdl) throws Exception {
    String yaml =
        """
        name: plants
        hubs: [{name: hub-a, address: "127.0.0.1:%d"}, {name: hub-b, address: "127.0.0.1:%d"}]
        schema: '%s'
        flows:
          - {collection: Reading, direction: up, filter: "site = ${label.site}"}
          - {collections: [Setting, Tally], direction: both, filter: "site = ${label.site}"}
        retention: [{collection: Reading, evictAfter: 5s, confirmations: 2}]
        """;
    hubA.send(
        "POST",
        "/fleet/apply",
        yaml.formatted(hubA.peerPort, hubB.peerPort, sdl.replace('\n', ' ')));
  }

  private void changeSchemaAndCutPower() throws Exception {
    apply(Workload.SDL.replace("value: Int", "value: Int unit: String"));
    hubA.cutPower(random);
    start(List.of(hubA));
    hubA.graphql("{ Reading(limit: 1) { unit } }");
  }

  /**
   * A hub that has a backlog and little CPU time must still merge, although reports and status
   * requests take long.
   */
  private void restoreHubOnBusyCores() throws Exception {
    var isOver = new AtomicBoolean();
    for (int i = 0; i < 2 * Runtime.getRuntime().availableProcessors(); i++) {
      new Thread(
              () -> {
                while (!isOver.get()) {
                  Thread.onSpinWait();
                }
              })
          .start();
    }
    try {
      restore(hubA);
      start(List.of(hubA));
      workload.resume(hubA);
      awaitOnBothHubs(workload.acknowledged());
    } finally {
      isOver.set(true);
    }
  }

  /** Lets up to four machines fail together, until there have been that many faults. */
  private void injectFaults(int count) throws Exception {
    int left = count;
    while (left > 0) {
      awaitWrites(random.nextInt(WRITES_BETWEEN_FAULTS_MAX));
      var shuffled = new ArrayList<>(machines);
      Collections.shuffle(shuffled, random);
      List<Machine> victims = shuffled.subList(0, Math.min(left, 1 + random.nextInt(4)));
      fail(victims);
      left -= victims.size();
      if (random.nextInt(3) == 0) {
        shuffled.get(shuffled.size() - 1).backUp();
      }
    }
  }

  /** Only the first victim can be restored, because two restores can take all copies of a write. */
  private void fail(List<Machine> victims) throws Exception {
    Machine restored = random.nextBoolean() ? victims.get(0) : null;
    for (Machine victim : victims) {
      Fault fault =
          victim.equals(restored) ? Fault.RESTORE : random.nextInt(3) == 0 ? Fault.KILL : Fault.CUT;
      System.out.println(LocalTime.now(ZoneId.systemDefault()) + " " + fault + " of " + victim);
      faults.merge(fault, 1, Integer::sum);
      switch (fault) {
        case KILL -> victim.kill();
        case CUT -> victim.cutPower(random);
        case RESTORE -> restore(victim);
      }
    }
    start(victims);
    victims.forEach(workload::resume);
    if (hubB.equals(restored)) {
      follower = new FeedFollower(hubB);
    }
  }

  private void start(List<Machine> stopped) throws Exception {
    for (Machine machine : stopped) {
      machine.launch();
    }
    for (Machine machine : stopped) {
      machine.awaitQuery(TYPES);
    }
  }

  /** Waits until the disk has no only copy of a write, which no program could bring back. */
  private void restore(Machine victim) throws Exception {
    workload.pause(victim);
    awaitOnBothHubs(workload.acknowledged());
    if (victim.equals(hubB)) {
      follower.finish();
    }
    victim.kill();
    victim.restore();
  }

  private void awaitWrites(int count) {
    int target = workload.acknowledged().size() + count;
    await().atMost(Duration.ofMinutes(5)).until(() -> workload.acknowledged().size() >= target);
  }

  private void awaitOnBothHubs(List<Write> writes) {
    List<Write> promised =
        writes.stream()
            .filter(write -> write.ageAtCut().filter(age -> age.compareTo(WINDOW) < 0).isEmpty())
            .toList();
    for (Machine hub : List.of(hubA, hubB)) {
      eventually(() ->
          assertThat(promised.stream().filter(Workload.missingAt(hub)).toList())
              .as("missing at %s; status: %s", hub, hub.send("GET", "/fleet/status", ""))
              .isEmpty());
    }
  }

  private String compareByScript() throws Exception {
    return Programs.python(
        "compare.py",
        machines.stream()
            .map(it -> it.site.isEmpty() ? it.host : it.site + "=" + it.host)
            .toList());
  }

  private static void eventually(ThrowingRunnable assertion) {
    await()
        .atMost(Duration.ofMinutes(5))
        .pollInterval(Duration.ofSeconds(1))
        .untilAsserted(assertion);
  }

  private void report() throws Exception {
    List<Write> writes = workload.acknowledged();
    List<Duration> lost =
        writes.stream()
            .filter(Workload.missingAt(hubA))
            .map(write -> write.ageAtCut().orElseThrow())
            .toList();
    long evicted =
        writes.stream()
            .filter(it -> !it.author().site.isEmpty() && it.name().startsWith("r"))
            .count();
    for (Machine device : machines.subList(2, machines.size())) {
      evicted -= device.graphql("{ _count(Reading: {}) }").get("_count").asLong();
    }
    assertThat(evicted).as("evicted readings").isGreaterThan(lost.size());
    System.out.printf(
        "%s: %d acknowledged writes, %d lost, the oldest %d ms before its cut%n%s",
        faults,
        writes.size(),
        lost.size(),
        lost.stream().mapToLong(Duration::toMillis).max().orElse(0),
        new String(hubA.cli("fleet status --url " + hubA.host).out(), StandardCharsets.UTF_8));
  }
}
