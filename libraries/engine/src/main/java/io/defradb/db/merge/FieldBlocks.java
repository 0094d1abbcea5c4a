package io.defradb.db.merge;

import io.defradb.crdt.Delta;
import io.defradb.dag.Block;
import io.defradb.dag.SealedBlocks;
import io.defradb.db.keys.StoredFields;
import io.defradb.document.DocId;
import io.defradb.document.ReceivedValueValidator;
import io.defradb.multiformats.Bytes;
import io.defradb.schema.CollectionVersion;

/**
 * Validates the field blocks of one document, and reads their values. This includes the sealed
 * values of secret fields.
 */
record FieldBlocks(MergeContext context, CollectionVersion collection, int shortId, DocId docId) {

  /**
   * Rejects a block that evades its field's policy, and records the key of a sealed value. Signers
   * are checked by the links of a commit.
   */
  void checkProtection(String name, Block block, boolean isLinked) {
    boolean isSealed = SealedBlocks.isSealed(block);
    if (!isLinked && (isSealed || collection.fieldPolicies().containsKey(name))) {
      throw MergeSource.fault("no commit links to a change of a protected field")
          .with("Field", name);
    }
    if (isSealed) {
      requireField(name, block.delta());
      context.source().fieldKeys(shortId).noteApplied(block);
    } else if (collection.isSecret(name)) {
      throw MergeSource.fault(
              "the value is not encrypted: give the field its @permission on all nodes")
          .with("Field", name);
    }
  }

  /**
   * Throws PEER_FAULT unless a block changes the named field of this document by its merge type.
   */
  void requireField(String name, Delta delta) {
    if (!(delta instanceof Delta.Field field)
        || !field.docId().equals(docId)
        || !field.fieldName().equals(name)
        || !context.source().canBeOf(collection, delta)) {
      throw MergeSource.fault("a composite links to a block of another field");
    }
    int fieldIndex = collection.indexOf(name);
    boolean isCounter = delta instanceof Delta.Counter;
    if (fieldIndex >= 0 && collection.fields().get(fieldIndex).crdt().isCounter() != isCounter) {
      throw MergeSource.fault("the delta's type does not match its field").with("Field", name);
    }
  }

  /** Returns false if the collection has the field, and it cannot hold the value exactly. */
  boolean fits(String name, Bytes value) {
    int place = collection.indexOf(name);
    return place < 0
        || UnappliedFields.fits(StoredFields.kind(collection.fields().get(place)), value);
  }

  /** Returns whether a block belongs to a secret field whose key this node lacks. */
  boolean lacksKey(Block block) {
    return SealedBlocks.isSealed(block)
        && context.source().fieldKeys(shortId).keyOf(block).isEmpty();
  }

  /**
   * Returns the block's decrypted value, or CBOR null if the field cannot hold it; an invalid value
   * would make the collection unreadable.
   */
  Bytes plain(Block block) {
    Bytes plain =
        SealedBlocks.isSealed(block)
            ? context.source().fieldKeys(shortId).open(block)
            : context.value(block);
    return collection
        .field(MergeSource.fieldName(block.delta()))
        .map(field -> ReceivedValueValidator.orNull(StoredFields.kind(field), plain))
        .orElse(plain);
  }
}
