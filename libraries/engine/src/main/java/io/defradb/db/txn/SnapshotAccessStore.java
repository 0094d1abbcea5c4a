package io.defradb.db.txn;

import io.defradb.acp.AccessSnapshot;
import io.defradb.db.LocalState;
import io.defradb.db.LocalState.Space;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Gives access to the data of {@link LocalAccessStore}, but always reads from the transaction's
 * snapshot.
 */
record SnapshotAccessStore(LocalState local) implements AccessSnapshot {
  private static final int PAGE = 1_000;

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
    for (byte[] from = prefix; ; ) {
      List<LocalState.Entry> page = local.list(Space.ACCESS, prefix, from, PAGE);
      page.forEach(entry -> visitor.accept(entry.key(), entry.value()));
      if (page.size() < PAGE) {
        return;
      }
      byte[] last = page.get(PAGE - 1).key();
      from = Arrays.copyOf(last, last.length + 1);
    }
  }
}
