package io.defradb.backup;

import io.defradb.backup.BackupManifest.StoreFile;
import io.defradb.backup.BackupRepository.Backup;
import io.defradb.document.JsonWriter;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.identity.Keyring;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Adds one backup to a target. It stores only the files that the last backup does not have intact,
 * and writes the manifest last, so an interruption leaves the earlier backups as they are. For one
 * thread.
 */
public final class BackupWriter {
  private final BackupRepository repository;
  private final StoredChunks stored;
  private final List<Backup> earlier;
  private final Map<String, StoreFile> reusable = new HashMap<>();
  private final Set<String> namesAtStart;
  private final boolean allowsNewStore;
  private final LongConsumer progress;
  private long addedBytes;

  /**
   * Prepares a backup.
   *
   * @param earlier the backups in the target
   * @param isFull whether all files are stored again
   * @param allowsNewStore whether the backup may be of another store than the earlier ones
   * @param progress receives the size of each part that was read from the node; it may wait
   */
  public BackupWriter(
      BackupRepository repository,
      StoredChunks stored,
      List<Backup> earlier,
      boolean isFull,
      boolean allowsNewStore,
      LongConsumer progress)
      throws IOException {
    this.repository = repository;
    this.earlier = List.copyOf(earlier);
    this.namesAtStart = Set.copyOf(repository.names().values());
    this.allowsNewStore = allowsNewStore;
    this.progress = progress;
    this.stored = stored;
    if (!isFull && !earlier.isEmpty()) { // a table that the last backup lacks does not return
      for (StoreFile file : earlier.getLast().manifest().files()) {
        if (!file.id().isEmpty() && stored.isRestorable(file)) {
          reusable.put(file.id(), file);
        }
      }
    }
  }

  /** Returns the IDs of the files that the node need not send. */
  public List<String> knownFiles() {
    return List.copyOf(reusable.keySet());
  }

  /** Returns the number of bytes that were written to the target. */
  public long addedBytes() {
    return addedBytes;
  }

  /**
   * Stores the backup that a node sends in response to {@link #knownFiles}.
   *
   * @param passphrase encrypts the keys in the response; {@code null} = they are not included
   * @param random a cryptographic source
   * @throws DefraException INVALID_ARGUMENT if the target has the backups of another node or store
   */
  public Backup write(InputStream response, @Nullable String passphrase, RandomGenerator random)
      throws IOException {
    BackupHeader header = BackupHeader.read(response);
    BackupManifest sent = header.manifest();
    requireSameNode(sent);
    requireSameStore(sent);
    List<StoreFile> files = new ArrayList<>();
    for (StoreFile file : sent.files()) {
      StoreFile known = reusable.get(file.id());
      List<String> chunks = known == null ? copy(response, file.size()) : known.chunks();
      files.add(new StoreFile(file.name(), file.size(), file.id(), chunks));
    }
    BackupKeys keys =
        passphrase == null || header.keys().isEmpty()
            ? sent.keys()
            : BackupKeys.seal(header.keys(), passphrase, random);
    BackupManifest manifest = sent.with(keys, abandoned(header), files);
    stored.listAgain();
    if (!stored.isRestorable(manifest)) {
      throw new DefraException(
          ErrorCode.BUSY,
          "files were deleted from the target or archived during the backup: repeat it");
    }
    byte[] content = manifest.write(new JsonWriter()).toBytes();
    TreeMap<Integer, String> names = repository.names();
    requireNoNewerBackup(names, manifest);
    int number = Math.max(names.isEmpty() ? 0 : names.lastKey(), repository.checkHidden()) + 1;
    String name = BackupRepository.manifestName(number, content);
    put(name, content);
    if (repository.hasRival(name)) {
      repository.target().delete(name);
      throw overlap();
    }
    return new Backup(number, name, manifest);
  }

  /** Rejects a backup that another run has overtaken, because the last number counts as newest. */
  private void requireNoNewerBackup(Map<Integer, String> names, BackupManifest manifest)
      throws IOException {
    for (Map.Entry<Integer, String> other : names.entrySet()) {
      if (!namesAtStart.contains(other.getValue())
          && repository.get(other.getKey()).manifest().time().isAfter(manifest.time())) {
        throw overlap();
      }
    }
  }

  private static DefraException overlap() {
    return new DefraException(
        ErrorCode.BUSY,
        "another run has added a backup to the target meanwhile, so this backup was not added. Run one create at a time");
  }

  /**
   * Returns the backups that are ahead of a store that has gone back, now or before an earlier
   * backup. What another copy has abandoned does not count if this store has recorded it.
   */
  private List<Integer> abandoned(BackupHeader header) {
    BackupManifest sent = header.manifest();
    List<Backup> own = earlier.stream().filter(it -> it.manifest().isOfSameStore(sent)).toList();
    Set<Integer> known =
        own.stream().flatMap(it -> it.manifest().abandoned().stream()).collect(Collectors.toSet());
    return own.stream()
        .filter(it ->
            (known.contains(it.number())
                    && !header.backups().times().contains(it.manifest().time()))
                || header.abandons(it.manifest()))
        .map(Backup::number)
        .toList();
  }

  /** Rejects a second node, whose backups would displace those of the first under a keep rule. */
  private void requireSameNode(BackupManifest manifest) {
    if (!earlier.isEmpty() && !peerKey(earlier.getLast().manifest()).equals(peerKey(manifest))) {
      throw new DefraException(
          ErrorCode.INVALID_ARGUMENT,
          "the target has the backups of a node with another peer key: choose another target");
    }
  }

  /** Rejects a node that has lost its store, whose backup a restore would choose as the newest. */
  private void requireSameStore(BackupManifest manifest) {
    if (allowsNewStore
        || earlier.isEmpty()
        || earlier.stream().anyMatch(backup -> backup.manifest().isOfSameStore(manifest))) {
      return;
    }
    BackupManifest newest = earlier.getLast().manifest();
    // A backup without a store ID may differ only in its feed, which a crash has renewed.
    if (!newest.storeId().isEmpty() || manifest.seq() < newest.seq()) {
      throw new DefraException(
          ErrorCode.INVALID_ARGUMENT,
          "the node has another store than the backups in the target, and may have started empty."
              + " Nothing was changed. Mount its volume or restore a backup; if the new store is"
              + " intended, choose another target or add --new-store",
          "Seq",
          manifest.seq(),
          "BackupSeq",
          newest.seq());
    }
  }

  private static String peerKey(BackupManifest manifest) {
    return manifest.keys().fingerprints().getOrDefault(Keyring.PEER_KEY, "");
  }

  private List<String> copy(InputStream response, long size) throws IOException {
    List<String> digests = new ArrayList<>();
    for (long left = size; left > 0; left -= BackupRepository.CHUNK_BYTES) {
      byte[] chunk = new byte[(int) Math.min(left, BackupRepository.CHUNK_BYTES)];
      fill(chunk, response);
      String digest = BackupRepository.digest(chunk);
      put(BackupRepository.chunkName(digest), chunk);
      stored.noteWritten(digest);
      digests.add(digest);
    }
    return digests;
  }

  private void fill(byte[] chunk, InputStream response) {
    try {
      for (int filled = 0; filled < chunk.length; ) {
        int count = response.read(chunk, filled, chunk.length - filled);
        if (count < 0) {
          throw new EOFException("unexpected end of the response");
        }
        filled += count;
        progress.accept(count);
      }
    } catch (IOException e) {
      throw new DefraException(
          ErrorCode.UNAVAILABLE,
          "the node stopped sending the backup, and earlier backups are unchanged: see the node's log",
          e);
    }
  }

  private void put(String name, byte[] content) throws IOException {
    repository.target().put(name, content);
    addedBytes += content.length;
  }
}
