package io.defradb.db.retention.reclaim;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.Transaction;
import io.defradb.db.feed.Feed;
import io.defradb.db.feed.FeedState;
import io.defradb.db.keys.ColumnFamilies;
import io.defradb.db.merge.Replica;
import io.defradb.db.order.OrderLimits;
import io.defradb.db.order.OrderMaintainer;
import io.defradb.db.retention.marker.Eviction;
import io.defradb.db.txn.StoreDatabase;
import io.defradb.db.write.WriteRandom;
import io.defradb.document.DocId;
import io.defradb.storage.ColumnFamily;
import io.defradb.storage.KeyValueStore;
import io.defradb.storage.rocksdb.RocksDbSettings;
import io.defradb.storage.rocksdb.RocksDbStore;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReclaimerTest {
  private static final int BYTES = 1 << 20;
  private static final Eviction NO_MARKER =
      new Eviction(Eviction.State.EVICTED, List.of(), List.of(), 0, 0, false, false);

  @TempDir Path folder;
  private final Random random = new Random(1);

  @Test
  void givenAReaderDuringTheCompaction_whenItEnds_thenTheDiskSpaceStillReturns() {
    var columns = new ArrayList<ColumnFamily>(ColumnFamilies.ALL);
    columns.add(FeedState.COLUMN);
    try (KeyValueStore store = RocksDbStore.open(folder, columns, RocksDbSettings.DEFAULT)) {
      var replica =
          new Replica(
              store,
              "type Photo { data: String }",
              WriteRandom.of(random),
              null,
              InstantSource.system());
      Reclaimer reclaimer = reclaimer(replica);
      DocId docId = createPhoto(replica);

      try (Transaction reader = replica.database().begin(true)) {
        evict(replica, docId);
        reclaimer.run();
        assertThat(reader.commits().collectionOf(docId)).isPresent();
        assertThat(store.sizeBytes()).isGreaterThan(BYTES);
      }
      for (int second = 0; second < 60; second++) {
        reclaimer.run();
      }

      assertThat(store.sizeBytes()).isLessThan(BYTES / 4);
    }
  }

  private DocId createPhoto(Replica replica) {
    byte[] data = new byte[BYTES];
    random.nextBytes(data);
    return replica.create(
        "Photo",
        "{\"data\":\"" + Base64.getEncoder().encodeToString(data) + "\"}",
        EncryptionChoice.NONE);
  }

  private static void evict(Replica replica, DocId docId) {
    replica
        .storeDatabase()
        .remove(removal -> {
          removal.evict(removal.transaction().catalog().requireByName("Photo"), docId, NO_MARKER);
          return true;
        });
  }

  private Reclaimer reclaimer(Replica replica) {
    StoreDatabase database = replica.storeDatabase();
    KeyValueStore store = replica.store();
    var feed =
        new Feed(
            database, FeedState.open(store, "", random), replica.events(), InstantSource.system());
    return new Reclaimer(
        database,
        store,
        feed,
        new OrderMaintainer(database, store, OrderLimits.DEFAULT, () -> {}),
        () -> {});
  }
}
