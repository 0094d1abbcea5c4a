package io.defradb.db.audit;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.acp.Principal;
import io.defradb.db.Database;
import io.defradb.db.DocumentReader;
import io.defradb.db.RangeReader;
import io.defradb.db.StoredDocument;
import io.defradb.db.Transaction;
import io.defradb.db.ValueRange;
import io.defradb.document.DocId;
import io.defradb.query.filter.ValueOrder;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.IndexDescription;
import io.defradb.storage.KeyValueStore;
import io.defradb.testing.JavaCommand;
import io.defradb.testing.SeedRange;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Kills a process that writes, and checks its store. {@code -Dkill.rounds=200} runs more rounds,
 * {@code -Dkill.seed=1} another sequence.
 */
@Tag("long")
@Tag("seeded")
class DatabaseKillTest {
  private static final int ROUNDS = Integer.getInteger("kill.rounds", 7);
  private static final long SEED = SeedRange.of("kill", 20261, 1).first();

  @TempDir Path folder;

  private record Acknowledged(String collection, long height) {}

  @Test
  void afterAKillNothingAcknowledgedIsLostAndEverythingAgrees() throws Exception {
    Path directory = folder.resolve("data");
    var random = new Random(SEED);
    Map<DocId, Acknowledged> acknowledged = new HashMap<>();
    long entries = 0;
    int ordersChecked = 0;
    for (int round = 0; round < ROUNDS; round++) {
      Process child =
          new ProcessBuilder(
                  JavaCommand.of(
                      "-XX:TieredStopAtLevel=1",
                      "-cp",
                      System.getProperty("java.class.path"),
                      KilledWriter.class.getName(),
                      directory.toString(),
                      Long.toString(SEED + round)))
              .redirectError(ProcessBuilder.Redirect.INHERIT)
              .start();
      readUntilKilled(child, 50 + random.nextInt(1500), acknowledged);
      try (KeyValueStore store = KilledWriter.openStore(directory);
          Database database = KilledWriter.open(store)) {
        StoreAudit.Findings findings = StoreAudit.run(store, database);
        assertThat(findings.entries()).as("seed %d, round %d", SEED, round).isGreaterThan(entries);
        entries = findings.entries();
        requireAll(acknowledged, database);
        ordersChecked += checkOrders(database);
      }
    }
    assertThat(ordersChecked).isPositive();
  }

  /** Requires that each usable order has every active document once, and returns their number. */
  private static int checkOrders(Database database) {
    int checked = 0;
    try (Transaction transaction = database.begin(true)) {
      CollectionVersion users = transaction.catalog().requireByName("User");
      DocumentReader documents = transaction.documents(Principal.ANONYMOUS);
      for (IndexDescription index : users.indexes()) {
        var all =
            new ValueRange(
                users,
                ValueRange.fieldsOf(users, index),
                List.of(),
                ValueRange.Bounds.NONE,
                ValueRange.Bounds.NONE,
                false);
        RangeReader reader = documents.ranges(all.collection(), bytes -> {}).open(all);
        if (reader != null) {
          List<StoredDocument> found = inOrder(reader);
          assertThat(found.stream().map(StoredDocument::docId))
              .doesNotHaveDuplicates()
              .hasSize((int) documents.count(users, false));
          assertThat(found.stream().map(it -> it.value(all.fields().get(0))))
              .isSortedAccordingTo(ValueOrder.PLAIN);
          checked++;
        }
      }
    }
    return checked;
  }

  private static List<StoredDocument> inOrder(RangeReader reader) {
    List<StoredDocument> found = new ArrayList<>();
    try (RangeReader.Groups groups = Objects.requireNonNull(reader.inOrder(List.of(false)))) {
      while (groups.nextGroup()) {
        Stream.generate(groups::next).takeWhile(Objects::nonNull).forEach(found::add);
      }
    }
    return found;
  }

  private static void requireAll(Map<DocId, Acknowledged> acknowledged, Database database) {
    try (Transaction transaction = database.begin(true)) {
      acknowledged.forEach((docId, last) -> {
        CollectionVersion version =
            transaction.catalog().activeByName(last.collection).orElseThrow();
        assertThat(transaction.commits().tip(version, docId).orElseThrow().height())
            .as("commits of %s", docId)
            .isGreaterThanOrEqualTo(last.height);
      });
    }
  }

  /** Reads what the child printed before it was killed. An incomplete last line is ignored. */
  private static void readUntilKilled(
      Process child, int lines, Map<DocId, Acknowledged> acknowledged) throws Exception {
    try (var reader =
        new BufferedReader(
            new InputStreamReader(child.getInputStream(), StandardCharsets.US_ASCII))) {
      int count = 0;
      String line = reader.readLine();
      while (line != null) {
        if (++count == lines) {
          child.toHandle().destroyForcibly(); // Process.destroyForcibly would close the stream
        }
        String following = reader.readLine();
        if (following != null || count < lines) {
          String[] parts = line.split(" ");
          acknowledged.put(
              new DocId(parts[1]), new Acknowledged(parts[0], Long.parseLong(parts[2])));
        }
        line = following;
      }
      assertThat(count).as("lines before the child ended").isGreaterThanOrEqualTo(lines);
    }
    child.waitFor();
  }
}
