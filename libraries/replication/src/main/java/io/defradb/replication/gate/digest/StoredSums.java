package io.defradb.replication.gate.digest;

import io.defradb.db.keys.DocumentKey;
import io.defradb.db.local.Codec;
import io.defradb.db.local.LocalState;
import io.defradb.db.local.LocalTable;
import io.defradb.db.local.RecordKind;
import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import io.defradb.document.DocId;
import io.defradb.multiformats.Bytes;
import java.math.BigInteger;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Persists the {@link SumIndex} of a large collection, so that a restarted node need not read all
 * documents again.
 *
 * <pre>
 * collection ID text -> 01 | seq varint | chains per range varint
 *                          | count varint, (first UUID bytes, chains varint, total bytes)*
 * </pre>
 *
 * @param seq the last log entry that the sums contain
 */
record StoredSums(long seq, SumIndex index) {
  private static final int VERSION = 1;

  /** A value is empty if a newer version has written it. The documents are then read instead. */
  private static final LocalTable<String, Optional<StoredSums>> SUMS =
      LocalTable.of(
          RecordKind.HEAD_SUM,
          Codec.UTF8,
          new Codec<>(StoredSums::encode, StoredSums::decode).ifVersion(VERSION));

  void write(LocalState local, String collectionId) {
    SUMS.put(local, collectionId, Optional.of(this));
  }

  private void encode(ByteSink out) {
    out.varint(seq).varint(index.chainsPerRange());
    out.varint(index.size());
    index
        .sums()
        .forEach((start, sum) ->
            out.prefixed(Bytes.wrap(DocIdRange.uuid(start)))
                .varint(sum.chains())
                .prefixed(Bytes.wrap(sum.total().toByteArray())));
  }

  static @Nullable StoredSums read(LocalState local, String collectionId) {
    return SUMS.get(local, collectionId).flatMap(it -> it).orElse(null);
  }

  private static StoredSums decode(ByteSource in) {
    long seq = in.varint();
    int chainsPerRange = in.small();
    Map<DocId, HeadSum> sums = new TreeMap<>();
    for (int i = in.count(); i > 0; i--) {
      DocId start = DocumentKey.docId(in.prefixed().unsafeArray(), 0);
      sums.put(start, new HeadSum(in.varint(), new BigInteger(in.prefixed().unsafeArray())));
    }
    return new StoredSums(seq, new SumIndex(sums, chainsPerRange));
  }

  static void delete(LocalState local, String collectionId) {
    SUMS.delete(local, collectionId);
  }
}
