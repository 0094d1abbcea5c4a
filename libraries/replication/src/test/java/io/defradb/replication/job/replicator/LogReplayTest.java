package io.defradb.replication.job.replicator;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.log.LogEntry;
import io.defradb.document.DocId;
import io.defradb.libp2p.transport.memory.MemoryNetwork;
import io.defradb.replication.testing.ProtectedNotes;
import io.defradb.replication.testing.SimulatedNode;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A new replicator meets more documents than a segment of the log has. */
@Tag("slow")
class LogReplayTest {
  private static final String SDL = "type Reading { value: Int } type Setting { value: Int }";
  private static final int COUNT = LogSegment.ENTRIES_MAX + 100;

  private final MemoryNetwork network = new MemoryNetwork(new Random(1));
  private final SimulatedNode sender = node("sender");
  private final SimulatedNode receiver = node("receiver");
  private List<DocId> written;

  private SimulatedNode node(String name) {
    return new SimulatedNode(
        network, name, SDL, ProtectedNotes.PROTECTION, List.of(), false, name.hashCode());
  }

  @BeforeEach
  void writeReadings() {
    sender.removeHeadExchange(); // it would repair what the replicator leaves out
    sender.start();
    receiver.start();
    written = IntStream.range(0, COUNT).mapToObj(i -> write(sender, "Reading", i)).toList();
  }

  private static DocId write(SimulatedNode node, String type, int value) {
    return node.replica().create(type, "{\"value\":" + value + "}", EncryptionChoice.NONE);
  }

  private void await(BooleanSupplier isSo) {
    assertThat(network.schedule().runUntil(isSo, Duration.ofMinutes(10))).isTrue();
  }

  private void replicate(SimulatedNode from, SimulatedNode to) {
    from.replication().setReplicator(to.asTarget(false));
    await(from::isCaughtUp);
  }

  private static List<DocId> created(SimulatedNode node) {
    return node.replica().log(0).stream()
        .filter(entry -> entry.op() == LogEntry.Op.CREATE)
        .map(LogEntry::docId)
        .toList();
  }

  @Test
  void whenItIsSet_thenTheOldestDocumentsArriveFirst() {
    sender.replica().update("Reading", written.get(3), "{\"value\":-1}");
    sender.replica().delete("Reading", written.get(4));

    replicate(sender, receiver);

    // The receiver merges neighbouring batches in parallel.
    assertThat(created(receiver).subList(0, 100)).isSubsetOf(written.subList(0, COUNT / 2));
    assertThat(receiver.replica().heads()).isEqualTo(sender.replica().heads());
  }

  @Test
  void givenAKillOnTheWay_thenAllDocumentsArrive() {
    sender.replication().setReplicator(receiver.asTarget(false));
    await(() -> !created(receiver).isEmpty());
    sender.kill();
    assertThat(created(receiver)).hasSizeLessThan(COUNT);

    sender.start();
    await(sender::isCaughtUp);

    assertThat(receiver.replica().heads()).isEqualTo(sender.replica().heads());
  }

  @Test
  void givenAPeerThatHasLostItsStore_thenItsOwnDocumentsReturn() {
    DocId own = write(receiver, "Setting", 1);
    replicate(receiver, sender);
    receiver.kill();
    var successor = node("successor");
    successor.useKeyOf(receiver);
    successor.removeHeadExchange();
    successor.start();

    replicate(sender, successor);

    assertThat(created(successor)).hasSize(COUNT + 1).contains(own);
  }
}
