package io.defradb.db.erasure;

import io.defradb.db.local.Codec;
import io.defradb.db.local.LocalState;
import io.defradb.db.local.LocalTable;
import io.defradb.db.local.LocalValue;
import io.defradb.db.local.RecordKind;
import io.defradb.db.local.Space;
import io.defradb.db.log.ByteSink;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Sha256;
import java.nio.ByteBuffer;
import java.util.function.Predicate;

/**
 * Stores records, and lists them in the order of their changes. A position contains a hash of all
 * earlier changes, so a reader notices that the store was restored from an older copy.
 *
 * @param letter the first byte of the journal's keys
 */
public record Journal(LocalState local, char letter) {
  private static final int HASH_BYTES = 8;
  private static final int POSITION_BYTES = Long.BYTES + HASH_BYTES;
  private static final Bytes START = Bytes.wrap(new byte[POSITION_BYTES]);

  /** Stores a record of a table in the space of erasures, or a new version of it. */
  <K, V> void put(LocalTable<K, V> table, K key, V value) {
    table.put(local, key, value);
    byte[] stored = table.storedKey(key);
    Bytes name = Bytes.wrap(stored).slice(1, stored.length);
    Bytes last = end();
    byte[] hash = Sha256.hash(new ByteSink().prefixed(last).prefixed(record(name)).toBytes());
    Bytes position =
        Bytes.wrap(
            ByteBuffer.allocate(POSITION_BYTES)
                .putLong(seq(last) + 1)
                .put(hash, 0, HASH_BYTES)
                .array());
    changes().put(local, seq(position), new Change(position, name));
    endPosition().set(local, position);
  }

  /** Returns the position after the last change. */
  public Bytes end() {
    return endPosition().get(local).orElse(START);
  }

  public boolean isEmpty() {
    return end().equals(START);
  }

  /**
   * Passes the records that have changed after a position to {@code reader}, until it returns
   * false. A position that is not in this journal stands for its start.
   *
   * @return the position after the last record that the reader has received
   */
  public Bytes read(Bytes after, Predicate<Bytes> reader) {
    Bytes position = contains(after) ? after : START;
    while (true) {
      Change change = changes().get(local, seq(position) + 1).orElse(null);
      if (change == null) {
        return position;
      }
      position = change.position;
      if (!reader.test(record(change.key))) {
        return position;
      }
    }
  }

  private boolean contains(Bytes position) {
    return position.length() == POSITION_BYTES
        && changes()
            .get(local, seq(position))
            .filter(it -> it.position.equals(position))
            .isPresent();
  }

  private static long seq(Bytes position) {
    return ByteBuffer.wrap(position.unsafeArray()).getLong();
  }

  private Bytes record(Bytes key) {
    return Space.ERASURE.stored(local, key).orElseThrow();
  }

  private LocalTable<Long, Change> changes() {
    return LocalTable.of(RecordKind.ERASURE_JOURNAL, letter, Codec.U64, Change.CODEC);
  }

  private LocalValue<Bytes> endPosition() {
    return LocalValue.of(RecordKind.ERASURE_JOURNAL, letter, Codec.BYTES);
  }

  /** An entry of the journal, with the key of the changed record in its space. */
  private record Change(Bytes position, Bytes key) {
    static final Codec<Change> CODEC =
        new Codec<>(
            (it, out) -> out.prefixed(it.position).prefixed(it.key),
            in -> new Change(in.prefixed(), in.prefixed()));
  }
}
