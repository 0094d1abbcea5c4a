package io.defradb.benchmarks;

import io.defradb.acp.AccessControl;
import io.defradb.crypto.KeyType;
import io.defradb.db.Database;
import io.defradb.db.index.DocumentIndexes;
import io.defradb.db.index.IndexKeys;
import io.defradb.db.keys.ColumnFamilies;
import io.defradb.db.parallel.IdleCoreExecutor;
import io.defradb.db.txn.DatabaseOptions;
import io.defradb.db.txn.StoreDatabase;
import io.defradb.db.write.BlockFactory;
import io.defradb.db.write.StoreWriter.WriteSettings;
import io.defradb.db.write.WriteRandom;
import io.defradb.event.EventBus;
import io.defradb.identity.Identity;
import io.defradb.multiformats.Bytes;
import io.defradb.storage.ColumnFamily;
import io.defradb.storage.KeyValueStore;
import io.defradb.storage.KeyValueStore.Durability;
import io.defradb.storage.rocksdb.RocksDbSettings;
import io.defradb.storage.rocksdb.RocksDbStore;
import io.defradb.storage.sealed.SealedStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * A temporary database for JMH benchmarks, with the settings of a node, on RocksDB with encryption
 * at rest. Deleted when closed.
 */
final class OpenDatabase implements AutoCloseable {
  private final Path folder;
  private final KeyValueStore store;
  private final StoreDatabase database;
  private final ExecutorService executor;

  OpenDatabase(boolean isSigned) throws IOException {
    folder = Files.createTempDirectory("benchmark");
    var random = new SecureRandom();
    List<ColumnFamily> columns = new ArrayList<>(ColumnFamilies.ALL);
    columns.add(SealedStore.COLUMN);
    store =
        SealedStore.open(
            RocksDbStore.open(folder, columns, RocksDbSettings.DEFAULT),
            Bytes.wrap(new byte[32]),
            random);
    executor = Executors.newFixedThreadPool(1);
    var signer = isSigned ? Identity.generate(KeyType.SECP256K1, random).privateKey() : null;
    var settings =
        new WriteSettings(
            new BlockFactory(
                signer, new IdleCoreExecutor(executor, Runtime.getRuntime().availableProcessors())),
            new DocumentIndexes(new IndexKeys(new byte[32])),
            WriteRandom.of(random),
            AccessControl.OPEN,
            InstantSource.system());
    database =
        StoreDatabase.open(store, DatabaseOptions.of(Durability.OS, settings), new EventBus());
  }

  Database database() {
    return database;
  }

  @Override
  public void close() throws IOException {
    database.close();
    store.close();
    executor.shutdown();
    try (var files = Files.walk(folder)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }
}
