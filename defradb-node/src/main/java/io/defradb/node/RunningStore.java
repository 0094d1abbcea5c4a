package io.defradb.node;

import io.defradb.db.verify.Observer;
import io.defradb.db.verify.Verifier;
import io.defradb.engine.DaemonThreads;
import io.defradb.engine.DatabaseEngine;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.http.endpoint.store.StoreControl;
import io.defradb.multiformats.Bytes;
import io.defradb.storage.sealed.KeyRotation;
import java.security.SecureRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Maintains the store of a running node.
 *
 * @param engine returns the current engine, which a purge replaces
 * @param keyring stores a new encryption key durably
 * @param verifying has one permit
 */
record RunningStore(
    Supplier<DatabaseEngine> engine,
    Consumer<Bytes> keyring,
    SecureRandom random,
    Semaphore verifying)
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
    String blockingReason =
        status.isOldKeyNeeded() && status.blockingReason().isEmpty()
            ? engine.get().reclaimer().blockingReason() // it runs first on the same thread
            : status.blockingReason();
    return new Rotation(state, status.isOldKeyNeeded(), status.values(), blockingReason);
  }

  @Override
  public CompletionStage<Void> verify(Observer observer, long bytesPerSecond) {
    if (!verifying.tryAcquire()) {
      throw new DefraException(ErrorCode.BUSY, "another check of the store is running");
    }
    DatabaseEngine checked = engine.get();
    return CompletableFuture.runAsync(
        () -> {
          try {
            flush(checked);
            var verifier = new Verifier(observer, bytesPerSecond);
            verifier.checkFiles(checked.store());
            verifier.checkContent(checked.database());
          } finally {
            verifying.release();
          }
        },
        task -> new DaemonThreads("verify").newThread(task).start());
  }

  /**
   * Moves the latest writes into table files, so that no data depend on the unchecked write-ahead
   * log.
   */
  private static void flush(DatabaseEngine checked) {
    try {
      checked.store().flush();
    } catch (DefraException reported) {
      // A store that cannot write reports that itself, and needs the check most.
    }
  }

  private KeyRotation keyRotation() {
    return engine
        .get()
        .keyRotation()
        .orElseThrow(() -> new DefraException(ErrorCode.UNSUPPORTED, "the store is not encrypted"));
  }
}
