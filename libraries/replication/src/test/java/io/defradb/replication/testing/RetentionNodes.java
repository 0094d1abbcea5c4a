package io.defradb.replication.testing;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.Transaction;
import io.defradb.db.feed.Deliveries;
import io.defradb.db.feed.DeliveryReport;
import io.defradb.db.feed.Feed;
import io.defradb.db.feed.FeedInfo;
import io.defradb.db.log.LogEntry;
import io.defradb.db.policy.RetentionPolicy;
import io.defradb.db.retention.StorageReport;
import io.defradb.db.retention.policy.RetentionRecords;
import io.defradb.document.DocId;
import io.defradb.libp2p.transport.memory.MemoryNetwork;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A simulated edge that pushes to a hub, for the tests of retention. */
public abstract class RetentionNodes {
  public static final String READING = "Reading";
  private static final String SDL =
      "type Reading { name: String @index note: String total: Int @crdt(type: pncounter) load: Float @crdt(type: pncounter) }"
          + " type Stock @key(fields: [\"sku\"]) { sku: String amount: Int } type Account { email: String @index(unique: true) } type Event @branchable { text: String }"
          + " type Team { name: String head: Member @primary @relation(name: \"head\") } type Member { team: Team @primary @relation(name: \"team\") }"
          + ProtectedNotes.SDL;

  public final MemoryNetwork network = new MemoryNetwork(new Random(1));
  public final SimulatedNode hub = node("hub", true);
  public final SimulatedNode edge = node("edge", true);

  public RetentionNodes() {
    push(edge, hub);
  }

  /** Starts a node. One that is not a Java node has only the Go node's protocols. */
  public final SimulatedNode node(String name, boolean isJava) {
    return node(name, isJava, SimulatedNode.Proof.TOLD);
  }

  public final SimulatedNode node(String name, boolean isJava, SimulatedNode.Proof proof) {
    var node =
        new SimulatedNode(
            network,
            name,
            SDL,
            ProtectedNotes.PROTECTION,
            List.of(),
            !isJava,
            proof,
            name.hashCode());
    if (isJava) {
      node.useRetention();
    }
    node.start();
    return node;
  }

  public final void push(SimulatedNode from, SimulatedNode to) {
    await(from.replication().setReplicator(to.asTarget(true)));
  }

  public static RetentionPolicy evictAfter(int seconds, SimulatedNode keeper) {
    return new RetentionPolicy(
        Duration.ofSeconds(seconds),
        "",
        0,
        0,
        null,
        List.of(keeper.id().toString()),
        0,
        "",
        Set.of());
  }

  public RetentionPolicy keepHistory(int commits) {
    return new RetentionPolicy(
        null, "", 0, commits, null, List.of(hub.id().toString()), 0, "", Set.of());
  }

  public RetentionPolicy maxSize(RetentionPolicy.Option... options) {
    return new RetentionPolicy(
        null, "", 1_000_000, 0, null, List.of(hub.id().toString()), 0, "", Set.of(options));
  }

  public static RetentionPolicy afterKafka(@Nullable Duration age, long maxBytes, int keepCommits) {
    return new RetentionPolicy(
        age,
        "",
        maxBytes,
        keepCommits,
        null,
        List.of(),
        0,
        "lake",
        Set.of(RetentionPolicy.Option.ACCEPT_LIMITS));
  }

  /** Reports as the source connector "lake" that Kafka has all readings of the hub. */
  public void deliver() {
    deliver(hub, READING);
  }

  public static void deliver(SimulatedNode hub, String collection) {
    FeedInfo feed = hub.feed().info();
    var report =
        new DeliveryReport(
            "lake",
            feed.feedId(),
            1,
            Set.of(0),
            Map.of(collection, new Deliveries.Delivered(0, feed.newestSeq(), "")));
    hub.feed()
        .register(
            "lake-0",
            feed.feedId(),
            feed.newestSeq(),
            Duration.ofDays(1),
            report,
            new Feed.Start.After(0));
  }

  public static DocId create(SimulatedNode node, String name) {
    return node.replica().create(READING, "{\"name\":\"" + name + "\"}", EncryptionChoice.NONE);
  }

  public static void increment(SimulatedNode node, DocId docId, int times) {
    for (int i = 0; i < times; i++) {
      node.replica().update(READING, docId, "{\"total\":1}");
    }
  }

  public static Set<JsonNode> readings(SimulatedNode node) {
    return node.replica().state().get(READING);
  }

  public static long total(SimulatedNode node) {
    return readings(node).stream().mapToLong(reading -> reading.get("total").asLong()).sum();
  }

  /** Returns the log entries that a node has published and still stores. */
  public static List<LogEntry> events(SimulatedNode node) {
    return node.replica().log(0).stream()
        .filter(entry -> entry.kind() == LogEntry.Kind.DOCUMENT)
        .toList();
  }

  public static <T> T records(
      SimulatedNode node, String collection, Function<RetentionRecords, T> reader) {
    try (Transaction transaction = node.replica().database().begin(true)) {
      return reader.apply(
          new RetentionRecords(transaction, transaction.catalog().requireByName(collection)));
    }
  }

  public static long bytes(SimulatedNode node) {
    return node.retention().storage().collections().stream()
        .mapToLong(StorageReport.Usage::totalBytes)
        .sum();
  }

  public final void run(int seconds) {
    network.schedule().runFor(Duration.ofSeconds(seconds));
  }

  public final <T> T await(CompletionStage<T> stage) {
    CompletableFuture<T> future = stage.toCompletableFuture();
    for (int i = 0; i < 6_000 && !future.isDone(); i++) {
      network.schedule().runFor(Duration.ofMillis(100));
    }
    assertThat(future).isDone();
    return future.join();
  }

  public void sync(String collection, DocId docId) {
    await(edge.replication().sync(collection, List.of(docId.text()), null));
  }

  public void restart(SimulatedNode node) {
    node.kill();
    node.start();
  }
}
