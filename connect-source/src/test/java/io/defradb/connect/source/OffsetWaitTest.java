package io.defradb.connect.source;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.connect.source.offset.SnapshotParts;
import io.defradb.connect.source.offset.SourceOffset;
import io.defradb.connect.source.offset.SourcePartition;
import java.util.List;
import java.util.Map;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.Test;

class OffsetWaitTest {
  private static final SourcePartition A = new SourcePartition("p", "A", 0, 1);
  private static final SourceOffset AT = new SourceOffset.Streaming("f", 7, 0, SnapshotParts.NONE);

  private final Acknowledgements acknowledgements = new Acknowledgements();
  private final SourceRecord heartbeat =
      new SourceRecord(A.toPartition(), AT.toMap(), "heartbeats", null, "beat");
  private final OffsetWait wait =
      new OffsetWait(Map.of(A, AT), List.of(heartbeat), acknowledgements);

  @Test
  void givenADroppedHeartbeat_whenCommitsStoreNothing_thenTheWaitFailsWithTheCause() {
    acknowledgements.acknowledge(heartbeat, false);

    assertThatThrownBy(() -> commitNothing(3)).hasMessageContaining("A transform has dropped them");
  }

  @Test
  void givenAToleratedFailureOfTheProducer_whenTheOffsetIsStoredAnyway_thenTheWaitEnds() {
    acknowledgements.acknowledge(heartbeat, false);
    commitNothing(1);

    assertThat(wait.isOver(() -> Map.of(A, AT))).isTrue();
  }

  @Test
  void givenAHeartbeatOnItsWay_whenCommitsStoreNothing_thenTheWaitContinues() {
    commitNothing(10);
  }

  private void commitNothing(int times) {
    for (int i = 0; i < times; i++) {
      acknowledgements.noteCommit();
      assertThat(wait.isOver(Map::of)).isFalse();
    }
  }
}
