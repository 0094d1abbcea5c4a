package io.defradb.db.apply;

import io.defradb.crdt.Counter;
import io.defradb.crdt.Delta;
import io.defradb.dag.Block;
import io.defradb.db.keys.DocumentRecord;
import io.defradb.db.keys.DocumentRecord.Field;
import io.defradb.db.keys.Head;
import io.defradb.db.keys.StoredFields;
import io.defradb.db.secret.SealedValues;
import io.defradb.document.FieldKind;
import io.defradb.document.Value;
import io.defradb.document.ValueCbor;
import io.defradb.error.DefraException;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.schema.CollectionField;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.SchemaFieldKind;
import java.util.List;
import java.util.Map;
import java.util.function.ToIntFunction;

/**
 * The in-memory state of one document (field values and latest commits), which is updated by
 * applying Merkle-CRDT blocks from local writes or from peers. Apply parents before children, and
 * each block once. Does not access the store. Not thread-safe.
 */
public final class DocumentState {
  private static final Field UNSET = new Field(ValueCbor.NULL, 0, List.of());

  private final CollectionVersion collection;
  private final DocumentRecord record;
  private final ToIntFunction<String> versionNumbers;

  /** The effect of a field block on its field. */
  public enum Effect {
    /** The field has the block's value, or its sum includes it. */
    WON,
    /** The field keeps another value. */
    LOST,
    /**
     * The sum includes the block, but depends on the order of its parts, and this one arrived late:
     * {@link #forget} the field and apply its blocks again by priority, then CID.
     */
    OUT_OF_ORDER,
    /** The collection version has no such field. */
    UNKNOWN_FIELD
  }

  /**
   * Prepares the changes of one document.
   *
   * @param collection the version that defines the known fields
   * @param versionNumbers returns the local number of a version ID, 0 for an unknown one
   */
  public DocumentState(
      CollectionVersion collection, DocumentRecord record, ToIntFunction<String> versionNumbers) {
    this.collection = collection;
    this.record = record;
    this.versionNumbers = versionNumbers;
  }

  public DocumentRecord record() {
    return record;
  }

  public CollectionVersion collection() {
    return collection;
  }

  /** Returns the heads of a field's chain. */
  public HeadSet heads(int number) {
    return new HeadSet(field(number).heads());
  }

  /** Returns the heads of the document's own chain. */
  public HeadSet heads() {
    return new HeadSet(record.heads());
  }

  private Field field(int number) {
    return record.fields().getOrDefault(number, UNSET);
  }

  /**
   * Applies a field block.
   *
   * @param plain the delta's decrypted data
   * @throws io.defradb.error.DefraException NEGATIVE_COUNTER
   */
  public Effect applyField(Cid cid, Block block, Bytes plain) {
    Delta delta = block.delta();
    if (delta instanceof Delta.Counter counter) {
      int number = StoredFields.number(collection, counter.fieldName());
      return number < 0 ? Effect.UNKNOWN_FIELD : applyCounter(number, cid, block, plain);
    }
    String name = delta instanceof Delta.Lww lww ? lww.fieldName() : "";
    int number = StoredFields.number(collection, name);
    return number < 0 ? Effect.UNKNOWN_FIELD : applyLww(number, cid, block, plain);
  }

  private Effect applyLww(int number, Cid cid, Block block, Bytes plain) {
    Field current = field(number);
    long priority = block.delta().priority();
    boolean wins = SealedValues.wins(current.priority(), current.value(), block, plain);
    List<Head> heads = current.heads().isEmpty() ? record.impliedHeads(number, cid, block) : null;
    if (heads == null) {
      heads = new HeadSet(current.heads()).advance(cid, priority, block.heads()).heads();
    }
    record
        .fields()
        .put(
            number,
            wins
                ? new Field(plain, priority, heads)
                : new Field(current.value(), current.priority(), heads));
    return wins ? Effect.WON : Effect.LOST;
  }

  private Effect applyCounter(int number, Cid cid, Block block, Bytes plain) {
    Field current = field(number);
    CollectionField field = collection.fields().get(collection.indexOfNumber(number));
    FieldKind kind =
        field.kind() instanceof SchemaFieldKind.Scalar scalar ? scalar.kind() : FieldKind.INT;
    long priority = block.delta().priority();
    Value sum = sum(field, kind, current, plain, cid);
    boolean isLate = kind != FieldKind.INT && isLate(current.heads(), cid, priority);
    record
        .fields()
        .put(
            number,
            new Field(
                Bytes.wrap(ValueCbor.encode(kind, sum)),
                Math.max(priority, current.priority()),
                new HeadSet(current.heads()).advance(cid, priority, block.heads()).heads()));
    return isLate ? Effect.OUT_OF_ORDER : Effect.WON;
  }

  /** Adds to a counter. Errors contain the block's CID. */
  private static Value sum(
      CollectionField field, FieldKind kind, Field current, Bytes plain, Cid cid) {
    Value before = ValueCbor.decode(kind, current.value());
    try {
      return Counter.add(field.crdt(), kind, before, ValueCbor.decode(kind, plain));
    } catch (DefraException refused) {
      throw new DefraException(refused.code(), "error merging delta", Map.of("Cid", cid), refused);
    }
  }

  /**
   * Returns whether the chain already has a later block in the order of priority, then CID. The
   * last block in this order is always a head.
   */
  private static boolean isLate(List<Head> heads, Cid cid, long priority) {
    for (Head head : heads) {
      int order = Long.compareUnsigned(priority, head.height());
      if (order < 0 || order == 0 && cid.compareTo(head.cid()) < 0) {
        return true;
      }
    }
    return false;
  }

  /** Removes a field, so that its blocks can be applied again. */
  public void forget(int number) {
    record.fields().remove(number);
  }

  /** Applies a composite. The blocks that it links to must have been applied. */
  public void applyComposite(Cid cid, Block block, Delta.Composite delta) {
    record.setStatus(record.status().merge(delta));
    if (!isLate(record.heads(), cid, delta.priority())) { // independent of the order of arrival
      record.setSchemaVersion(versionNumbers.applyAsInt(delta.schemaVersionId()));
    }
    record.setHeads(heads().advance(cid, delta.priority(), block.heads()).heads());
  }
}
