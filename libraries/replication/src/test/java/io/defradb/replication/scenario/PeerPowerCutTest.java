package io.defradb.replication.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.document.DocId;
import io.defradb.engine.SyncThread;
import io.defradb.libp2p.transport.memory.MemoryNetwork;
import io.defradb.replication.testing.PeerProbe;
import io.defradb.replication.testing.ProtectedNotes;
import io.defradb.replication.testing.SimulatedNode;
import io.defradb.replication.testing.SiteNotes;
import io.defradb.testing.Seeds;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A power cut takes nothing that a peer has received, or that the node has acknowledged to it. */
class PeerPowerCutTest {
  private static final String STAR = "{\"stars\":1}";

  private final MemoryNetwork network = new MemoryNetwork(new Random(1));
  private SimulatedNode writer;
  private SimulatedNode reader;
  private DocId note;

  /** Starts two nodes without the head exchange, which would repair a skipped commit. */
  private void start(boolean isReaderPlain) {
    writer = node("writer", false);
    reader = node("reader", isReaderPlain);
    note = writer.replica().create("Note", "{\"stars\":0}", EncryptionChoice.NONE);
  }

  private SimulatedNode node(String name, boolean isPlain) {
    var node =
        new SimulatedNode(
            network,
            name,
            SiteNotes.SDL,
            ProtectedNotes.PROTECTION,
            List.of(),
            isPlain,
            name.hashCode());
    node.removeHeadExchange();
    node.start();
    return node;
  }

  private void run(long millis) {
    network.schedule().runFor(Duration.ofMillis(millis));
  }

  /** Runs until a condition holds, so that a power cut can follow before the periodic sync. */
  private void runUntilStars(SimulatedNode node, int stars) {
    assertThat(network.schedule().runUntil(() -> stars(node) == stars, Duration.ofMinutes(2)))
        .isTrue();
  }

  private static int stars(SimulatedNode node) {
    return node.replica().state().get("Note").stream()
        .mapToInt(document -> document.get("stars").asInt())
        .sum();
  }

  private static void cutPower(SimulatedNode node) {
    node.cutPower();
    node.start();
  }

  @Test
  void givenNoPeer_whenThePowerIsCut_thenOnlyTheWritesSinceThePeriodicSyncAreLost() {
    start(false);
    writer.replica().update("Note", note, STAR);
    run(SyncThread.PERIOD.toMillis() + 1);
    writer.replica().update("Note", note, STAR);

    cutPower(writer);

    assertThat(stars(writer)).isEqualTo(1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void givenAPushedCommit_whenItsWriterLosesPower_thenTheWriterStillHasIt(boolean isPlain) {
    start(isPlain);
    writer.replication().setReplicator(reader.asTarget(false));
    run(5010);
    writer.replica().update("Note", note, STAR);
    runUntilStars(reader, 1);

    cutPower(writer);

    assertThat(stars(writer)).isEqualTo(1);
  }

  @Test
  void givenAnAnnouncedCommit_whenItsWriterLosesPower_thenTheWriterStillHasIt() {
    start(false);
    reader.replication().collections().add(List.of("Note"));
    reader.host().connect(writer.addresses());
    run(5010);
    writer.replica().update("Note", note, STAR);
    runUntilStars(reader, 1);

    cutPower(writer);

    assertThat(stars(writer)).isEqualTo(1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void givenAnAcknowledgedPush_whenItsReceiverLosesPower_thenItStillHasIt(boolean isPlain) {
    start(isPlain);
    writer.replication().setReplicator(reader.asTarget(false));
    run(5010);
    writer.replica().update("Note", note, STAR);
    assertThat(network.schedule().runUntil(writer::isCaughtUp, Duration.ofSeconds(5))).isTrue();

    cutPower(reader);

    assertThat(stars(reader)).isEqualTo(1);
  }

  @ParameterizedTest
  @EnumSource(names = {"PULL", "KEEPER", "RIGHTS", "ERASURE", "SENT_COMMITS", "PROBLEMS"})
  void givenAResponse_whenTheServerLosesPower_thenItsLogIsAsItWasThen(PeerProbe probe) {
    start(false);
    reader.host().connect(writer.addresses());
    run(5010);
    writer.replica().update("Note", note, STAR);
    assertThat(probe.ask(network, reader, writer, note)).isNotEqualTo(PeerProbe.Result.REJECTED);

    cutPower(writer);

    assertThat(stars(writer)).isEqualTo(1);
  }

  @ParameterizedTest
  @Seeds(count = 6)
  void givenRandomCutsOfBothNodes_thenEachSurvivingIncrementCountsOnce(int seed) {
    var random = new Random(seed * 7919L);
    start(seed % 2 == 0);
    writer.replication().setReplicator(reader.asTarget(false));
    run(5000);
    int expected = 0;
    for (int step = 0; step < 60; step++) {
      writer.replica().update("Note", note, STAR);
      expected++;
      run(random.nextInt(4) == 0 ? random.nextInt(4000) : random.nextInt(4));
      int fault = random.nextInt(8);
      if (fault == 0) {
        cutPower(reader);
      } else if (fault == 1) {
        cutPower(writer);
        assertThat(stars(writer)).isBetween(stars(reader), expected);
        expected = stars(writer);
      }
    }

    run(120_000);

    assertThat(stars(reader)).isEqualTo(stars(writer)).isEqualTo(expected);
  }
}
