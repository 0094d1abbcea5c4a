package io.defradb.db;

import io.defradb.document.DocId;
import io.defradb.document.FieldKind;
import io.defradb.document.Value;
import io.defradb.schema.CollectionField;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.SchemaFieldKind;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** A part of the log and of the documents that {@link Slices} finds without reading the rest. */
public sealed interface Slice {
  /**
   * The documents of a collection that have certain values, and the changes before or after which a
   * document has them.
   *
   * @param required the allowed values of some fields; empty for the whole collection
   * @param peerId a peer whose writes to these fields count even if they have had no effect
   */
  record Partition(CollectionVersion collection, Map<String, List<Value>> required, String peerId)
      implements Slice {
    private static final Set<FieldKind> KINDS =
        Set.of(FieldKind.STRING, FieldKind.ID, FieldKind.INT);

    /** Returns whether the required values of the field at a position narrow a partition. */
    public static boolean canUse(CollectionVersion collection, int position) {
      CollectionField field = collection.fields().get(position);
      return !collection.isView()
          && field.isStored()
          && field.kind() instanceof SchemaFieldKind.Scalar
          && KINDS.contains(collection.valueKind(field))
          && !collection.isSecret(field.name());
    }
  }

  /**
   * The received commits that a peer has delivered, signed or created, and their documents.
   *
   * @param id a peer ID or a DID
   */
  record Sender(String id) implements Slice {}

  /**
   * The changes of rights in a collection, and its documents that have changed after their
   * creation.
   */
  record Amended(CollectionVersion collection) implements Slice {}

  /**
   * The documents of a collection in which a field was written after their creation, and which may
   * so have left a partition. It has no log entries, because the partition has those that concern
   * it.
   */
  record Moved(CollectionVersion collection, String field) implements Slice {}

  /** All log entries of a document, including entries that its commits do not link to. */
  record History(DocId docId) implements Slice {}
}
