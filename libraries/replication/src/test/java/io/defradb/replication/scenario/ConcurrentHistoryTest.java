package io.defradb.replication.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.document.DocId;
import io.defradb.replication.testing.RetentionNodes;
import org.junit.jupiter.api.Test;

/** A fetch costs what is missing, even if the sender does not know the receiver's heads. */
class ConcurrentHistoryTest extends RetentionNodes {
  private static final int SHARED = 1500;

  @Test
  void givenALongSharedHistory_whenBothSidesHaveWritten_thenOnlyTheNewPartIsSent() {
    DocId docId = create(edge, "meter");
    increment(edge, docId, SHARED);
    run(30);
    await(edge.replication().deleteReplicator(hub.asTarget(true)));
    increment(hub, docId, 1);
    increment(edge, docId, 80);
    run(5);
    long before = edge.host().traffic().sentBytes();

    push(edge, hub);
    run(30);

    assertThat(total(hub)).isEqualTo(SHARED + 81);
    assertThat(edge.host().traffic().sentBytes() - before)
        .as("the whole history has 24 kB")
        .isLessThan(15_000);
  }
}
