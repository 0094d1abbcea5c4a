package io.defradb.replication.testing;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.storage.KeyValueStore;
import io.defradb.storage.KeyValueStore.Durability;
import io.defradb.storage.Snapshot;
import io.defradb.storage.WriteBatch;
import io.defradb.storage.memory.MemoryStore;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/** A disk that keeps a node's data when its process ends, and that can be full. */
public final class SimulatedDisk {
  private final List<WriteBatch> written = new ArrayList<>();
  private KeyValueStore stored = new MemoryStore();
  private boolean isFull;

  public void setFull(boolean isFull) {
    this.isFull = isFull;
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
  }

  /** Opens the store for one process, which cannot change it after its end. */
  public KeyValueStore open(BooleanSupplier isAlive) {
    return new KeyValueStore() {
      @Override
      public Snapshot snapshot() {
        requireAlive();
        return stored.snapshot();
      }

      @Override
      public void write(WriteBatch batch, Durability durability) {
        requireAlive();
        if (isFull) {
          throw new DefraException(ErrorCode.STORAGE_FULL, "the disk is full");
        }
        stored.write(batch, durability);
        written.add(batch);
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
}
