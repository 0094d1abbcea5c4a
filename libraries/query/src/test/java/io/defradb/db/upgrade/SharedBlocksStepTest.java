package io.defradb.db.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.Transaction;
import io.defradb.db.feed.Feed;
import io.defradb.db.feed.FeedState;
import io.defradb.db.keys.ColumnFamilies;
import io.defradb.db.log.ByteSink;
import io.defradb.db.merge.Replica;
import io.defradb.db.order.OrderLimits;
import io.defradb.db.order.OrderMaintainer;
import io.defradb.db.retention.reclaim.Reclaimer;
import io.defradb.db.txn.StoreDatabase;
import io.defradb.db.write.WriteRandom;
import io.defradb.document.DocId;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.storage.KeyValueStore;
import io.defradb.storage.KeyValueStore.Durability;
import io.defradb.storage.WriteBatch;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A block that a dropped and a current document have stored stays when the dropped document is
 * swept.
 */
class SharedBlocksStepTest {
  private static final String SDL = "type Meter { name: String total: Int @crdt(type: pncounter) }";

  private final Replica replica = new Replica(SDL, WriteRandom.of(new Random(1)), null);
  private final Map<Cid, Long> firstSeqs = new HashMap<>();
  private Cid head;
  private Map<Cid, Bytes> history;

  @BeforeEach
  void dropAndSyncAgain() {
    DocId docId = replica.create("Meter", "{\"name\":\"m\"}", EncryptionChoice.NONE);
    replica.update("Meter", docId, "{\"total\":2}");
    replica.update("Meter", docId, "{\"total\":3}");
    head = replica.tips().keySet().iterator().next();
    history = replica.below(head);
    history.keySet().forEach(cid -> firstSeqs.put(cid, seq(cid)));
    try (Transaction transaction = replica.database().begin(false)) {
      transaction.catalog().remove(Set.of(replica.collectionId("Meter")));
      transaction.commit();
    }
    replica.addSchema(SDL);
    replica.merge("Meter", head, history);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void givenLocationsInMemoryOrInFiles_whenSwept_thenTheCurrentDocumentKeepsItsBlocks(
      boolean isFiled) {
    if (isFiled) {
      replica.storeDatabase().flush();
    }

    sweepAndCheck();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  void givenFormat1_whenTheUpgradeIsKilledAfterAnyWrite_thenItsRepetitionCompletesIt(int writes) {
    long end = seq(head);
    replica.database().close();
    var firstOnly =
        new WriteBatch()
            .deleteRange(ColumnFamilies.BLOCK_INDEX, new byte[0], new byte[] {-1, -1})
            .put(ColumnFamilies.CID, new byte[1], location(end));
    firstSeqs.forEach(
        (cid, seq) -> firstOnly.put(ColumnFamilies.CID, cid.digest().toArray(), location(seq)));
    replica.store().write(firstOnly, Durability.OS);

    assertThatThrownBy(() ->
            StoreFormat.CURRENT.upgrade(
                new StoreFormatTest.DyingStore(replica.store(), writes), version -> {}))
        .hasMessage("killed");
    StoreFormat.CURRENT.upgrade(replica.store(), version -> {});

    replica.restart();
    sweepAndCheck();
  }

  private void sweepAndCheck() {
    StoreDatabase database = replica.storeDatabase();
    KeyValueStore store = replica.store();
    var feed =
        new Feed(
            database,
            FeedState.open(store, "", new Random(1)),
            replica.events(),
            InstantSource.system());
    new Reclaimer(
            database,
            store,
            feed,
            new OrderMaintainer(database, store, OrderLimits.DEFAULT, () -> {}),
            () -> {})
        .run();
    replica.restart();

    replica.merge("Meter", head, history);

    assertThat(replica.log(0)).filteredOn(entry -> entry.docId() != null).hasSize(3);
    assertThat(replica.below(head)).isEqualTo(history);
    assertThat(replica.state().get("Meter"))
        .singleElement()
        .matches(meter -> meter.get("total").asInt() == 5);
  }

  private long seq(Cid block) {
    try (Transaction transaction = replica.database().begin(true)) {
      return transaction.commits().entry(block).orElseThrow().seq();
    }
  }

  private static byte[] location(long seq) {
    return new ByteSink().varint(seq).varint(0).toBytes();
  }
}
