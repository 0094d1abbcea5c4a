package io.defradb.replication.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.db.CommitReader;
import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.Transaction;
import io.defradb.document.DocId;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.libp2p.transport.memory.MemoryNetwork;
import io.defradb.replication.testing.ProtectedNotes;
import io.defradb.replication.testing.SimulatedNode;
import io.defradb.replication.testing.SimulatedTypes;
import io.defradb.testing.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;

/**
 * A simulated subscriber that supports only the reference's protocols, so that nothing but the
 * writer can bring it what it has missed.
 */
@Tag("slow")
class MissedChangesTest {
  private static final Duration MOMENT = Duration.ofSeconds(5);
  private static final int STEPS = 60;

  private final List<DocId> documents = new ArrayList<>();
  private MemoryNetwork network;
  private SimulatedNode writer;
  private SimulatedNode reader;
  private int created;

  private SimulatedNode node(String name, boolean isPlain, List<PeerAddresses> peers, long seed) {
    var node =
        new SimulatedNode(
            network, name, SimulatedTypes.SDL, ProtectedNotes.PROTECTION, peers, isPlain, seed);
    node.removeHeadExchange();
    return node;
  }

  private void start(long seed) {
    network = new MemoryNetwork(new Random(seed));
    writer = node("writer", false, List.of(), seed * 1_000);
    reader = node("reader", true, List.of(writer.addresses()), seed * 1_000 + 1);
    writer.start();
    reader.start();
    reader.replication().collections().add(List.of("User"));
    network.schedule().runFor(MOMENT);
  }

  private void write(Random random) {
    if (documents.isEmpty() || random.nextInt(3) == 0) {
      String json = "{\"name\":\"n" + created++ + "\"}";
      documents.add(writer.replica().create("User", json, EncryptionChoice.NONE));
    } else if (random.nextInt(6) == 0) {
      writer.replica().delete("User", documents.remove(random.nextInt(documents.size())));
    } else {
      writer
          .replica()
          .update(
              "User",
              documents.get(random.nextInt(documents.size())),
              "{\"age\":" + random.nextInt(100) + "}");
    }
  }

  /** Returns whether the reader has all commits of the writer. */
  private boolean isUpToDate() {
    try (Transaction written = writer.replica().database().begin(true);
        Transaction read = reader.replica().database().begin(true)) {
      var all = written.commits().allHeads();
      while (all.hasNext()) {
        CommitReader.DocumentHeads heads = all.next();
        if (!heads.composite().stream().allMatch(read.merger()::isApplied)) {
          return false;
        }
      }
      return true;
    }
  }

  private void awaitUpToDate(Duration limit) {
    for (Duration waited = Duration.ZERO;
        waited.compareTo(limit) < 0 && !isUpToDate();
        waited = waited.plus(MOMENT)) {
      network.schedule().runFor(MOMENT);
    }
    assertThat(isUpToDate()).isTrue();
  }

  @ParameterizedTest
  @Seeds(count = 5)
  void givenInterruptionsAndRestarts_whenNothingChangesAnyMore_thenTheReaderHasEverything(
      long seed) {
    start(seed);
    var random = new Random(seed);
    for (int i = 0; i < STEPS; i++) {
      write(random);
      switch (random.nextInt(12)) {
        case 0 -> network.part("writer", "reader");
        case 1 -> network.join("writer", "reader");
        case 2 -> {
          reader.kill();
          write(random);
          network.schedule().runFor(Duration.ofMillis(random.nextInt(10_000)));
          reader.start();
        }
        case 3 -> {
          writer.stop();
          writer.start();
        }
        default -> {}
      }
      network.schedule().runFor(Duration.ofMillis(random.nextInt(2_000)));
    }
    network.join("writer", "reader");
    awaitUpToDate(Duration.ofMinutes(10));
  }

  @Test
  void givenAThousandChangesWhileTheReaderIsAway_whenItReturns_thenItSoonHasThem() {
    start(11);
    reader.stop();
    for (int i = 0; i < 1_000; i++) {
      writer.replica().create("User", "{\"name\":\"n" + i + "\"}", EncryptionChoice.NONE);
    }
    network.schedule().runFor(MOMENT);
    reader.start();
    awaitUpToDate(Duration.ofMinutes(2));
  }

  /** A Go node that starts connects before it announces its subscriptions. */
  @Test
  void givenMissedChanges_whenTheReaderSubscribesSecondsAfterItHasConnected_thenItGetsThem() {
    start(13);
    reader.replication().collections().remove(List.of("User"));
    reader.stop();
    writer.replica().create("User", "{\"name\":\"x\"}", EncryptionChoice.NONE);
    network.schedule().runFor(MOMENT);
    reader.start();
    network.schedule().runFor(MOMENT);
    reader.replication().collections().add(List.of("User"));
    awaitUpToDate(Duration.ofMinutes(2));
  }

  @Test
  void givenOtherCollections_whenTheReaderReturns_thenItGetsOnlyWhatItSubscribesTo() {
    start(12);
    reader.stop();
    writer.replica().create("User", "{\"name\":\"x\"}", EncryptionChoice.NONE);
    writer.replica().create("Event", "{\"text\":\"x\"}", EncryptionChoice.NONE);
    network.schedule().runFor(MOMENT);
    reader.start();
    network.schedule().runFor(Duration.ofMinutes(2));
    assertThat(reader.replica().state().get("User")).hasSize(1);
    assertThat(reader.replica().state().get("Event")).isEmpty();
  }
}
