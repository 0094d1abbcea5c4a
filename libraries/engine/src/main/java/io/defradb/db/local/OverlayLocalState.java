package io.defradb.db.local;

import io.defradb.db.keys.ColumnFamilies;
import io.defradb.db.overlay.Overlay;
import io.defradb.storage.Cursor;
import io.defradb.storage.DigestMask;
import io.defradb.storage.KeyRange;
import io.defradb.storage.WriteBatch;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Gives a transaction access to the node's local key-value data, which is never replicated to
 * peers. The data has a dedicated column family and is accessed through the transaction's write
 * buffer.
 */
public record OverlayLocalState(Overlay overlay) implements LocalState {
  private static final List<Space> DELIVERY = List.of(Space.REPLICATOR, Space.SYNC, Space.ACCOUNT);

  @Override
  public DigestMask mask() {
    return overlay.snapshot().mask();
  }

  @Override
  public byte @Nullable [] get(byte[] key) {
    return overlay.get(ColumnFamilies.LOCAL, key);
  }

  @Override
  public void put(byte[] key, byte[] value) {
    overlay.put(ColumnFamilies.LOCAL, key, value);
  }

  @Override
  public void delete(byte[] key) {
    overlay.delete(ColumnFamilies.LOCAL, key);
  }

  @Override
  public Cursor cursor(KeyRange range) {
    return overlay.cursor(ColumnFamilies.LOCAL, range);
  }

  /** Returns whether a write is of the kind without which a node cannot deliver its backlog. */
  public static boolean isDeliveryProgress(WriteBatch.Operation write) {
    return write.columnFamily().equals(ColumnFamilies.LOCAL)
        && DELIVERY.stream().anyMatch(space -> space.number() == write.key()[0]);
  }
}
