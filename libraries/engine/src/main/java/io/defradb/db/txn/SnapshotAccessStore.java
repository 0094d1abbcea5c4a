package io.defradb.db.txn;

import io.defradb.acp.AccessSnapshot;
import io.defradb.db.local.Codec;
import io.defradb.db.local.LocalState;
import io.defradb.db.local.LocalTable;
import io.defradb.db.local.RecordKind;
import io.defradb.multiformats.Bytes;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Gives access to the data of {@link LocalAccessStore}, but always reads from the transaction's
 * snapshot.
 */
public record SnapshotAccessStore(LocalState local) implements AccessSnapshot {
  /** The package {@code acp} encodes the keys and values. */
  static final LocalTable<Bytes, Bytes> RECORDS =
      LocalTable.of(RecordKind.ACCESS_RIGHT, Codec.BYTES, Codec.BYTES);

  private static final int PAGE = 1_000;

  @Override
  public byte @Nullable [] get(byte[] key) {
    return RECORDS.get(local, Bytes.wrap(key)).map(Bytes::unsafeArray).orElse(null);
  }

  @Override
  public void put(byte[] key, byte[] value) {
    RECORDS.put(local, Bytes.wrap(key), Bytes.wrap(value));
  }

  @Override
  public void delete(byte[] key) {
    RECORDS.delete(local, Bytes.wrap(key));
  }

  @Override
  public void deleteAll(byte[] prefix) {
    RECORDS.startingWith(Codec.BYTES, Bytes.wrap(prefix)).clear(local);
  }

  @Override
  public void forEach(byte[] prefix, BiConsumer<byte[], byte[]> visitor) {
    RECORDS
        .startingWith(Codec.BYTES, Bytes.wrap(prefix))
        .forEachPage(
            local,
            PAGE,
            page ->
                page.forEach(
                    (key, value) -> visitor.accept(key.unsafeArray(), value.unsafeArray())));
  }
}
