package io.defradb.node;

import io.defradb.acp.Principal;
import io.defradb.backup.BackupManifest;
import io.defradb.db.Database;
import io.defradb.db.DocumentReader;
import io.defradb.db.Transaction;
import io.defradb.db.erasure.PeerRecords;
import io.defradb.db.feed.FeedOrigins;
import io.defradb.db.feed.FeedState;
import io.defradb.db.restore.RestorePoint;
import io.defradb.db.restore.Rollback;
import io.defradb.engine.EngineSettings;
import io.defradb.engine.StoppedDatabase;
import io.defradb.engine.StoreLocation;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.graphql.execution.JsonFilters;
import io.defradb.multiformats.Bytes;
import io.defradb.storage.ColumnFamily;
import io.defradb.storage.Cursor;
import io.defradb.storage.KeyRange;
import io.defradb.storage.KeyValueStore;
import io.defradb.storage.Snapshot;
import io.defradb.storage.rocksdb.StoreFolder;
import io.defradb.storage.sealed.KeyRotation;
import io.defradb.storage.sealed.SealedStore;
import io.defradb.v019.policy.PolicyText;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The store of a backup after it was extracted into a folder. It can be checked, and prepared for
 * the start of a node. For one thread.
 */
public final class RestoredStore implements AutoCloseable {
  private final BackupManifest manifest;
  private final StoppedDatabase stopped;

  /**
   * Opens the folder that {@link io.defradb.backup.BackupRepository#extract} has written.
   *
   * @param key {@code null} if the backup is not encrypted
   * @param nativeDirectory see {@link NodeConfig#nativeDirectory}
   * @throws DefraException CORRUPT, ENCRYPTION_KEY_MISMATCH
   */
  public RestoredStore(
      Path folder, BackupManifest manifest, @Nullable Bytes key, @Nullable Path nativeDirectory) {
    var location = new StoreLocation(folder, nativeDirectory);
    if (!StoreFolder.hasStore(folder)) {
      throw new DefraException(ErrorCode.CORRUPT, "the backup has no store");
    }
    var settings =
        new EngineSettings(
            location,
            KeyValueStore.Durability.OS,
            key,
            null,
            true,
            new PolicyText(),
            JsonFilters::parse,
            () -> {});
    this.manifest = manifest;
    this.stopped = StoppedDatabase.open(settings, InstantSource.system(), new SecureRandom());
    long seq = stopped.database().lastSeq();
    if (seq != manifest.seq()) {
      stopped.close();
      throw new DefraException(
          ErrorCode.CORRUPT, "the backup's log differs", "Seq", seq, "Expected", manifest.seq());
    }
  }

  /** Returns the database, for reading. */
  public Database database() {
    return stopped.database();
  }

  /**
   * Reads and decrypts every entry, which checks the checksums of all tables.
   *
   * @param progress receives the size of each entry
   * @throws DefraException CORRUPT, DECRYPTION_FAILED
   */
  public void readAll(LongConsumer progress) {
    try (Snapshot snapshot = stopped.store().snapshot()) {
      for (ColumnFamily column : StoreLocation.COLUMNS) {
        try (Cursor cursor = snapshot.cursor(column, KeyRange.ALL, false)) {
          while (cursor.next()) {
            progress.accept((long) cursor.key().length + cursor.value().length);
          }
        }
      }
    }
  }

  /**
   * Returns the number of stored documents that are not deleted, by collection. It runs no
   * migration, because a backup lacks the modules of lenses.
   */
  public SortedMap<String, Long> documents() {
    SortedMap<String, Long> counts = new TreeMap<>();
    try (Transaction transaction = database().begin(true)) {
      DocumentReader documents = transaction.documents(Principal.NODE);
      transaction.catalog().active().stream()
          .filter(collection -> !collection.isView())
          .forEach(
              collection ->
                  counts.put(collection.name(), documents.countStored(collection, false)));
    }
    return counts;
  }

  /**
   * Gives the store a new change feed, because its next sequence numbers may have been used, and
   * returns the last number of the old feed that it keeps.
   *
   * @param point where the documents are taken back to; {@code null} = nothing is undone
   */
  public long prepare(@Nullable RestorePoint point) {
    try (Transaction transaction = database().begin(false)) {
      FeedOrigins.add(transaction.local(), manifest.feedId(), manifest.seq());
      new PeerRecords(transaction.local()).setRestored(true);
      transaction.commit();
    }
    long seq = point == null ? manifest.seq() : Rollback.run(stopped.database(), point);
    stopped.store().write(FeedState.renewal(manifest.store()), KeyValueStore.Durability.SYNC);
    stopped.store().flush();
    return seq;
  }

  /** Makes another key the only one that opens the store. The node encrypts the values again. */
  public void changeKey(Bytes next) {
    new KeyRotation((SealedStore) stopped.store(), StoreLocation.COLUMNS)
        .beginWith(next, new SecureRandom());
    stopped.store().flush();
  }

  @Override
  public void close() {
    stopped.close();
  }
}
