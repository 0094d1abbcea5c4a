package io.defradb.db.merge;

import io.defradb.dag.Block;
import io.defradb.db.LocalState;
import io.defradb.db.LocalState.Space;
import io.defradb.db.apply.HeadList;
import io.defradb.db.apply.HeadSet;
import io.defradb.db.keys.DocumentKey;
import io.defradb.document.DocId;
import io.defradb.multiformats.Cid;
import io.defradb.multiformats.Sha256;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * Records field changes received from peers for fields that the local schema lacks, so that they
 * can be applied once the field is added. It stores the heads of those fields' chains.
 *
 * <pre>
 * collection short ID u32be | SHA-256 of the field's name | UUID of the DocID
 *   -> heads ({@link HeadList})
 * </pre>
 */
record DeferredFields(LocalState local) {
  /** The heads of the field's chain in one document. */
  record Chain(DocId docId, List<Cid> heads) {}

  /** Adds a block of an unknown field. Its parents must have been added before. */
  void note(int collection, String field, DocId docId, Cid cid, Block block) {
    byte[] key = key(collection, field, docId);
    HeadSet heads =
        new HeadSet(HeadList.decode(local.get(Space.LATE_FIELD, key)))
            .advance(cid, block.delta().priority(), block.heads());
    local.put(Space.LATE_FIELD, key, HeadList.encode(heads.heads()));
  }

  boolean isEmpty() {
    return local.list(Space.LATE_FIELD, new byte[0], 1).isEmpty();
  }

  /** Returns at most {@code max} chains of the field. */
  List<Chain> first(int collection, String field, int max) {
    List<Chain> chains = new ArrayList<>();
    for (LocalState.Entry entry : local.list(Space.LATE_FIELD, prefix(collection, field), max)) {
      DocId docId = DocumentKey.docId(entry.key());
      chains.add(new Chain(docId, new HeadSet(HeadList.decode(entry.value())).cids()));
    }
    return chains;
  }

  void forget(int collection, String field, DocId docId) {
    local.delete(Space.LATE_FIELD, key(collection, field, docId));
  }

  private static byte[] key(int collection, String field, DocId docId) {
    byte[] prefix = prefix(collection, field);
    byte[] document = DocumentKey.of(collection, docId);
    if (document == null) {
      throw MergeSource.fault("malformed DocID");
    }
    return ByteBuffer.allocate(prefix.length + DocumentKey.UUID_BYTES)
        .put(prefix)
        .put(document, document.length - DocumentKey.UUID_BYTES, DocumentKey.UUID_BYTES)
        .array();
  }

  private static byte[] prefix(int collection, String field) {
    byte[] name = Sha256.hash(field.getBytes(StandardCharsets.UTF_8));
    return ByteBuffer.allocate(Integer.BYTES + name.length).putInt(collection).put(name).array();
  }
}
