package io.defradb.node;

import io.defradb.acp.NodeAccess;
import io.defradb.acp.NodeAccess.Permission;
import io.defradb.acp.Principal;
import io.defradb.backup.BackupHeader;
import io.defradb.backup.BackupKeys;
import io.defradb.backup.BackupManifest;
import io.defradb.db.ConflictRetry;
import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.db.feed.FeedOrigins;
import io.defradb.db.log.LogReader;
import io.defradb.db.restore.BackupTimes;
import io.defradb.db.restore.HistoryGap;
import io.defradb.engine.DatabaseEngine;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.http.endpoint.backup.CheckpointSource;
import io.defradb.http.login.KeyRecipients;
import io.defradb.identity.Keyring;
import io.defradb.multiformats.Bytes;
import io.defradb.storage.StoreCheckpoint;
import io.defradb.storage.rocksdb.FormatFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/** Takes copies of a running node for backups, and decides which callers get them. Thread-safe. */
final class NodeCheckpoints implements CheckpointSource {
  private static final int OPEN_MAX = 4;

  private final NodeConfig config;
  private final DatabaseEngine engine;
  private final InstantSource clock;
  private final Semaphore open = new Semaphore(OPEN_MAX);

  NodeCheckpoints(NodeConfig config, DatabaseEngine engine, InstantSource clock) {
    this.config = config;
    this.engine = engine;
    this.clock = clock;
  }

  @Override
  public Copy take(Principal caller, boolean withKeys, boolean isConfidential) {
    requireAllowed(caller, withKeys, isConfidential);
    if (!open.tryAcquire()) {
      throw new DefraException(ErrorCode.BUSY, "too many backups are running", "Max", OPEN_MAX);
    }
    StoreCheckpoint checkpoint = null;
    try {
      SortedMap<String, Bytes> keys = keys();
      Instant time = clock.instant();
      boolean isRecorded = record(time, withKeys && !caller.isTrusted() ? caller : null);
      checkpoint = engine.store().checkpoint();
      if (!keys.equals(keys())) {
        throw new DefraException(ErrorCode.BUSY, "the keys changed during the backup: repeat it");
      }
      BackupHeader header =
          header(manifest(checkpoint, time, isRecorded, keys), withKeys ? keys : new TreeMap<>());
      return new Taken(header, checkpoint, open, engine.database());
    } catch (RuntimeException | Error failure) {
      if (checkpoint != null) {
        checkpoint.close();
      }
      open.release();
      throw failure;
    }
  }

  /**
   * Rejects a caller who could read more from a copy than from the node. A node without access
   * control has no administrators, so there only the node's identity gets protected data and keys.
   */
  private void requireAllowed(Principal caller, boolean withKeys, boolean isConfidential) {
    try (Transaction transaction = engine.database().begin(true)) {
      NodeAccess access = transaction.nodeAccess();
      access.require(caller, Permission.BACKUP_EXPORT);
      boolean isAdministrator = access.isGranted(caller, Permission.BACKUP_EXPORT);
      if (!isAdministrator
          && (withKeys
              || caller.hasRoles()
              || transaction.catalog().all().stream().anyMatch(it -> it.policy() != null))) {
        throw new DefraException(
            ErrorCode.FORBIDDEN,
            "a backup with keys or protected documents needs an administrator under node access control, or the"
                + " node's own identity, because other logins cannot read everything: run the command with its --rootdir and keyring secret");
      }
    }
    if (withKeys && !isConfidential) {
      throw new DefraException(
          ErrorCode.FORBIDDEN,
          "keys are sent to another machine only with TLS: start with --tls. A proxy must use TLS too, send X-Forwarded-Proto, and be in --trusted-proxies");
    }
  }

  /**
   * Returns false if the store rejects writes, because it then needs its backup most.
   *
   * @param recipient gets the keys; {@code null} = nobody but the node itself
   */
  private boolean record(Instant time, @Nullable Principal recipient) {
    try {
      ConflictRetry.OWN.commit(
          engine.database(),
          transaction -> {
            BackupTimes.add(transaction.local(), time);
            if (recipient != null) {
              new KeyRecipients(transaction.local()).add(recipient.did());
            }
          });
      return true;
    } catch (DefraException rejected) {
      return false;
    }
  }

  private BackupHeader header(BackupManifest manifest, SortedMap<String, Bytes> keys) {
    try (Transaction transaction = engine.database().begin(true)) {
      return new BackupHeader(
          manifest,
          keys,
          FeedOrigins.read(transaction.local()),
          BackupTimes.read(transaction.local()));
    }
  }

  private SortedMap<String, Bytes> keys() {
    SortedMap<String, Bytes> keys = new TreeMap<>();
    Keyring keyring = NodeKeys.keyring(config.keys());
    if (keyring != null) {
      var names = new TreeSet<>(keyring.names());
      names.addAll(List.of(Keyring.ENCRYPTION_KEY, Keyring.PEER_KEY, Keyring.NODE_IDENTITY_KEY));
      names.forEach(name -> keyring.get(name).ifPresent(key -> keys.put(name, Bytes.wrap(key))));
    }
    return keys;
  }

  private BackupManifest manifest(
      StoreCheckpoint checkpoint, Instant time, boolean isRecorded, Map<String, Bytes> keys) {
    return new BackupManifest(
        time,
        isRecorded,
        engine.feedState().storeId(),
        engine.feedState().feedId(),
        checkpoint.read(snapshot -> new LogReader(snapshot).newestSeq()),
        FormatFile.read(config.store().directory()),
        config.store().isEncrypted() && !keys.isEmpty(),
        BackupKeys.of(keys),
        SettingsCopy.of(config),
        engine.database().read(transaction -> HistoryGap.all(transaction.local())),
        List.of(),
        checkpoint.parts().stream()
            .map(part ->
                new BackupManifest.StoreFile(
                    part.path().getFileName().toString(), part.size(), part.id(), List.of()))
            .toList());
  }

  private record Taken(
      BackupHeader header, StoreCheckpoint checkpoint, Semaphore permits, Database database)
      implements Copy {
    @Override
    public void noteSent() {
      try {
        ConflictRetry.OWN.commit(
            database, it -> BackupTimes.noteSent(it.local(), header.manifest().time()));
      } catch (DefraException rejected) {
        // The backup is complete, and other metrics report a store that rejects writes.
      }
    }

    @Override
    public InputStream open(String name) throws IOException {
      checkpoint.requireIntact(name); // a damaged backup must not replace the good ones
      return Files.newInputStream(checkpoint.parts().getFirst().path().resolveSibling(name));
    }

    @Override
    public void close() {
      checkpoint.close();
      permits.release();
    }
  }
}
