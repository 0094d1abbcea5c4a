package io.defradb.db.erasure;

import io.defradb.db.LocalState;
import io.defradb.db.LocalState.Space;
import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Sha256;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Objects;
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

  /** Stores a record, or a new version of it. */
  void put(byte[] key, byte[] value) {
    Bytes last = end();
    byte[] hash = Sha256.hash(new ByteSink().prefixed(last).prefixed(Bytes.wrap(value)).toBytes());
    byte[] position =
        ByteBuffer.allocate(POSITION_BYTES).putLong(seq(last) + 1).put(hash, 0, HASH_BYTES).array();
    local.put(Space.ERASURE, key, value);
    local.put(
        Space.ERASURE,
        entryKey(seq(last) + 1),
        new ByteSink().prefixed(Bytes.wrap(position)).prefixed(Bytes.wrap(key)).toBytes());
    local.put(Space.ERASURE, new byte[] {(byte) letter}, position);
  }

  /** Returns the position after the last change. */
  public Bytes end() {
    byte[] stored = local.get(Space.ERASURE, new byte[] {(byte) letter});
    return stored == null ? START : Bytes.wrap(stored);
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
      byte[] entry = local.get(Space.ERASURE, entryKey(seq(position) + 1));
      if (entry == null) {
        return position;
      }
      var in = new ByteSource(entry);
      position = in.prefixed();
      byte[] value = Objects.requireNonNull(local.get(Space.ERASURE, in.prefixed().unsafeArray()));
      if (!reader.test(Bytes.wrap(value))) {
        return position;
      }
    }
  }

  private boolean contains(Bytes position) {
    byte[] entry =
        position.length() == POSITION_BYTES
            ? local.get(Space.ERASURE, entryKey(seq(position)))
            : null;
    return entry != null
        && Arrays.equals(new ByteSource(entry).prefixed().unsafeArray(), position.unsafeArray());
  }

  private static long seq(Bytes position) {
    return ByteBuffer.wrap(position.unsafeArray()).getLong();
  }

  private byte[] entryKey(long seq) {
    return ByteBuffer.allocate(1 + Long.BYTES).put((byte) letter).putLong(seq).array();
  }
}
