package io.defradb.cli.start;

import io.defradb.cli.command.CommandException;
import io.defradb.cli.config.Settings;
import io.defradb.cli.config.StoreMarker;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.error.FileReason;
import io.defradb.file.PrivateFiles;
import io.defradb.identity.FileKeyring;
import io.defradb.logging.Loggers;
import io.defradb.node.NodeConfig;
import io.defradb.node.StartChecks;
import io.defradb.storage.rocksdb.StoreFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Remembers what a node's folder has before a start. It rejects a start that would silently lose
 * the store or a protection, and removes what a failed first start has stored.
 */
final class StartAttempt {
  private final Settings settings;
  private final NodeConfig config;
  private final StoreMarker marker;
  private final boolean hadStore;
  private final List<String> formerKeys;

  /** Has a margin, because file systems round their times. */
  private final Instant began = Instant.now().minusSeconds(2);

  private boolean hasWrittenConfig;

  /** The text that this start has replaced; {@code null} = it has changed nothing. */
  private @Nullable String formerProtections;

  StartAttempt(Settings settings, NodeConfig config) {
    this.settings = settings;
    this.config = config;
    this.marker = new StoreMarker(settings.root());
    this.hadStore = StoreFolder.hasFiles(config.store().directory());
    this.formerKeys = keys();
  }

  private List<String> keys() {
    NodeConfig.KeyringFolder keyring = config.keys().keyring();
    return keyring == null || !Files.isDirectory(keyring.directory())
        ? List.of()
        : FileKeyring.namesIn(keyring.directory());
  }

  /** Checks the start, writes {@code config.yaml} unless it exists, and stores the protections. */
  void begin(boolean allowsNewStore) {
    if (!config.store().isInMemory()
        && !StartChecks.hasStoreOnDisk(config)
        && marker.exists()
        && !allowsNewStore) {
      throw new CommandException(
          "this node has had a store, or a restore has not finished, but there is no store in "
              + config.store().directory()
              + ". Nothing was changed. Mount its volume, or run `defradb backup restore`. To start empty, add --new-store once");
    }
    List<String> mistakes = settings.securityMistakes();
    if (!mistakes.isEmpty()) {
      throw new CommandException(
          "a setting that concerns security may have no effect: correct or remove it. "
              + String.join("; ", mistakes));
    }
    hasWrittenConfig = settings.writeConfigFile();
    if (!config.store().isInMemory()) { // an experiment in memory changes nothing for the store
      keepProtections();
    }
  }

  /** Stores the protections before the node serves a request, because it can be killed then. */
  private void keepProtections() {
    Path file = settings.protectionsFile();
    try {
      String former = Files.exists(file) ? Files.readString(file) : "";
      String next = settings.nextProtections();
      if (!next.equals(former)) {
        writeProtections(next);
        formerProtections = former;
      }
    } catch (IOException e) { // a node with a full disk still starts
      Loggers.get("cli")
          .warn(
              "Cannot write {}, so the next start needs the same settings: {}",
              file,
              FileReason.of(e));
    }
  }

  private void writeProtections(String text) throws IOException {
    if (text.isEmpty()) {
      Files.deleteIfExists(settings.protectionsFile());
    } else {
      PrivateFiles.write(settings.protectionsFile(), text);
    }
  }

  /** Records that the node has a store. */
  void succeeded(Logger log) {
    try {
      if (!config.store().isInMemory()) {
        marker.write();
      }
    } catch (IOException e) {
      log.warn(
          "Cannot record that the node has a store, so it would start empty without it: {}",
          FileReason.of(e));
    }
  }

  /**
   * Removes the settings, keys and store that this start has created, unless another node uses
   * them.
   */
  void failed(RuntimeException failure) {
    ErrorCode code = failure instanceof DefraException known ? known.code() : ErrorCode.INTERNAL;
    try {
      if (formerProtections != null) {
        writeProtections(formerProtections);
      }
      // Another start has come first, or a volume was mounted meanwhile.
      if (!hadStore
          && (code == ErrorCode.STORAGE_LOCKED
              || (!config.store().isInMemory()
                  && !StoreFolder.deleteStoreCreatedAfter(config.store().directory(), began)))) {
        return;
      }
      if (hasWrittenConfig) {
        settings.deleteConfigFile();
      }
      if (!hadStore || code == ErrorCode.ENCRYPTION_KEY_MISMATCH) {
        for (String name : keys()) {
          Path key = settings.keyringFolder().resolve(name);
          if (!formerKeys.contains(name)
              && Files.getLastModifiedTime(key).toInstant().isAfter(began)) {
            Files.delete(key);
          }
        }
      }
    } catch (IOException | DefraException another) {
      failure.addSuppressed(another);
    }
  }
}
