package io.defradb.engine;

import io.defradb.db.txn.DatabaseOptions;
import io.defradb.db.txn.StoreDatabase;
import io.defradb.event.EventBus;
import io.defradb.storage.KeyValueStore;
import java.security.SecureRandom;
import java.time.InstantSource;

/**
 * The database of a store that no node uses, without background work and change feed. For one
 * thread.
 *
 * @param store decrypts the values
 */
public record StoppedDatabase(KeyValueStore store, StoreDatabase database)
    implements AutoCloseable {

  /**
   * Opens a store and its database.
   *
   * @throws io.defradb.error.DefraException ENCRYPTION_KEY_MISMATCH, STORAGE_FAILED, CORRUPT
   */
  public static StoppedDatabase open(
      EngineSettings settings, InstantSource clock, SecureRandom random) {
    StoreLocation location = settings.location();
    KeyValueStore store = location.unseal(location.openFiles(), settings.encryptionKey(), random);
    try {
      var options =
          DatabaseOptions.of(
              settings.durability(),
              WriteSetup.settings(store, settings, Runnable::run, clock, random));
      return new StoppedDatabase(store, StoreDatabase.open(store, options, new EventBus()));
    } catch (RuntimeException | Error failure) {
      store.close();
      throw failure;
    }
  }

  @Override
  public void close() {
    try (store) {
      database.close();
    }
  }
}
