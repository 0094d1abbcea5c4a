package io.defradb.replication.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.db.Transaction;
import io.defradb.document.DocId;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.LogPosition;
import io.defradb.replication.testing.RetentionNodes;
import io.defradb.replication.testing.SimulatedDisk;
import org.junit.jupiter.api.Test;

/** A node tells the positions in its own log from those in a log that it has lost. */
class LogPositionTest extends RetentionNodes {
  private Bytes position(long seq) {
    return hub.replica().database().read(it -> LogPosition.after(seq, it.log()));
  }

  @Test
  void givenPositionsOfACutEntry_thenOnlyTheOneFromBeforeARestoreStandsForTheBeginning() {
    DocId docId = create(hub, "meter");
    run(5);
    SimulatedDisk.Copy copy = hub.disk().copy();
    increment(hub, docId, 10);
    long seq = hub.feed().info().newestSeq();
    Bytes lost = position(seq);
    hub.kill();
    run(5);
    hub.disk().restore(copy);
    hub.start();
    create(hub, "written after the restore");
    increment(hub, docId, 40);
    Bytes valid = position(seq);

    hub.retention().set(READING, afterKafka(null, 0, 3));
    deliver();
    run(15);

    try (Transaction transaction = hub.replica().database().begin(true)) {
      assertThat(transaction.log().entry(seq)).isEmpty();
      assertThat(LogPosition.seq(valid, transaction.log())).isEqualTo(seq);
      assertThat(LogPosition.seq(position(seq), transaction.log())).isEqualTo(seq);
      assertThat(LogPosition.seq(lost, transaction.log())).isZero();
    }
  }
}
