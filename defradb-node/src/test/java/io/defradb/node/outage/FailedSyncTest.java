package io.defradb.node.outage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.db.keys.ColumnFamilies;
import io.defradb.engine.StoreLocation;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.storage.KeyValueStore;
import io.defradb.storage.WriteBatch;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class FailedSyncTest {
  @TempDir Path folder;

  @Test
  void givenADiskThatFails_whenSynced_thenTheStoreReportsItAndNeverCountsAsSynced()
      throws Exception {
    var batch = new WriteBatch().put(ColumnFamilies.LOCAL, new byte[] {1}, new byte[] {1});
    try (var disk = new LoopDisk(folder);
        KeyValueStore store = new StoreLocation(disk.folder().resolve("data"), null).openFiles()) {
      store.write(batch, KeyValueStore.Durability.OS);
      disk.cutPower();

      assertThatThrownBy(store::sync).isInstanceOf(DefraException.class);

      assertThat(store.failure().map(DefraException::code)).contains(ErrorCode.STORAGE_FAILED);
      assertThatThrownBy(store::sync).isInstanceOf(DefraException.class);
      assertThat(store.isSynced()).isFalse();
      assertThatThrownBy(() -> store.write(batch, KeyValueStore.Durability.OS))
          .isInstanceOf(DefraException.class);
    }
  }
}
