package io.defradb.replication.gate.scope;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.db.Transaction;
import io.defradb.document.DocId;
import io.defradb.document.Value;
import io.defradb.multiformats.Cid;
import io.defradb.replication.testing.RetentionNodes;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The past values of a field come only from blocks that are applied. */
@Tag("slow")
class PastFieldTest extends RetentionNodes {
  @Test
  void givenCutBlocksThatArePendingAgain_whenRewound_thenTheValueIsUnknown() {
    DocId docId = create(edge, "meter");
    increment(edge, docId, 20);
    edge.retention().set(READING, keepHistory(3));
    run(15);
    Cid head = edge.replica().tips().keySet().iterator().next();
    try (Transaction transaction = edge.replica().database().begin(false)) {
      hub.replica().below(head).forEach(transaction.merger()::keep);
      transaction.commit();
    }

    try (Transaction transaction = edge.replica().database().begin(true)) {
      var field =
          new PastField(
              transaction,
              transaction.catalog().requireByName(READING).field("total").orElseThrow(),
              new Value.Int(20),
              List.of(transaction.commits().block(head).orElseThrow().links().get(0).cid()));
      field.rewindBefore(1);

      assertThat(field.isCut()).isTrue();
    }
  }
}
