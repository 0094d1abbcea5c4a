package io.defradb.benchmarks.embedded;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Measures the writes, reads and bytes of three embedded databases on one thread. They take turns,
 * and the first half of the turns is a warm-up. The argument is an empty folder.
 */
public final class EmbeddedBenchmark {
  private static final int TURNS = 20;
  private static final int SINGLE_SAVES = 500;
  private static final int BATCH = 500;
  private static final int BATCHES = 9;
  private static final int PER_TURN = SINGLE_SAVES + BATCH * BATCHES;
  private static final int GETS = 10_000;

  private final String name;
  private final Path folder;
  private final Opener opener;
  private final People people;
  private final Random random = new Random(1);
  private long singleNanos;
  private long batchNanos;
  private long getNanos;

  private interface Opener {
    People open(Path folder) throws SQLException;
  }

  private EmbeddedBenchmark(Path parent, String name, Opener opener)
      throws IOException, SQLException {
    this.name = name;
    this.folder = Files.createTempDirectory(parent, "people");
    this.opener = opener;
    this.people = opener.open(folder);
  }

  public static void main(String[] arguments) throws IOException, SQLException {
    Path parent = Files.createDirectories(Path.of(arguments[0]));
    List<EmbeddedBenchmark> all = new ArrayList<>();
    for (boolean isSynced : List.of(true, false)) {
      String mode = isSynced ? ", synced" : ", not synced";
      all.add(new EmbeddedBenchmark(parent, "DefraDB" + mode, it -> new DefraPeople(it, isSynced)));
      all.add(new EmbeddedBenchmark(parent, "SQLite" + mode, it -> new SqlitePeople(it, isSynced)));
    }
    all.add(2, new EmbeddedBenchmark(parent, "ObjectBox, synced", ObjectBoxPeople::new));
    for (int turn = 0; turn < TURNS; turn++) {
      for (EmbeddedBenchmark each : all) {
        each.run(turn);
      }
    }
    System.out.printf(
        "%-20s%10s%10s%10s%10s%n", "per second", "single", "batched", "gets", "bytes");
    for (EmbeddedBenchmark each : all) {
      each.report();
    }
  }

  private void run(int turn) throws SQLException {
    int end = (turn + 1) * PER_TURN;
    List<Person> next = IntStream.range(end - PER_TURN, end).mapToObj(Person::of).toList();
    List<Person> wanted = random.ints(GETS, 0, end).mapToObj(Person::of).toList();
    long start = System.nanoTime();
    for (int i = 0; i < SINGLE_SAVES; i++) {
      people.save(next.subList(i, i + 1));
    }
    long savedSingly = System.nanoTime();
    for (int i = SINGLE_SAVES; i < PER_TURN; i += BATCH) {
      people.save(next.subList(i, i + BATCH));
    }
    long saved = System.nanoTime();
    for (Person person : wanted) {
      if (!people.get(person.id()).equals(person)) {
        throw new IllegalStateException(name + " has changed " + person);
      }
    }
    if (turn >= TURNS / 2) {
      getNanos += System.nanoTime() - saved;
      batchNanos += saved - savedSingly;
      singleNanos += savedSingly - start;
    }
  }

  private void report() throws IOException, SQLException {
    people.close();
    opener.open(folder).close(); // which moves a write-ahead log into the other files
    try (Stream<Path> files = Files.walk(folder)) {
      long bytes = files.filter(Files::isRegularFile).mapToLong(it -> it.toFile().length()).sum();
      System.out.printf(
          Locale.ROOT,
          "%-20s%,10.0f%,10.0f%,10.0f%,10d%n",
          name,
          rate(SINGLE_SAVES, singleNanos),
          rate(BATCH * BATCHES, batchNanos),
          rate(GETS, getNanos),
          bytes / (TURNS * PER_TURN));
    }
  }

  private static double rate(int perTurn, long nanos) {
    return 1e9 * perTurn * TURNS / 2 / (double) nanos;
  }
}
