package io.defradb.db.audit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.defradb.acp.AccessControl;
import io.defradb.acp.Principal;
import io.defradb.db.Database;
import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.Transaction;
import io.defradb.db.account.Notice;
import io.defradb.db.account.NoticeStore;
import io.defradb.db.index.DocumentIndexes;
import io.defradb.db.index.IndexKeys;
import io.defradb.db.log.Origin;
import io.defradb.db.parallel.IdleCoreExecutor;
import io.defradb.db.txn.DatabaseOptions;
import io.defradb.db.txn.StoreDatabase;
import io.defradb.db.write.BlockFactory;
import io.defradb.db.write.StoreWriter.WriteSettings;
import io.defradb.db.write.WriteRandom;
import io.defradb.ddl.CollectionEditor;
import io.defradb.document.Value;
import io.defradb.event.EventBus;
import io.defradb.storage.KeyValueStore;
import io.defradb.storage.KeyValueStore.Durability;
import io.defradb.storage.Snapshot;
import io.defradb.storage.WriteBatch;
import io.defradb.storage.memory.MemoryStore;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Counts the syncs of a database that syncs each write. */
class SyncedCommitsTest {
  private final SyncCounter store = new SyncCounter();
  private final Database database =
      StoreDatabase.open(
          store,
          DatabaseOptions.of(
              Durability.SYNC,
              new WriteSettings(
                  new BlockFactory(null, IdleCoreExecutor.NONE),
                  new DocumentIndexes(new IndexKeys(null)),
                  WriteRandom.of(new Random(1)),
                  AccessControl.OPEN,
                  InstantSource.system())),
          new EventBus());

  /** A store whose syncs are counted, and wait while the test holds the disk. */
  private static final class SyncCounter implements KeyValueStore {
    private final KeyValueStore memory = new MemoryStore();
    private final AtomicInteger syncs = new AtomicInteger();
    private final Semaphore disk = new Semaphore(1);
    private volatile boolean isSynced = true;

    @Override
    public Snapshot snapshot() {
      return memory.snapshot();
    }

    @Override
    public void write(WriteBatch batch, Durability durability) {
      isSynced = false;
      if (durability == Durability.SYNC) {
        sync();
      }
      memory.write(batch, durability);
    }

    @Override
    public void sync() {
      if (!isSynced) {
        disk.acquireUninterruptibly();
        syncs.incrementAndGet();
        isSynced = true;
        disk.release();
      }
    }

    @Override
    public boolean isSynced() {
      return isSynced;
    }

    @Override
    public long sizeBytes() {
      return memory.sizeBytes();
    }

    @Override
    public void close() {
      memory.close();
    }
  }

  @BeforeEach
  void addType() {
    try (Transaction transaction = database.begin(false)) {
      new CollectionEditor().add(transaction, "type Sale { no: Int }");
      transaction.commit();
    }
    store.syncs.set(0);
  }

  @Test
  void givenAWrite_whenItsProgressIsStoredAndAReaderFollows_thenThereIsOneSync() {
    create(1, Origin.LOCAL);
    assertThat(store.isSynced()).isTrue();

    try (Transaction progress = database.begin(false)) {
      progress.markRepeatable();
      new NoticeStore(progress).add(Notice.LOST_ON_DISK, "", 1, List.of());
      progress.commit();
    }
    try (Transaction reader = database.beginSynced()) {
      assertThat(database.syncedSeq()).isEqualTo(reader.log().newestSeq());
    }

    assertThat(store.syncs).hasValue(1);
  }

  @Test
  void givenCommitsOfAPeer_whenTheyAreAcknowledged_thenTheyShareOneSync() {
    long before = database.syncedSeq();
    IntStream.range(0, 10).forEach(no -> create(no, new Origin.Remote("peer")));
    assertThat(database.syncedSeq()).isEqualTo(before);

    database.whenSynced().toCompletableFuture().join();

    assertThat(database.syncedSeq()).isEqualTo(before + 10);
    assertThat(store.syncs).hasValue(1);
  }

  @Test
  void givenASlowSync_whenOthersWrite_thenTheyShareTheNextAndNothingIsVisibleBefore()
      throws InterruptedException {
    long before = newestSeq();
    store.disk.acquire();
    List<Thread> writers =
        IntStream.range(0, 16).mapToObj(no -> new Thread(() -> create(no, Origin.LOCAL))).toList();
    for (Thread writer : writers) {
      writer.start();
      await()
          .pollDelay(Duration.ZERO)
          .pollInterval(Duration.ofMillis(1))
          .until(() -> writer.getState() == Thread.State.WAITING);
    }
    assertThat(newestSeq()).isEqualTo(before);

    store.disk.release();
    for (Thread writer : writers) {
      writer.join();
    }

    assertThat(newestSeq()).isEqualTo(before + 16);
    assertThat(store.syncs).hasValue(2);
  }

  private long newestSeq() {
    return database.read(transaction -> transaction.log().newestSeq());
  }

  private void create(int no, Origin origin) {
    try (Transaction transaction = database.begin(origin)) {
      var sale = transaction.catalog().activeByName("Sale").orElseThrow();
      transaction
          .writer(Principal.NODE)
          .create(sale, Map.of("no", new Value.Int(no)), EncryptionChoice.NONE);
      transaction.commit();
    }
  }
}
