package io.defradb.replication.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.keys.ColumnFamilies;
import io.defradb.db.log.LogEntry;
import io.defradb.db.retention.policy.RetentionRecords.Figure;
import io.defradb.document.DocId;
import io.defradb.replication.LogBatch;
import io.defradb.replication.Warning;
import io.defradb.replication.testing.RetentionNodes;
import io.defradb.replication.testing.SimulatedNode;
import io.defradb.storage.Cursor;
import io.defradb.storage.KeyRange;
import io.defradb.storage.Snapshot;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A node with a size limit forgets its markers, fingerprints and keys, and loses no write. */
@Tag("long")
class BoundedNodeTest extends RetentionNodes {
  private static final String STOCK = "Stock";

  @Test
  void givenKeysWhoseMarkersHaveExpired_whenTheyAreCreatedAgain_thenTheNewValuesWin() {
    List<String> histories = List.of("1", "9", "1 9", "9 3", "5 1 9");
    histories.forEach(history -> stockWith(history, history));
    DocId deleted = stock("deleted", "1");
    edge.retention().set(STOCK, maxSize());
    load(0, 15, i -> stockWith("c" + i, "0 1"));
    fillWithKeys(15, 55);
    long size = edge.replica().store().sizeBytes();

    histories.forEach(history -> stock(history, "1"));
    assertThatThrownBy(() -> edge.replica().delete(STOCK, deleted))
        .hasMessageContaining("no longer knows whether it has evicted it");
    fillWithKeys(55, 110);
    run(60);

    assertThat(edge.replica().store().sizeBytes()).isLessThan(size * 5 / 4);
    assertThat(hub.replica().state().get(STOCK))
        .hasSize(11_006)
        .filteredOn(it -> histories.contains(it.get("sku").asText()))
        .extracting(it -> it.get("amount").asInt())
        .containsExactly(1, 1, 1, 1, 1);
    assertThat(edge.replication().account().entries()).isEmpty();
    assertThat(edge.replication().warnings())
        .filteredOn(it -> it.cause().equals("key_forgotten"))
        .extracting(Warning::count)
        .containsExactly(4L); // the first history has not changed
    edge.retention().set(STOCK, null);
    sync(STOCK, deleted);
    edge.replica().delete(STOCK, deleted);
  }

  @Test
  void givenAChangedDocument_whenManyKeyedReadingsFollow_thenItsKeyIsStillKnown() {
    stockWith("changed", "1 2");
    stock("unchanged", "1");

    fillWithKeys(0, 55);

    assertThatThrownBy(() -> stock("changed", "3")).hasMessageContaining("was evicted");
    stock("unchanged", "3");
  }

  @Test
  void givenExpiredFingerprints_whenLateAndRepeatedCommitsArrive_thenEachIncrementCountsOnce() {
    SimulatedNode late = node("late", true);
    DocId docId = create(edge, "meter");
    increment(edge, docId, 20);
    push(edge, late);
    run(5);
    await(edge.replication().deleteReplicator(late.asTarget(true)));
    increment(late, docId, 7);

    hub.retention().set(READING, afterKafka(null, 1_000_000, 2));
    for (int second = 0; second < 20; second++) {
      increment(edge, docId, 100);
      run(1);
      deliver();
    }
    run(10);
    assertThat(records(hub, READING, it -> it.get(Figure.FINGERPRINTS)).longValue())
        .isBetween(1L, 2_300L);
    assertThat(bytes(hub)).isLessThan(150_000);
    push(late, hub);
    run(60);
    increment(edge, docId, 1);
    increment(late, docId, 1);
    run(60);

    assertThat(total(hub)).isEqualTo(20 + 7 + 2_000 + 2);
    assertThat(List.of(edge, late)).allMatch(it -> it.replication().account().pending() == 0);
  }

  @Test
  void givenEncryptedDocuments_whenTheirMarkersExpire_thenTheirKeysAreDeleted() {
    var encrypted = new EncryptionChoice(true, Set.of());
    edge.retention().set(READING, maxSize());
    load(0, 35, i -> edge.replica().create(READING, "{\"name\":\"" + i + "\"}", encrypted));
    run(10);

    assertThat(readings(hub)).hasSize(3_500);
    assertThat(keys(hub)).isEqualTo(3_500);
    assertThat(keys(edge)).isBetween(readings(edge).size(), readings(edge).size() + 700);
  }

  @Test
  void givenALongHistoryOfAFloatCounter_thenTheStatusNamesTheCounter() {
    DocId docId = create(edge, "meter");
    edge.retention().set(READING, keepHistory(5));
    increment(edge, docId, 20);
    run(10);
    assertThat(problems(edge, READING)).isEmpty();

    for (int i = 0; i < 20; i++) {
      edge.replica().update(READING, docId, "{\"load\":0.5}");
    }
    run(10);

    assertThat(problems(edge, READING))
        .singleElement()
        .asString()
        .contains("Float counter load cannot be cut");
  }

  @Test
  void givenAGoNodeAsTarget_whenKeysAreCreatedAfterMarkersHaveExpired_thenTheStatusWarns() {
    push(edge, node("go", false));
    fillWithKeys(0, 10);
    assertThat(edge.replication().warnings()).isEmpty();

    fillWithKeys(10, 55);

    assertThat(edge.replication().warnings()).extracting(Warning::cause).contains("key_unchecked");
  }

  @Test
  void givenAHubWithExpiredMarkers_whenTheReplicatorIsSetAgain_thenNoDocumentIsCreatedTwice() {
    fillHubThatForgets();
    await(edge.replication().deleteReplicator(hub.asTarget(true)));
    DocId meanwhile = stock("meanwhile", "1");
    long before = hub.feed().info().newestSeq();

    push(edge, hub);
    run(120);

    assertThat(
            hub.replica()
                .database()
                .<List<LogEntry>>read(it -> LogBatch.read(it, before).entries()))
        .extracting(LogEntry::docId)
        .containsOnly(meanwhile);
    assertThat(edge.replication().warnings())
        .extracting(Warning::cause)
        .containsExactly("not_pushed_again");
  }

  @Test
  void givenAHubWithExpiredMarkers_whenItSubscribesToOlderDocuments_thenItsStatusNamesThem() {
    SimulatedNode offline = node("offline", true);
    DocId missed = offline.replica().create(STOCK, "{\"sku\":\"missed\"}", EncryptionChoice.NONE);
    fillHubThatForgets();
    await(edge.replication().deleteReplicator(hub.asTarget(true)));
    edge.stop();

    hub.replication().collections().add(List.of(STOCK));
    await(offline.host().connect(hub.addresses()));
    run(120);

    assertThat(hub.replication().warnings())
        .filteredOn(it -> it.cause().equals("not_fetched"))
        .flatExtracting(Warning::samples)
        .containsExactly(missed.text());
    assertThat(problems(hub, STOCK)).anyMatch(it -> it.contains("Kafka gets its commits twice"));
  }

  @ParameterizedTest
  @CsvSource({"evicted, key_forgotten", "no policy, key_forgotten", "no replicator, key_unchecked"})
  void givenAForgottenKey_whenItGetsItsFirstValuesAgain_thenTheStatusWarns(
      String change, String cause) {
    DocId valve = stock("valve", "1");
    edge.replica().update(STOCK, valve, "{\"amount\":2}");
    edge.retention().set(STOCK, maxSize());
    load(0, 45, i -> stockWith("c" + i, "0 1"));
    run(10);
    switch (change) {
      case "evicted" -> {
        hub.retention().set(STOCK, afterKafka(Duration.ofSeconds(1), 0, 0));
        deliver(hub, STOCK);
      }
      case "no policy" -> edge.retention().set(STOCK, null);
      default -> await(edge.replication().deleteReplicator(hub.asTarget(true)));
    }
    run(30);

    long before = warned(cause);

    stock("valve", "1");
    run(120);

    assertThat(warned(cause)).isEqualTo(before + 1);
  }

  private long warned(String cause) {
    return edge.replication().warnings().stream()
        .filter(it -> it.cause().equals(cause))
        .mapToLong(Warning::count)
        .sum();
  }

  private void fillHubThatForgets() {
    hub.retention().set(STOCK, afterKafka(null, 1_000_000, 0));
    for (int second = 0; second < 60; second++) {
      load(second, second + 1, i -> stock("s" + i, "0"));
      deliver(hub, STOCK);
    }
    run(10);
    assertThat(records(hub, STOCK, it -> it.get(Figure.UNMARKED_UNTIL)).longValue()).isPositive();
  }

  private List<String> problems(SimulatedNode node, String collection) {
    var status = CompletableFuture.supplyAsync(() -> node.retention().status(collection));
    while (!status.isDone()) {
      run(1);
    }
    return status.join().orElseThrow().problems();
  }

  private static int keys(SimulatedNode node) {
    int count = 0;
    try (Snapshot snapshot = node.replica().store().snapshot();
        Cursor keys = snapshot.cursor(ColumnFamilies.ENCRYPTION, KeyRange.ALL, false)) {
      while (keys.next()) {
        count++;
      }
    }
    return count;
  }

  private DocId stock(String sku, String amount) {
    return edge.replica()
        .create(
            STOCK, "{\"sku\":\"" + sku + "\",\"amount\":" + amount + "}", EncryptionChoice.NONE);
  }

  /** Creates a document, and writes the further amounts. */
  private void stockWith(String sku, String history) {
    List<String> amounts = List.of(history.split(" "));
    DocId docId = stock(sku, amounts.get(0));
    amounts.stream()
        .skip(1)
        .forEach(amount -> edge.replica().update(STOCK, docId, "{\"amount\":" + amount + "}"));
  }

  private void fillWithKeys(int fromSecond, int toSecond) {
    edge.retention().set(STOCK, maxSize());
    load(fromSecond, toSecond, i -> stock("s" + i, "0"));
  }

  /** Writes 100 documents per second. */
  private void load(int fromSecond, int toSecond, IntConsumer write) {
    for (int second = fromSecond; second < toSecond; second++) {
      IntStream.range(100 * second, 100 * second + 100).forEach(write);
      run(1);
    }
  }

  @Test
  void givenALargeCollectionWithALimit_whenTheNodeStartsAgain_thenItKnowsTheSizeWithoutAScan() {
    hub.kill();
    // With a keeper, the first step would also read a batch of documents to ask for their promise.
    edge.retention().set(READING, afterKafka(null, 40_000_000, 0));
    var random = new Random(1);
    IntConsumer write =
        i -> {
          byte[] note = new byte[7_500];
          random.nextBytes(note);
          edge.replica()
              .create(
                  READING,
                  "{\"note\":\"" + Base64.getEncoder().encodeToString(note) + "\"}",
                  EncryptionChoice.NONE);
        };
    load(0, 11, write);
    run(30);
    edge.stop();

    edge.start();

    long reads = edge.disk().countReads(edge.retention()::step);

    assertThat(reads).isLessThan(500);
    assertThatThrownBy(() -> load(11, 20, write)).hasMessageContaining("size limit");
  }
}
