package io.defradb.node;

import io.defradb.engine.DatabaseEngine;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.http.endpoint.store.StoreControl;
import io.defradb.multiformats.Bytes;
import io.defradb.storage.sealed.KeyRotation;
import java.security.SecureRandom;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Maintains the store of a running node.
 *
 * @param engine returns the current engine, which a purge replaces
 * @param keyring stores a new encryption key durably
 */
record RunningStore(Supplier<DatabaseEngine> engine, Consumer<Bytes> keyring, SecureRandom random)
    implements StoreControl {

  @Override
  public void rotateKey() {
    keyRotation().begin(keyring, random);
  }

  @Override
  public Rotation rotation() {
    KeyRotation.Status status = keyRotation().status();
    String state =
        !status.isOldKeyNeeded() ? "done" : status.isCompacting() ? "compacting" : "encrypting";
    String obstacle =
        status.isOldKeyNeeded() && status.obstacle().isEmpty()
            ? engine.get().reclaimer().obstacle() // it runs first on the same thread
            : status.obstacle();
    return new Rotation(state, status.isOldKeyNeeded(), status.values(), obstacle);
  }

  private KeyRotation keyRotation() {
    return engine
        .get()
        .keyRotation()
        .orElseThrow(() -> new DefraException(ErrorCode.UNSUPPORTED, "the store is not encrypted"));
  }
}
