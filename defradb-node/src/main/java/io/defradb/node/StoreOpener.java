package io.defradb.node;

import io.defradb.engine.StoreLocation;
import io.defradb.storage.KeyValueStore;
import io.defradb.storage.rocksdb.StoreFolder;
import java.security.SecureRandom;
import java.util.function.Consumer;

/**
 * Locates and checks a node's key-value store from its configuration, and opens the store of a
 * stopped node for maintenance commands.
 */
final class StoreOpener {
  private StoreOpener() {}

  static StoreLocation location(NodeConfig config) {
    return config.store().isInMemory()
        ? StoreLocation.MEMORY
        : new StoreLocation(
            config.store().directory(), config.nativeDirectory(), config.store().cacheBytes());
  }

  /**
   * Checks the configured directories and changes nothing.
   *
   * @throws io.defradb.error.DefraException FOREIGN_STORE, NEWER_STORE, CORRUPT: the configured
   *     folder must not be opened
   */
  static void requireUsable(NodeConfig config) {
    if (!config.store().isInMemory()) {
      StoreFolder.requireUsable(config.rootDirectory()); // the root may be a store's own folder
    }
    location(config).requireUsable();
  }

  /**
   * Runs an action on the decrypted store of a stopped node. Returns false if there is no store.
   *
   * @throws io.defradb.error.DefraException STORAGE_LOCKED while a node runs;
   *     ENCRYPTION_KEY_MISMATCH, or the error of a keyring that cannot be opened
   */
  static boolean withStopped(NodeConfig config, Consumer<KeyValueStore> action) {
    requireUsable(config);
    if (!StoreFolder.hasStore(config.store().directory())) {
      return false;
    }
    var random = new SecureRandom();
    NodeKeys keys = NodeKeys.open(config, random);
    StoreLocation location = location(config);
    KeyValueStore files = location.openFiles();
    try (KeyValueStore store = location.unseal(files, keys.encryption(), random)) {
      action.accept(store);
    }
    return true;
  }

  static KeyValueStore.Durability durability(NodeConfig config) {
    return switch (config.store().durability()) {
      case OS -> KeyValueStore.Durability.OS;
      case SYNC -> KeyValueStore.Durability.SYNC;
    };
  }
}
