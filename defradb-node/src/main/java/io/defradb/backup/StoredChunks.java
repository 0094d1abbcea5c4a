package io.defradb.backup;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongConsumer;

/**
 * Decides which files and backups of a target can be restored. It reads a chunk at most once, and
 * not if the target vouches for it. For one thread.
 */
public final class StoredChunks {
  /** Limits the chunks in memory. */
  private static final int READ_AT_ONCE = 8;

  private final BackupRepository repository;
  private final LongConsumer progress;
  private final Map<String, Boolean> isIntact = new ConcurrentHashMap<>();

  /** The time of the last backup. A chunk that was written later is not known to be a backup's. */
  private final Instant lastBackup;

  private Map<String, BackupTarget.Item> listed;

  /** {@code progress} receives the size of each chunk that was read. */
  public StoredChunks(BackupRepository repository, LongConsumer progress) throws IOException {
    this.progress = progress;
    this.repository = repository;
    this.listed = repository.chunks();
    this.lastBackup =
        repository.target().list(BackupRepository.MANIFESTS).stream()
            .map(BackupTarget.Item::written)
            .max(Comparator.naturalOrder())
            .orElse(Instant.MIN);
  }

  /** Notes a chunk that this process has written. It counts after the next {@link #listAgain}. */
  void noteWritten(String digest) {
    isIntact.put(digest, true);
  }

  void listAgain() throws IOException {
    listed = repository.chunks();
  }

  /** Returns whether the target lists all files of a backup as available. It reads none of them. */
  public boolean isComplete(BackupManifest manifest) {
    return manifest.files().stream()
            .flatMap(file -> file.chunks().stream())
            .map(listed::get)
            .mapToLong(chunk -> chunk == null || chunk.isArchived() ? 0 : chunk.size())
            .sum()
        == manifest.bytes();
  }

  boolean isRestorable(BackupManifest manifest) throws IOException {
    for (BackupManifest.StoreFile file : manifest.files()) {
      if (!isRestorable(file)) {
        return false;
      }
    }
    return true;
  }

  boolean isRestorable(BackupManifest.StoreFile file) throws IOException {
    read(file.chunks().stream().distinct().filter(this::isUnknown).toList());
    long size = 0;
    for (String digest : file.chunks()) {
      BackupTarget.Item chunk = listed.get(digest);
      if (chunk == null || chunk.isArchived() || !isIntact.getOrDefault(digest, true)) {
        return false;
      }
      size += chunk.size();
    }
    return size == file.size();
  }

  /** Returns whether a listed chunk must be read, because nothing vouches for its content. */
  private boolean isUnknown(String digest) {
    BackupTarget.Item chunk = listed.get(digest);
    return chunk != null
        && !chunk.isArchived()
        && !isIntact.containsKey(digest)
        && (!repository.target().checksContent() || chunk.written().isAfter(lastBackup));
  }

  /** Reads chunks on this thread, and hashes them on all cores. */
  private void read(List<String> digests) throws IOException {
    int step = Math.min(READ_AT_ONCE, Runtime.getRuntime().availableProcessors());
    for (int from = 0; from < digests.size(); from += step) {
      List<Map.Entry<String, byte[]>> chunks = new ArrayList<>();
      for (String digest : digests.subList(from, Math.min(digests.size(), from + step))) {
        byte[] content = repository.target().get(BackupRepository.chunkName(digest));
        progress.accept(content.length);
        chunks.add(Map.entry(digest, content));
      }
      chunks.parallelStream()
          .forEach(it ->
              isIntact.put(
                  it.getKey(), BackupRepository.digest(it.getValue()).equals(it.getKey())));
    }
  }
}
