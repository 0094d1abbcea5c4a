package io.defradb.db.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.db.StoreFixture;
import io.defradb.db.Transaction;
import io.defradb.document.DocId;
import io.defradb.document.Value;
import io.defradb.multiformats.Cid;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Blocks that one transaction has read are cached for others that may read them. */
class RecentBlocksTest {
  @Test
  void givenABlockThatAnotherTransactionHasRead_whenRequested_thenOnlyNewerTransactionsSeeIt() {
    try (StoreFixture fixture = StoreFixture.inMemory()) {
      fixture.addSchema("type Airport { name: String }");
      try (Transaction older = fixture.database().begin(true)) {
        DocId docId = fixture.create("Airport", Map.of("name", new Value.Text("Trapani")));
        try (Transaction newer = fixture.database().begin(true)) {
          Cid head = newer.commits().heads(docId).orElseThrow().composite().get(0);
          assertThat(newer.commits().raw(head)).isNotNull();
          assertThat(older.commits().raw(head)).isNull();
          try (Transaction newest = fixture.database().begin(true)) {
            assertThat(newest.commits().raw(head)).isSameAs(newer.commits().raw(head));
          }
        }
      }
    }
  }
}
