package io.defradb.backup;

import java.io.IOException;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;

/**
 * Decides which files and backups of a target can be restored. It reads a chunk at most once, and
 * not if the target vouches for it. For one thread.
 */
public final class StoredChunks {
  private final BackupRepository repository;
  private final Map<String, Boolean> isIntact = new HashMap<>();

  /** The time of the last backup. A chunk that was written later is not known to be a backup's. */
  private final Instant lastBackup;

  private Map<String, BackupTarget.Item> listed;

  public StoredChunks(BackupRepository repository) throws IOException {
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
    long size = 0;
    for (String digest : file.chunks()) {
      BackupTarget.Item chunk = listed.get(digest);
      if (chunk == null || chunk.isArchived() || !isIntact(digest, chunk)) {
        return false;
      }
      size += chunk.size();
    }
    return size == file.size();
  }

  private boolean isIntact(String digest, BackupTarget.Item chunk) throws IOException {
    Boolean known = isIntact.get(digest);
    if (known == null) {
      BackupTarget target = repository.target();
      known =
          (target.checksContent() && !chunk.written().isAfter(lastBackup))
              || BackupRepository.digest(target.get(chunk.name())).equals(digest);
      isIntact.put(digest, known);
    }
    return known;
  }
}
