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
import java.util.Objects;
import java.util.stream.Stream;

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
    Map<String, FieldKind> kinds = new HashMap<>();
    for (DagLink link : first.links()) {
      Block block = context.source().requireBlock(link.cid());
      Bytes plain =
          Objects.requireNonNullElse(
              DeltaCipher.plain(context.overlay(), block, MergeSource.data(block.delta())),
              ValueCbor.NULL);
      collection
          .field(link.name())
          .map(StoredFields::kind)
          .filter(kind -> UnappliedFields.fits(kind, plain))
          .ifPresent(kind -> kinds.put(link.name(), kind));
      FieldKind kind = kinds.getOrDefault(link.name(), FieldKind.JSON);
      values.put(link.name(), ValueCbor.decode(kind, ReceivedValueValidator.orNull(kind, plain)));
    }
    // The kind of a field that this node lacks, or has with another kind, is unknown. It matters
    // only for the DocIDs of Go nodes.
    return docId.equals(DocIds.derive(values, kinds::get, collection.collectionId()))
        || Stream.of(FieldKind.JSON, FieldKind.NILLABLE_STRING_ARRAY)
            .map(unknown ->
                DocIds.deriveFormer(
                    values, name -> kinds.getOrDefault(name, unknown), collection.collectionId()))
            .anyMatch(docId::equals);
  }
}
