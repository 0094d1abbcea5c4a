package io.defradb.node.outage;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;

/**
 * Writes to all machines, and lists the acknowledged readings and increments. Each increment is
 * another digit of a counter in base 4, so the total shows how often it was counted.
 */
final class Workload implements AutoCloseable {
  static final String SDL =
      """
      type Reading { id: String @key site: String value: Int }
      type Setting { id: String @key site: String value: Int }
      type Tally { id: String @key site: String total: Int @crdt(type: pncounter) }
      """;

  private static final int DIGITS = 15;
  private static final int PAUSE_MILLIS = 150;
  private static final List<String> SITES = List.of("north", "south");

  private final Queue<Write> acknowledged = new ConcurrentLinkedQueue<>();
  private final Set<Machine> paused = ConcurrentHashMap.newKeySet();
  private final Map<String, AtomicInteger> increments = new ConcurrentHashMap<>();
  private final AtomicInteger readings = new AtomicInteger();
  private final ScheduledExecutorService threads;

  /** An acknowledged write. {@code name} is the key of a reading, or a tally's key and digit. */
  record Write(String name, Machine author, int run, Instant time) {
    /** Returns the time from the acknowledgement to the power cut that ended the author's run. */
    Optional<Duration> ageAtCut() {
      return author.cutOf(run).map(cut -> Duration.between(time, cut));
    }
  }

  @SuppressWarnings("FutureReturnValueIgnored") // the tasks end with their executor
  Workload(List<Machine> machines, Random seeds) {
    threads = Executors.newScheduledThreadPool(machines.size());
    for (Machine machine : machines) {
      var random = new Random(seeds.nextLong());
      threads.scheduleWithFixedDelay(
          () -> write(machine, random), 0, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
    }
  }

  private void write(Machine machine, Random random) {
    synchronized (machine) {
      try {
        if (!paused.contains(machine)) {
          writeOne(machine, random);
        }
      } catch (IOException unacknowledged) {
        // The write may have happened or not.
      } catch (InterruptedException stop) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private void writeOne(Machine machine, Random random) throws IOException, InterruptedException {
    String site = machine.site.isEmpty() ? SITES.get(random.nextInt(2)) : machine.site;
    int kind = random.nextInt(machine.site.isEmpty() ? 2 : 4);
    if (kind == 0) {
      upsert(machine, "Setting", site + random.nextInt(5), site, "value:" + random.nextInt(1000));
      return;
    }
    String name;
    if (kind == 1) {
      int n = increments.computeIfAbsent(site, any -> new AtomicInteger()).getAndIncrement();
      name = site + n / DIGITS + "/" + n % DIGITS;
      upsert(machine, "Tally", site + n / DIGITS, site, "total:" + (1 << 2 * (n % DIGITS)));
    } else {
      name = "r" + readings.incrementAndGet();
      machine.graphql(
          "mutation{create_Reading(input:{id:'%s',site:'%s',value:1}){id}}".formatted(name, site));
    }
    acknowledged.add(new Write(name, machine, machine.run(), Instant.now()));
  }

  private static void upsert(Machine machine, String type, String id, String site, String field)
      throws IOException, InterruptedException {
    machine.graphql(
        "mutation{upsert_%s(filter:{id:{_eq:'%s'}},create:{id:'%2$s',site:'%s',%s},update:{%4$s}){id}}"
            .formatted(type, id, site, field));
  }

  /** Returns when the machine's last write has ended. */
  void pause(Machine machine) {
    synchronized (machine) {
      paused.add(machine);
    }
  }

  void resume(Machine machine) {
    paused.remove(machine);
  }

  List<Write> acknowledged() {
    return new ArrayList<>(acknowledged);
  }

  /** Returns how often a node has each write, by its name. */
  static Map<String, Long> counts(Machine node) throws IOException, InterruptedException {
    JsonNode data = node.graphql("{ Reading { id } Tally { id total } }");
    Map<String, Long> counts = new HashMap<>();
    data.get("Reading").forEach(row -> counts.merge(row.get("id").asText(), 1L, Long::sum));
    for (JsonNode row : data.get("Tally")) {
      for (int digit = 0; digit < DIGITS; digit++) {
        long count = (row.get("total").asLong() >> 2 * digit) & 3;
        counts.merge(row.get("id").asText() + "/" + digit, count, Long::sum);
      }
    }
    return counts;
  }

  /** Returns a test for the writes that a node lacks now. */
  static Predicate<Write> missingAt(Machine node) throws IOException, InterruptedException {
    Map<String, Long> counts = counts(node);
    return write -> counts.getOrDefault(write.name, 0L) == 0;
  }

  @Override
  public void close() {
    threads.shutdownNow();
  }
}
