package io.defradb.node;

import io.defradb.engine.StoppedStore;
import io.defradb.storage.rocksdb.StoreFolder;
import java.security.SecureRandom;

/**
 * Implements {@code defradb renew-feed}, which starts a new change feed in a store restored from a
 * backup, so that feed consumers do not silently skip commits. The node must be stopped. After a
 * restore from an older backup, new commits get sequence numbers that were used before, so that
 * existing readers would skip them.
 */
public final class FeedRenewal {
  private FeedRenewal() {}

  /**
   * Starts a new feed. Returns false if there is no store.
   *
   * @throws io.defradb.error.DefraException STORAGE_LOCKED while a node runs;
   *     ENCRYPTION_KEY_MISMATCH, or the error of a keyring that cannot be opened
   */
  public static boolean run(NodeConfig config) {
    return run(config, false);
  }

  /**
   * Starts a new feed like {@link #run(NodeConfig)}.
   *
   * @param isLossAccepted whether a store with a damaged write-ahead log continues without the
   *     writes after the damage; otherwise it is rejected with CORRUPT
   */
  public static boolean run(NodeConfig config, boolean isLossAccepted) {
    StoreOpener.requireUsable(config);
    if (!StoreFolder.hasStore(config.store().directory())) {
      return false;
    }
    NodeKeys keys = NodeKeys.open(config, new SecureRandom());
    new StoppedStore(StoreOpener.location(config), keys.encryption()).renew(isLossAccepted);
    return true;
  }
}
