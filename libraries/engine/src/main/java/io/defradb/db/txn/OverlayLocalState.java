package io.defradb.db.txn;

import io.defradb.db.LocalState;
import io.defradb.db.keys.ColumnFamilies;
import io.defradb.db.overlay.Overlay;
import io.defradb.storage.Cursor;
import io.defradb.storage.DigestMask;
import io.defradb.storage.KeyRange;
import io.defradb.storage.WriteBatch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Gives a transaction access to the node's local key-value data, which is never replicated to
 * peers. The data has a dedicated column family and is accessed through the transaction's write
 * buffer.
 *
 * <pre>
 * local: space u8 | key -> value
 * </pre>
 */
record OverlayLocalState(Overlay overlay) implements LocalState {
  private static final List<Space> DELIVERY = List.of(Space.REPLICATOR, Space.SYNC, Space.ACCOUNT);

  @Override
  public DigestMask mask() {
    return overlay.snapshot().mask();
  }

  @Override
  public byte @Nullable [] get(Space space, byte[] key) {
    return overlay.get(ColumnFamilies.LOCAL, stored(space, key));
  }

  @Override
  public void put(Space space, byte[] key, byte[] value) {
    overlay.put(ColumnFamilies.LOCAL, stored(space, key), value);
  }

  @Override
  public void delete(Space space, byte[] key) {
    overlay.delete(ColumnFamilies.LOCAL, stored(space, key));
  }

  @Override
  public List<Entry> list(Space space, byte[] prefix, byte[] from, int max) {
    List<Entry> entries = new ArrayList<>();
    byte[] to = KeyRange.prefix(stored(space, prefix)).to();
    var range = new KeyRange(stored(space, from), to);
    try (Cursor cursor = overlay.cursor(ColumnFamilies.LOCAL, range)) {
      while (entries.size() < max && cursor.next()) {
        byte[] key = cursor.key();
        entries.add(new Entry(Arrays.copyOfRange(key, 1, key.length), cursor.value()));
      }
    }
    return entries;
  }

  @Override
  public int count(Space space, byte[] prefix) {
    int count = 0;
    KeyRange range = KeyRange.prefix(stored(space, prefix));
    try (Cursor cursor = overlay.cursor(ColumnFamilies.LOCAL, range)) {
      while (cursor.next()) {
        count++;
      }
    }
    return count;
  }

  /** Returns whether a write is of the kind without which a node cannot deliver its backlog. */
  static boolean isDeliveryProgress(WriteBatch.Operation write) {
    return write.columnFamily().equals(ColumnFamilies.LOCAL)
        && DELIVERY.stream().anyMatch(space -> space.number() == write.key()[0]);
  }

  static byte[] stored(Space space, byte[] key) {
    return ByteBuffer.allocate(1 + key.length).put((byte) space.number()).put(key).array();
  }
}
