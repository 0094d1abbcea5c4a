package io.defradb.replication.gate.digest;

import io.defradb.db.LocalState;
import io.defradb.db.LocalState.Space;
import io.defradb.db.keys.DocumentKey;
import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import io.defradb.document.DocId;
import io.defradb.multiformats.Bytes;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.Map;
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

  void write(LocalState local, String collectionId) {
    var out = new ByteSink().octet(VERSION).varint(seq).varint(index.chainsPerRange());
    out.varint(index.size());
    index
        .sums()
        .forEach(
            (start, sum) ->
                out.prefixed(Bytes.wrap(DocIdRange.uuid(start)))
                    .varint(sum.chains())
                    .prefixed(Bytes.wrap(sum.total().toByteArray())));
    local.put(Space.HEAD_SUM, key(collectionId), out.toBytes());
  }

  static @Nullable StoredSums read(LocalState local, String collectionId) {
    byte[] value = local.get(Space.HEAD_SUM, key(collectionId));
    if (value == null) {
      return null;
    }
    var in = new ByteSource(value);
    if (in.octet() != VERSION) {
      return null; // written by a newer version; the documents are read instead
    }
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
    local.delete(Space.HEAD_SUM, key(collectionId));
  }

  private static byte[] key(String collectionId) {
    return collectionId.getBytes(StandardCharsets.US_ASCII);
  }
}
