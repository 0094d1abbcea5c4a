package io.defradb.db.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.Transaction;
import io.defradb.db.feed.Feed;
import io.defradb.db.feed.FeedState;
import io.defradb.db.keys.BlockLocation;
import io.defradb.db.keys.ColumnFamilies;
import io.defradb.db.merge.Replica;
import io.defradb.db.order.OrderLimits;
import io.defradb.db.order.OrderMaintainer;
import io.defradb.db.reclaim.Reclaimer;
import io.defradb.db.txn.StoreDatabase;
import io.defradb.db.write.WriteRandom;
import io.defradb.document.DocId;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.storage.KeyValueStore;
import io.defradb.storage.KeyValueStore.Durability;
import io.defradb.storage.Snapshot;
import io.defradb.storage.WriteBatch;
import java.time.InstantSource;
import java.util.List;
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
  private Cid head;
  private Map<Cid, Bytes> history;

  @BeforeEach
  void dropAndSyncAgain() {
    DocId docId = replica.create("Meter", "{\"name\":\"m\"}", EncryptionChoice.NONE);
    replica.update("Meter", docId, "{\"total\":2}");
    replica.update("Meter", docId, "{\"total\":3}");
    head = replica.tips().keySet().iterator().next();
    history = replica.below(head);
    replica.storeDatabase().flush();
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
      assertThat(locations(head)).hasSize(2);
    }

    sweepAndCheck();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3})
  void givenFormat1_whenTheUpgradeIsKilledAfterAnyWrite_thenItsRepetitionCompletesIt(int writes) {
    replica.database().close();
    var firstOnly = new WriteBatch();
    history
        .keySet()
        .forEach(
            cid ->
                firstOnly.put(
                    ColumnFamilies.CID, BlockLocation.key(cid), locations(cid).get(1).encode()));
    replica.store().write(firstOnly, Durability.OS);

    assertThatThrownBy(
            () ->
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

  private List<BlockLocation> locations(Cid block) {
    try (Snapshot snapshot = replica.store().snapshot()) {
      return BlockLocation.decodeAll(snapshot.get(ColumnFamilies.CID, BlockLocation.key(block)));
    }
  }
}
