package io.defradb.replication.scenario;

import static io.defradb.replication.testing.RetentionNodes.READING;
import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.db.policy.RetentionPolicy;
import io.defradb.db.retention.policy.RetentionRecords.Figure;
import io.defradb.libp2p.transport.memory.MemoryNetwork;
import io.defradb.replication.service.PeerServices;
import io.defradb.replication.testing.ProtectedNotes;
import io.defradb.replication.testing.RetentionNodes;
import io.defradb.replication.testing.SimulatedNode;
import io.defradb.replication.testing.SimulatedProcess;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Retention runs as soon as a store is open, some seconds before a slow node listens. */
class RetentionAtStartTest {
  private static final int START_SECONDS = 5;

  private final MemoryNetwork network = new MemoryNetwork(new Random(1));
  private final SimulatedNode hub = new SlowNode("hub", network);
  private final SimulatedNode edge = new SlowNode("edge", network);

  private static final class SlowNode extends SimulatedNode {
    SlowNode(String name, MemoryNetwork network) {
      super(
          network,
          name,
          "type Reading { name: String }",
          ProtectedNotes.PROTECTION,
          List.of(),
          false,
          name.hashCode());
      useRetention();
    }

    @Override
    protected void listen(PeerServices services, SimulatedProcess process) {
      process.schedule(Duration.ofSeconds(START_SECONDS), services::listen);
    }
  }

  @BeforeEach
  void start() {
    hub.start();
    edge.start();
    run(START_SECONDS + 1);
    List<String> keepers = List.of(MemoryNetwork.address("hub") + "/p2p/" + hub.id());
    edge.retention()
        .set(
            READING,
            new RetentionPolicy(
                Duration.ofSeconds(1), "", 1_000_000, 0, null, keepers, 0, "", Set.of()));
  }

  /** A fleet begins to check connections in this time, and would reject an earlier connection. */
  @Test
  void givenAKeeper_whenTheNodeStarts_thenItDialsOnlyOnceItListens() {
    edge.kill();
    edge.start();

    run(START_SECONDS - 1);
    assertThat(edge.host().isConnected(hub.id())).isFalse();

    run(15);
    assertThat(edge.host().isConnected(hub.id())).isTrue();
  }

  @Test
  void givenASubscriberWithManyMarkers_whenItStarts_thenItKeepsThem() {
    var unused = edge.replication().setReplicator(hub.asTarget(true));
    edge.replication().collections().add(List.of(READING));
    for (int i = 0; i < 800; i++) {
      RetentionNodes.create(edge, "r" + i);
    }
    run(30);
    assertThat(countMarkers()).isEqualTo(800);

    edge.kill();
    edge.start();
    run(30);

    assertThat(countMarkers()).isEqualTo(800);
  }

  private long countMarkers() {
    return RetentionNodes.records(edge, READING, it -> it.get(Figure.EXPIRING_MARKERS));
  }

  private void run(int seconds) {
    network.schedule().runFor(Duration.ofSeconds(seconds));
  }
}
