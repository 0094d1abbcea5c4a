package io.defradb.db.location;

import io.defradb.multiformats.Cid;
import io.defradb.storage.Snapshot;
import java.util.List;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** A snapshot of the store, with the parts of the index that cover all its records. */
public final class IndexSnapshot {
  private final Snapshot snapshot;
  private final List<IndexTable> tables;
  private final IndexManifest manifest;

  IndexSnapshot(Snapshot snapshot, List<IndexTable> tables, IndexManifest manifest) {
    this.snapshot = snapshot;
    this.tables = tables;
    this.manifest = manifest;
  }

  /** Returns the snapshot of the store. Close it. */
  public Snapshot store() {
    return snapshot;
  }

  /**
   * Passes the numbers of the records that may have a block to {@code check}, the newest first, and
   * returns its first result.
   */
  <T> @Nullable T find(Cid cid, LongFunction<@Nullable T> check) {
    return find(cid, false, check);
  }

  /**
   * Like {@link #find}, but in any order. It begins with the oldest runs, which are the largest, so
   * a random block needs few pages.
   */
  <T> @Nullable T findAny(Cid cid, LongFunction<@Nullable T> check) {
    return find(cid, true, check);
  }

  private <T> @Nullable T find(Cid cid, boolean isOldestFirst, LongFunction<@Nullable T> check) {
    long hash = IndexEntry.hash(cid);
    T found = null;
    for (int i = tables.size() - 1; i >= 0 && found == null; i--) {
      found = first(tables.get(i).find(hash), check);
    }
    List<IndexRun> runs = manifest.current();
    for (int i = 0; i < runs.size() && found == null; i++) {
      found = first(runs.get(isOldestFirst ? i : runs.size() - 1 - i).find(snapshot, hash), check);
    }
    return found == null && manifest.formerSeq() > 0
        ? first(FormerIndex.find(snapshot, cid), check)
        : found;
  }

  private static <T> @Nullable T first(List<Long> seqs, LongFunction<@Nullable T> check) {
    for (long seq : seqs) {
      T found = check.apply(seq);
      if (found != null) {
        return found;
      }
    }
    return null;
  }

  /** Returns whether the index has an entry for a block of a record. It reads few runs. */
  boolean contains(Cid cid, long seq) {
    long hash = IndexEntry.hash(cid);
    return tables.stream().anyMatch(table -> table.find(hash).contains(seq))
        || manifest.current().stream()
            .anyMatch(run ->
                run.base < seq && seq <= run.lastSeq && run.find(snapshot, hash).contains(seq));
  }
}
