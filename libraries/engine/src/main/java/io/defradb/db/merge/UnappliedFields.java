package io.defradb.db.merge;

import io.defradb.crdt.Delta;
import io.defradb.dag.Block;
import io.defradb.dag.SealedBlocks;
import io.defradb.db.UnappliedField;
import io.defradb.db.keys.ColumnFamilies;
import io.defradb.db.keys.DocumentKey;
import io.defradb.db.keys.DocumentRecord;
import io.defradb.db.keys.StoredFields;
import io.defradb.document.FieldKind;
import io.defradb.document.ReceivedValueValidator;
import io.defradb.document.Value;
import io.defradb.document.ValueCbor;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.schema.CollectionField;
import io.defradb.schema.CollectionVersion;
import java.math.BigDecimal;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Decides which of the {@link DeferredFields} still make a document differ from that of their
 * author. A value that was overwritten or deleted since does not.
 */
record UnappliedFields(MergeContext context, CollectionVersion collection, int shortId) {
  /** Returns whether a field of this kind shows a received value unchanged. */
  static boolean fits(FieldKind kind, Bytes cbor) {
    if (!ReceivedValueValidator.orNull(kind, cbor).equals(cbor)) {
      return false;
    }
    FieldKind element = kind.element();
    FieldKind scalar = element == null ? kind : element;
    boolean canDiffer =
        element != null || scalar == FieldKind.FLOAT32 || scalar == FieldKind.FLOAT64;
    return !canDiffer || isExact(kind, ValueCbor.decode(cbor.unsafeArray()));
  }

  private static boolean isExact(FieldKind kind, Value value) {
    FieldKind element = kind.element();
    return switch (value) {
      case Value.Items(var items) when element != null ->
          items.stream()
              .allMatch(
                  item -> item.isNull() ? kind.hasNillableElements() : isExact(element, item));
      case Value.Int(long whole) when kind != FieldKind.INT -> {
        double shown = kind == FieldKind.FLOAT32 ? (double) (float) whole : (double) whole;
        yield new BigDecimal(shown).compareTo(BigDecimal.valueOf(whole)) == 0;
      }
      case Value.Float64(double real) when kind == FieldKind.FLOAT32 ->
          Double.compare((float) real, real) == 0;
      default -> true;
    };
  }

  /** Returns the field of a chain if it is not shown. */
  Optional<UnappliedField> of(DeferredFields.Chain chain) {
    byte[] key = Objects.requireNonNull(DocumentKey.of(shortId, chain.docId()));
    byte[] stored = context.overlay().getUntracked(ColumnFamilies.STATE, key);
    DocumentRecord record = stored == null ? null : DocumentRecord.decodeValues(stored);
    if (record == null || record.isDeleted()) {
      return Optional.empty();
    }
    for (Cid cid : chain.heads()) {
      Block block = context.source().requireBlock(cid);
      String name = MergeSource.fieldName(block.delta());
      UnappliedField.Reason reason = reason(record, name, block);
      if (reason != null) {
        return Optional.of(new UnappliedField(chain.docId(), name, reason, cid));
      }
    }
    return Optional.empty();
  }

  private UnappliedField.@Nullable Reason reason(DocumentRecord record, String name, Block block) {
    boolean isCounter = block.delta() instanceof Delta.Counter;
    Bytes value = context.value(block);
    CollectionField field = collection.field(name).orElse(null);
    if (field != null && field.crdt().isCounter() != isCounter) {
      return UnappliedField.Reason.MERGE_TYPE;
    }
    DocumentRecord.Field current = record.fields().get(StoredFields.number(collection, name));
    if (!isCounter && current != null && current.priority() > block.delta().priority()) {
      return null;
    }
    if (field != null && !fits(StoredFields.kind(field), value)) {
      return UnappliedField.Reason.KIND;
    }
    boolean isShown =
        !isCounter
            && !SealedBlocks.isSealed(block)
            && value.equals(current == null ? ValueCbor.NULL : current.value());
    return isShown ? null : UnappliedField.Reason.MISSING;
  }
}
