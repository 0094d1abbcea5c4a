package io.defradb.replication.testing;

import io.defradb.db.CountingSnapshot;
import io.defradb.db.keys.ColumnFamilies;
import io.defradb.db.log.LogKeys;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.storage.ColumnFamily;
import io.defradb.storage.KeyValueStore;
import io.defradb.storage.KeyValueStore.Durability;
import io.defradb.storage.Snapshot;
import io.defradb.storage.WriteBatch;
import io.defradb.storage.memory.MemoryStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** A disk that keeps a node's data when its process ends. It can be full, or lose its power. */
public final class SimulatedDisk {
  private final List<WriteBatch> written = new ArrayList<>();
  private KeyValueStore stored = new MemoryStore();
  private Consumer<ColumnFamily> onRead = column -> {};
  private boolean isFull;
  private boolean hasReserve;

  /** The number of batches in {@link #written} that a power cut does not take. */
  private int synced;

  public void setFull(boolean isFull) {
    this.isFull = isFull;
    hasReserve = false;
  }

  /** Makes the disk full, except for the writes that may use its reserve. */
  public void fillUpToReserve() {
    isFull = true;
    hasReserve = true;
  }

  /** A backup of the disk, as the writes that have led to its content. */
  public record Copy(List<WriteBatch> writes) {}

  public Copy copy() {
    return new Copy(List.copyOf(written));
  }

  /** Replaces the content with a backup. The node must not run. */
  public void restore(Copy copy) {
    stored = new MemoryStore();
    copy.writes().forEach(batch -> stored.write(batch, KeyValueStore.Durability.OS));
    written.clear();
    written.addAll(copy.writes());
    synced = written.size();
  }

  /** Returns the number of writes that a power cut can take. */
  public int countUnsynced() {
    return written.size() - synced;
  }

  /** Loses the unsynced writes, except for the oldest {@code kept}. The node must not run. */
  public void cutPower(int kept) {
    restore(new Copy(List.copyOf(written.subList(0, Math.min(written.size(), synced + kept)))));
  }

  /** Opens the store for one process, which cannot change it after its end. */
  public KeyValueStore open(BooleanSupplier isAlive) {
    synced = written.size(); // an opening store flushes what it finds in its log
    return new KeyValueStore() {
      @Override
      public Snapshot snapshot() {
        requireAlive();
        return new CountingSnapshot(stored.snapshot(), column -> onRead.accept(column));
      }

      @Override
      public void write(WriteBatch batch, Durability durability) {
        requireAlive();
        if (isFull && !(hasReserve && batch.isFreeingSpace())) {
          throw failure().orElseThrow();
        }
        stored.write(batch, durability);
        written.add(batch);
        if (durability == Durability.SYNC) {
          sync();
        }
      }

      @Override
      public void writeBeforeOthers(WriteBatch batch) {
        batch.setFreeingSpace(true); // the real store also uses the reserve
        write(batch, Durability.SYNC);
      }

      @Override
      public void sync() {
        requireAlive();
        synced = written.size();
      }

      @Override
      public Optional<DefraException> failure() {
        return isFull
            ? Optional.of(new DefraException(ErrorCode.STORAGE_FULL, FULL_DISK))
            : Optional.empty();
      }

      @Override
      public boolean isSynced() {
        return countUnsynced() == 0;
      }

      @Override
      public void flush() {
        sync();
      }

      private void requireAlive() {
        if (!isAlive.getAsBoolean()) {
          throw new DefraException(ErrorCode.STORAGE_FAILED, "the process is dead");
        }
      }

      @Override
      public long sizeBytes() {
        return stored.sizeBytes();
      }

      @Override
      public void close() {}
    };
  }

  /** Counts the documents and the frames of the log that are read during some work. */
  public long countReads(Runnable work) {
    var reads = new AtomicLong();
    onRead =
        column ->
            reads.addAndGet(
                column.equals(ColumnFamilies.STATE) || column.equals(LogKeys.ENTRIES) ? 1 : 0);
    work.run();
    onRead = column -> {};
    return reads.get();
  }
}
