package io.defradb.storage;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A list of puts, deletes and range deletes that the key-value store applies atomically, in the
 * given order. Not thread-safe.
 */
public final class WriteBatch {
  /**
   * The kind of operation. DELETE_RANGE deletes from {@code key} (inclusive) to {@code value}
   * (exclusive).
   */
  public enum Kind {
    PUT,
    DELETE,
    DELETE_RANGE
  }

  public record Operation(
      Kind kind, ColumnFamily columnFamily, byte[] key, byte @Nullable [] value) {}

  private final List<Operation> operations = new ArrayList<>();

  private boolean isFreeingSpace;
  private boolean isUrgent;

  /**
   * Lets a store write this batch on a nearly full disk, because it removes data, or records the
   * deliveries that a removal waits for.
   */
  public void setFreeingSpace(boolean isFreeing) {
    isFreeingSpace = isFreeing;
  }

  public boolean isFreeingSpace() {
    return isFreeingSpace;
  }

  /** Marks a small batch that ends a right, and so may use most of the reserve of disk space. */
  public void setUrgent(boolean isUrgent) {
    this.isUrgent = isUrgent;
  }

  public boolean isUrgent() {
    return isUrgent;
  }

  public WriteBatch put(ColumnFamily columnFamily, byte[] key, byte[] value) {
    operations.add(new Operation(Kind.PUT, columnFamily, key, value));
    return this;
  }

  public WriteBatch delete(ColumnFamily columnFamily, byte[] key) {
    operations.add(new Operation(Kind.DELETE, columnFamily, key, null));
    return this;
  }

  public WriteBatch deleteRange(ColumnFamily columnFamily, byte[] from, byte[] to) {
    operations.add(new Operation(Kind.DELETE_RANGE, columnFamily, from, to));
    return this;
  }

  public List<Operation> operations() {
    return Collections.unmodifiableList(operations);
  }

  public boolean isEmpty() {
    return operations.isEmpty();
  }
}
