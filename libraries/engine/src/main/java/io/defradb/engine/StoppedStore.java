package io.defradb.engine;

import io.defradb.acp.AccessControl;
import io.defradb.db.ConflictRetry;
import io.defradb.db.erasure.PeerRecords;
import io.defradb.db.feed.FeedState;
import io.defradb.db.keys.ColumnFamilies;
import io.defradb.db.log.LogKeys;
import io.defradb.db.parallel.IdleCoreExecutor;
import io.defradb.db.repair.Rebuild;
import io.defradb.db.txn.DatabaseOptions;
import io.defradb.db.txn.StoreDatabase;
import io.defradb.db.verify.Finding;
import io.defradb.db.verify.LostDocument;
import io.defradb.db.verify.Observer;
import io.defradb.db.verify.Verifier;
import io.defradb.db.write.BlockFactory;
import io.defradb.db.write.StoreWriter;
import io.defradb.db.write.WriteRandom;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.event.EventBus;
import io.defradb.multiformats.Bytes;
import io.defradb.storage.BootId;
import io.defradb.storage.KeyGaps;
import io.defradb.storage.KeyValueStore;
import io.defradb.storage.KeyValueStore.Durability;
import io.defradb.storage.rocksdb.SalvagedStore;
import io.defradb.storage.rocksdb.StoreFolder;
import io.defradb.storage.rocksdb.StoreReplacement;
import io.defradb.storage.sealed.SealedStore;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Verifies, rebuilds and renews a store that no process has open, also one that cannot be opened.
 * The methods throw STORAGE_LOCKED, FOREIGN_STORE, NEWER_STORE and ENCRYPTION_KEY_MISMATCH.
 */
public final class StoppedStore {
  private final StoreLocation location;
  private final Path directory;
  private final @Nullable Bytes key;
  private final SecureRandom random = new SecureRandom();

  /**
   * The data that a rebuilt store lacks.
   *
   * @param records the kinds of records that only this node had, and of which some may be lost
   * @param hasLostCommits whether the list of lost documents has new entries
   * @param hasNewFeed whether the change feed gets a new ID
   */
  public record Loss(List<String> records, boolean hasLostCommits, boolean hasNewFeed) {}

  /** {@code key} is null for a store without encryption. */
  public StoppedStore(StoreLocation location, @Nullable Bytes key) {
    this.location = location;
    this.directory = Objects.requireNonNull(location.directory());
    this.key = key;
  }

  /** Reports all damage. It changes no data, but completes a large write of a killed node. */
  public void verify(Observer observer, long bytesPerSecond) {
    unusable().ifPresent(reason -> observer.found(new Finding(Finding.Kind.FILE, "store", reason)));
    completeLargeWrite();
    StoreFolder.whileLocked(
        directory,
        () -> {
          try (SalvagedStore files = salvage()) {
            files
                .damage()
                .forEach(damage -> observer.found(new Finding(Finding.Kind.FILE, "store", damage)));
            if (files.isOpen()) {
              verify(files, observer, new Verifier(observer, bytesPerSecond));
            }
          }
          return true;
        });
  }

  private void verify(SalvagedStore files, Observer observer, Verifier verifier) {
    verifier.checkFiles(files);
    try {
      KeyValueStore store =
          key == null ? SealedStore.openPlain(files) : SealedStore.open(files, key, random);
      verifier.checkContent(database(store)); // it is not closed, because that would write
    } catch (DefraException failure) {
      if (!KeyGaps.isDamage(failure)) {
        throw failure;
      }
      observer.found(new Finding(Finding.Kind.ENTRY, "store", failure.getMessage()));
    }
  }

  /**
   * Completes an interrupted repair, and corrects the file CURRENT. Returns whether it has changed
   * something.
   */
  public boolean prepareRepair() {
    unusable();
    return StoreFolder.whileLocked(
        directory,
        () -> new StoreReplacement(directory).resume() | StoreFolder.repairPointer(directory));
  }

  /**
   * Builds a new store from the readable entries, and puts it in place if {@code isAccepted}
   * agrees. A kill leaves the old store, or a state that {@link #prepareRepair} completes.
   *
   * @return the folder with the old files; empty if the loss was not accepted
   * @throws DefraException CORRUPT if no safe repair is possible
   */
  public Optional<Path> rebuild(Observer observer, Predicate<Loss> isAccepted) {
    var replacement = new StoreReplacement(directory);
    return StoreFolder.whileLocked(
        directory,
        () -> {
          try {
            Loss loss =
                build(new StoreLocation(replacement.begin(), location.nativeDirectory()), observer);
            return isAccepted.test(loss)
                ? Optional.of(replacement.commit())
                : Optional.<Path>empty();
          } finally {
            replacement.discard();
          }
        });
  }

  /**
   * Prepares a restored copy of the files for its start. The change feed gets a new ID, and the
   * node treats its peers as it does after the restore of a backup.
   *
   * @param isLossAccepted see {@link StoreLocation#openFiles(boolean)}
   */
  public void renew(boolean isLossAccepted) {
    try (KeyValueStore store = location.unseal(location.openFiles(isLossAccepted), key, random)) {
      try (FeedState feed = FeedState.open(store, BootId.read(), random)) {
        feed.renew();
      }
      try (StoreDatabase database = database(store)) {
        ConflictRetry.OWN.commit(database, it -> new PeerRecords(it.local()).setRestored(true));
      }
      store.flush();
    }
  }

  /** Deletes the old files of {@link #rebuild}. */
  public void deleteOld(Path folder) {
    new StoreReplacement(directory).delete(folder);
  }

  /** Returns the folder in which an earlier repair has left the old files. */
  public Optional<Path> damagedCopy() {
    return new StoreReplacement(directory).damagedCopy();
  }

  private Loss build(StoreLocation next, Observer observer) {
    KeyValueStore files = next.openFiles();
    try (KeyValueStore store = next.unseal(files, key, random);
        SalvagedStore source = salvage()) {
      var copy = new StoreCopy(source, directory, key, store, observer);
      copy.run();
      boolean hasLogGaps = copy.hasGaps(LogKeys.ENTRIES);
      boolean isUnknown =
          source.hasLostWrites()
              || (hasLogGaps
                  && (copy.hasGaps(ColumnFamilies.STATE) || copy.hasGaps(ColumnFamilies.SYSTEM)));
      boolean isChanged;
      try (StoreDatabase database = database(store)) {
        var rebuild = new Rebuild(database, observer);
        isChanged = rebuild.run();
        isUnknown |= rebuild.hasOrphans() && copy.hasGaps(ColumnFamilies.STATE);
        if (isUnknown) {
          database.inspect(
              false,
              view -> {
                LostDocument.UNKNOWN.add(view.transaction().local());
                observer.found(LostDocument.UNKNOWN.toFinding(view));
              });
        }
      }
      boolean hasNewFeed = isChanged || isUnknown || hasLogGaps || copy.hasGaps(FeedState.COLUMN);
      if (hasNewFeed) {
        copy.endLog(InstantSource.system().instant());
        store.write(FeedState.renewal(), Durability.OS);
      }
      store.flush();
      new MetadataCopy(files, next.directory()).update();
      List<String> records = new ArrayList<>(copy.lostRecords());
      if (source.hasLostWrites()) {
        records.add("the latest changes of any kind");
      }
      return new Loss(records, isChanged || isUnknown, hasNewFeed);
    }
  }

  /** Returns the damage for which a start rejects the folder. */
  private Optional<String> unusable() {
    try {
      location.requireUsable();
      return Optional.empty();
    } catch (DefraException failure) {
      if (failure.code() != ErrorCode.CORRUPT) {
        throw failure;
      }
      return Optional.of(failure.getMessage());
    }
  }

  private void completeLargeWrite() {
    try {
      if (StoreFolder.hasUnfinishedWrite(directory)) {
        location.openFiles().close();
      }
    } catch (DefraException failure) {
      Verifier.requireDamage(failure); // the checks find it again
    }
  }

  private SalvagedStore salvage() {
    return new SalvagedStore(
        directory, StoreLocation.allColumns(), location.settings(), BootId.read());
  }

  /** Opens a database without threads, which signs nothing and parses no policy. */
  private StoreDatabase database(KeyValueStore store) {
    var writes =
        new StoreWriter.WriteSettings(
            new BlockFactory(null, IdleCoreExecutor.NONE),
            WriteSetup.indexes(store),
            WriteRandom.of(random),
            AccessControl.OPEN,
            InstantSource.system());
    return StoreDatabase.open(store, DatabaseOptions.of(Durability.OS, writes), new EventBus());
  }
}
