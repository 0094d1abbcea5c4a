package io.defradb.db.txn;

import io.defradb.acp.AccessSnapshot;
import io.defradb.db.LocalState;
import io.defradb.db.LocalState.Space;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Gives access to the data of {@link LocalAccessStore}, but always reads from the transaction's
 * snapshot.
 */
record SnapshotAccessStore(LocalState local) implements AccessSnapshot {
  @Override
  public byte @Nullable [] get(byte[] key) {
    return local.get(Space.ACCESS, key);
  }

  @Override
  public void put(byte[] key, byte[] value) {
    local.put(Space.ACCESS, key, value);
  }

  @Override
  public void delete(byte[] key) {
    local.delete(Space.ACCESS, key);
  }

  @Override
  public void deleteAll(byte[] prefix) {
    forEach(prefix, (key, value) -> delete(key));
  }

  @Override
  public void forEach(byte[] prefix, BiConsumer<byte[], byte[]> visitor) {
    local.list(Space.ACCESS, prefix).forEach(entry -> visitor.accept(entry.key(), entry.value()));
  }
}
