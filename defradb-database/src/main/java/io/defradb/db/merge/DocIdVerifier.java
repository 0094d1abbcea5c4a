package io.defradb.db.merge;

import io.defradb.dag.Block;
import io.defradb.dag.DagLink;
import io.defradb.db.apply.DeltaCipher;
import io.defradb.db.keys.StoredFields;
import io.defradb.document.DocId;
import io.defradb.document.DocIds;
import io.defradb.document.FieldKind;
import io.defradb.document.ReceivedValueValidator;
import io.defradb.document.Value;
import io.defradb.document.ValueCbor;
import io.defradb.multiformats.Bytes;
import io.defradb.schema.CollectionVersion;
import java.util.HashMap;
import java.util.Map;

/**
 * Verifies that a document received from a peer was created in the given collection, by recomputing
 * its content-derived document ID. Its DocID must be derived from the values of its first commit
 * and the collection's ID; the schema version does not matter.
 */
record DocIdVerifier(MergeContext context, CollectionVersion collection) {

  /**
   * Returns whether the document was created in this collection.
   *
   * @param first a composite of the document without parents
   */
  boolean isOf(DocId docId, Block first) {
    Map<String, Value> values = new HashMap<>();
    for (DagLink link : first.links()) {
      values.put(link.name(), value(link));
    }
    // Lists with nullable elements are encoded differently in a DocID.
    return isOf(docId, values, FieldKind.JSON)
        || isOf(docId, values, FieldKind.NILLABLE_STRING_ARRAY);
  }

  /**
   * Derives the DocID and compares it.
   *
   * @param unknown the assumed kind of fields that are not defined on this node
   */
  private boolean isOf(DocId docId, Map<String, Value> values, FieldKind unknown) {
    return DocIds.derive(values, name -> kind(name, unknown), collection.collectionId())
        .equals(docId);
  }

  private Value value(DagLink link) {
    Block block = context.source().requireBlock(link.cid());
    Bytes plain = DeltaCipher.plain(context.overlay(), block, MergeSource.data(block.delta()));
    FieldKind kind = kind(link.name(), FieldKind.JSON);
    return plain == null
        ? Value.NULL
        : ValueCbor.decode(kind, ReceivedValueValidator.orNull(kind, plain));
  }

  private FieldKind kind(String name, FieldKind unknown) {
    return collection.field(name).map(StoredFields::kind).orElse(unknown);
  }
}
