package io.defradb.db.write;

import io.defradb.db.Catalog;
import io.defradb.db.StoredDocument;
import io.defradb.db.ValueRange;
import io.defradb.db.apply.ApplyContext;
import io.defradb.db.identity.DeclaredKey;
import io.defradb.db.identity.KeyFinder;
import io.defradb.db.keys.ColumnFamilies;
import io.defradb.db.keys.DocumentKey;
import io.defradb.db.keys.RecordView;
import io.defradb.db.keys.StoredFields;
import io.defradb.document.DocId;
import io.defradb.document.DocIds;
import io.defradb.document.FieldKind;
import io.defradb.document.InputText;
import io.defradb.document.NumberLiteral;
import io.defradb.document.Value;
import io.defradb.document.ValueCbor;
import io.defradb.document.ValueConverter;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.multiformats.Bytes;
import io.defradb.schema.CollectionField;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.RelationSides;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a link is valid, for every route that writes documents.
 *
 * <ul>
 *   <li>A field of the kind ID holds a DocID, even without a relation. Under the name of a
 *       relation, a caller can also give the key of an existing document.
 *   <li>A link to an unknown DocID is valid, because its document can still arrive.
 *   <li>A new link to a document of another type, or to a deleted document whose key has not
 *       returned, is invalid.
 *   <li>In a one-to-one relation, only one document can refer to a target.
 * </ul>
 *
 * @param isReadable hides documents from the checks, so that an error does not reveal them
 */
record Links(
    ApplyContext into, KeyFinder finder, BiPredicate<CollectionVersion, DocId> isReadable) {
  /** The targets that a write rejects. */
  enum Rejected {
    /** The write copies links that were stored before. */
    NONE,
    /** The write was made elsewhere, perhaps before its target was deleted. */
    OTHER_TYPES,
    OTHER_TYPES_AND_DELETED
  }

  /** Replaces the keys that are given for relations by the DocIDs of their documents. */
  Map<String, Value> resolve(CollectionVersion collection, Map<String, Value> given) {
    Map<String, Value> values = given;
    for (CollectionField field : collection.fields()) {
      Value value = field.isPrimary() ? given.get(field.name()) : null;
      if (value != null
          && !value.isNull()
          && !(value instanceof Value.Text text && text.value().startsWith("bae-"))) {
        values = new LinkedHashMap<>(values);
        values.put(field.name(), docId(collection, field, value));
      }
    }
    return values;
  }

  private Value docId(CollectionVersion collection, CollectionField relation, Value given) {
    CollectionVersion target = target(collection, relation).orElse(null);
    List<String> names = target == null ? List.of() : target.identity().key();
    if (target == null || names.isEmpty()) {
      return ValueConverter.EXACT.field(relation.name(), FieldKind.ID, ValueConverter.input(given));
    }
    Map<String, Value> parts =
        given instanceof Value.Fields object ? object.values() : Map.of(names.getFirst(), given);
    Map<String, Value> key = new LinkedHashMap<>();
    for (String name : names) {
      FieldKind kind = StoredFields.kind(target.field(name).orElseThrow());
      Value part = parts.getOrDefault(name, Value.NULL);
      // GraphQL passes an integer for an ID as a string.
      Object input =
          kind == FieldKind.INT
                  && part instanceof Value.Text digits
                  && digits.value().matches("-?\\d{1,19}")
              ? new NumberLiteral(digits.value())
              : ValueConverter.input(part);
      key.put(name, ValueConverter.EXACT.field(relation.name(), kind, input));
    }
    StoredDocument found = key.containsValue(Value.NULL) ? null : finder.find(target, key).live();
    if (found == null || !isReadable.test(target, found.docId())) {
      throw invalid(
          "no "
              + target.name()
              + " has this key ("
              + String.join(", ", names)
              + "): create it first, or give its DocID",
          relation,
          given);
    }
    return new Value.Text(found.docId().text());
  }

  /**
   * Checks the links among the fields that a commit writes.
   *
   * @param stored returns the present value of a field
   */
  void check(
      CollectionVersion collection,
      DocId docId,
      Collection<FieldInput.Written> fields,
      Function<String, Value> stored,
      Rejected rejected) {
    for (FieldInput.Written field : fields) {
      if (!(field.value() instanceof Value.Text target) || field.kind() != FieldKind.ID) {
        continue;
      }
      DocId targetId = DocIds.parse(target.value());
      CollectionField relation = relationOf(collection, field.field()).orElse(null);
      if (relation != null
          && rejected != Rejected.NONE
          && !target.equals(stored.apply(field.field().name()))) {
        target(collection, relation)
            .ifPresent(type -> checkTarget(type, relation, targetId, rejected));
      }
      if (isOneToOneKey(into.catalog(), collection, field.field())) {
        requireFree(collection, docId, field, target);
      }
    }
  }

  private void checkTarget(
      CollectionVersion type, CollectionField relation, DocId target, Rejected rejected) {
    byte[] record = record(type, target);
    if (record == null) {
      for (CollectionVersion other : into.catalog().active()) {
        if (!other.isView() && record(other, target) != null && isReadable.test(other, target)) {
          throw invalid(
              "the link needs a document of "
                  + type.name()
                  + ", but this is one of "
                  + other.name(),
              relation,
              new Value.Text(target.text()));
        }
      }
    } else if (rejected == Rejected.OTHER_TYPES_AND_DELETED
        && RecordView.isDeleted(record)
        && isReadable.test(type, target)
        && !hasReturned(type, target)) {
      throw invalid(
          "the link leads to a deleted document of "
              + type.name()
              + ": give another document, or null",
          relation,
          new Value.Text(target.text()));
    }
  }

  /** Typed collections follow a link to the document that has the key of its target now. */
  private boolean hasReturned(CollectionVersion type, DocId deleted) {
    return type.identity().hasKey()
        && finder
            .documents()
            .get(type, deleted, true)
            .map(it -> DeclaredKey.of(type, name -> it.value(type.indexOf(name))))
            .filter(key -> !key.containsValue(Value.NULL) && finder.find(type, key).live() != null)
            .isPresent();
  }

  /** Reads a target without a conflict, so that its changes do not make this transaction fail. */
  private byte @Nullable [] record(CollectionVersion type, DocId docId) {
    byte[] key = DocumentKey.of(into.catalog().shortId(type.collectionId()), docId);
    return key == null ? null : into.overlay().getRepeatedly(ColumnFamilies.STATE, key);
  }

  private Optional<CollectionVersion> target(
      CollectionVersion collection, CollectionField relation) {
    return relation.kind().target(collection.collectionId()).flatMap(into.catalog()::activeById);
  }

  private static DefraException invalid(String text, CollectionField relation, Value value) {
    return new DefraException(
        ErrorCode.INVALID_VALUE,
        text,
        "Field",
        relation.name(),
        "Value",
        InputText.excerpt(ValueConverter.input(value)));
  }

  private static Optional<CollectionField> relationOf(
      CollectionVersion collection, CollectionField key) {
    String name = key.name();
    return ValueRange.isLink(key)
        ? collection.field(name.substring(0, name.length() - "_id".length()))
        : Optional.empty();
  }

  static boolean isOneToOneKey(
      Catalog catalog, CollectionVersion collection, CollectionField field) {
    return relationOf(collection, field)
        .filter(relation -> RelationSides.isOneToOne(collection, relation, catalog::activeById))
        .isPresent();
  }

  private void requireFree(
      CollectionVersion collection, DocId docId, FieldInput.Written field, Value.Text target) {
    Bytes value = Bytes.wrap(ValueCbor.encode(FieldKind.ID, target));
    int shortId = into.catalog().shortId(collection.collectionId());
    DocId holder =
        into.indexes().hidden().claim(into.overlay(), shortId, field.number(), value, docId);
    if (holder != null) {
      Map<String, Object> context = new LinkedHashMap<>();
      context.put("DocumentID", docId);
      if (collection.policy() == null) { // otherwise the caller may have no right to read it
        context.put("TargetID", holder);
      }
      context.put("RelationName", Objects.requireNonNull(field.field().relationName()));
      throw new DefraException(
          ErrorCode.UNIQUE_VIOLATION,
          "target document is already linked to another document",
          context,
          null);
    }
  }
}
