package io.defradb.db.local;

import java.util.Optional;

/** A local record of which a node has at most one. Immutable. */
public final class LocalValue<V> {
  private final LocalTable<Boolean, V> table;

  private LocalValue(LocalTable<Boolean, V> table) {
    this.table = table;
  }

  public static <V> LocalValue<V> of(RecordKind kind, Codec<V> value) {
    return new LocalValue<>(LocalTable.of(kind, Codec.EMPTY, value));
  }

  /** Returns the record of one letter of a kind that has several letters. */
  public static <V> LocalValue<V> of(RecordKind kind, char letter, Codec<V> value) {
    return new LocalValue<>(LocalTable.of(kind, letter, Codec.EMPTY, value));
  }

  public Optional<V> get(LocalState local) {
    return table.get(local, true);
  }

  public boolean exists(LocalState local) {
    return table.contains(local, true);
  }

  public void set(LocalState local, V value) {
    table.put(local, true, value);
  }

  public void delete(LocalState local) {
    table.delete(local, true);
  }

  /** Returns the key as it is in the store, for code that works below transactions. */
  public byte[] storedKey() {
    return table.storedKey(true);
  }
}
