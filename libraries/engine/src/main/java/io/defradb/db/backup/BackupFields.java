package io.defradb.db.backup;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.defradb.db.StoredDocument;
import io.defradb.db.identity.DeclaredKey;
import io.defradb.db.identity.Generations;
import io.defradb.document.DocId;
import io.defradb.document.DocIds;
import io.defradb.document.FieldKind;
import io.defradb.document.FieldKinds;
import io.defradb.document.Value;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.schema.CollectionField;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.SchemaFieldKind;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Extracts the field values and foreign keys of one collection's documents when a JSON backup is
 * exported or imported. It also derives document IDs from those values.
 */
final class BackupFields implements FieldKinds {
  private static final String KEY_SUFFIX = "_id";

  private final CollectionVersion collection;
  private final SortedMap<String, String> keys;

  BackupFields(CollectionVersion collection) {
    this.collection = collection;
    this.keys = Collections.unmodifiableSortedMap(keys(collection));
  }

  private static SortedMap<String, String> keys(CollectionVersion collection) {
    var keys = new TreeMap<String, String>();
    for (CollectionField field : collection.fields()) {
      String name = field.name();
      if (field.isStored() && name.endsWith(KEY_SUFFIX)) {
        collection
            .field(name.substring(0, name.length() - KEY_SUFFIX.length()))
            .flatMap(relation -> relation.kind().target(collection.collectionId()))
            .ifPresent(target -> keys.put(name, target));
      }
    }
    return keys;
  }

  CollectionVersion collection() {
    return collection;
  }

  /** Returns the names of the fields that contain a DocID, with the ID of its collection. */
  SortedMap<String, String> keys() {
    return keys;
  }

  /** Returns the name of a key's relation for messages, such as {@code Post.author}. */
  String linkName(String key) {
    return collection.name() + "." + key.substring(0, key.length() - KEY_SUFFIX.length());
  }

  /** Returns the fields with a read permission, such as {@code Employee.salary}. */
  static Stream<String> secrets(CollectionVersion collection) {
    return collection.fieldPolicies().keySet().stream()
        .filter(collection::isSecret)
        .map(field -> collection.name() + "." + field);
  }

  /** Returns the values that are set, by name. */
  TreeMap<String, Value> values(StoredDocument document) {
    var values = new TreeMap<String, Value>();
    for (int i = 0; i < collection.fields().size(); i++) {
      CollectionField field = collection.fields().get(i);
      if (field.isStored()) {
        Value value = document.value(i);
        if (!value.isNull()) {
          values.put(field.name(), value);
        }
      }
    }
    return values;
  }

  /** Returns the DocID of a new document with these values. */
  DocId derive(Map<String, Value> values) {
    if (collection.identity().hasKey()) {
      Map<String, Value> key =
          DeclaredKey.of(collection, name -> values.getOrDefault(name, Value.NULL));
      if (!key.containsValue(Value.NULL)) {
        return Generations.docId(collection, key, Generations.of(collection, values));
      }
    }
    return DocIds.derive(collection.withoutSecrets(values), this, collection.collectionId());
  }

  /**
   * Returns another DocID for a document whose values equal those of an earlier one. It depends on
   * the former DocID, so that repeated exports and imports have the same result.
   */
  DocId deriveTwin(Map<String, Value> values, @Nullable DocId formerId) {
    return DocIds.derive(twin(values, formerId), this, collection.collectionId());
  }

  /** Returns the values from which {@link #deriveTwin} derives a DocID. */
  Map<String, Value> twin(Map<String, Value> values, @Nullable DocId formerId) {
    Map<String, Value> distinct = new HashMap<>(collection.withoutSecrets(values));
    distinct.put("_docID", new Value.Text(formerId == null ? "" : formerId.text()));
    return distinct;
  }

  /** Returns whether a file gives this DocID to these values, also a file of the Go node. */
  boolean isIdOf(Map<String, Value> values, DocId docId) {
    return docId.equals(derive(values))
        || docId.equals(
            DocIds.deriveFormer(
                collection.withoutSecrets(values), this, collection.collectionId()));
  }

  /**
   * Fills the generated fields that have no value. The UUIDs are derived from the document and its
   * position in the file, so that an import can be repeated.
   */
  void generate(Map<String, Value> values, BackupDocument document) {
    for (String name : collection.identity().generated()) {
      if (collection.indexOf(name) >= 0 && values.getOrDefault(name, Value.NULL).isNull()) {
        String seed =
            name
                + " "
                + (document.formerId() == null
                    ? document.position() + " " + withoutSecrets(document.fields())
                    : document.formerId().text());
        values.put(
            name,
            new Value.Text(
                UUID.nameUUIDFromBytes(seed.getBytes(StandardCharsets.UTF_8)).toString()));
      }
    }
  }

  private ObjectNode withoutSecrets(ObjectNode fields) {
    return collection.fieldPolicies().isEmpty()
        ? fields
        : fields
            .deepCopy()
            .remove(
                collection.fieldPolicies().keySet().stream().filter(collection::isSecret).toList());
  }

  /** Replaces relations with their keys. */
  void nameByKeys(Map<String, Value> values) {
    for (String key : keys.keySet()) {
      Value target = values.remove(key.substring(0, key.length() - KEY_SUFFIX.length()));
      if (target != null) {
        values.put(key, target);
      }
    }
  }

  /**
   * Adds the default values of missing fields.
   *
   * @param isExported whether the values are all that the document had; then a missing field was
   *     null and gets no default
   */
  void complete(Map<String, Value> values, boolean isExported) {
    for (CollectionField field : collection.fields()) {
      Value initial = field.defaultValue();
      if (initial != null) {
        values.putIfAbsent(field.name(), isExported ? Value.NULL : initial);
      }
    }
  }

  /** Returns the kind of a field. A relation can be named instead of its key. */
  @Override
  public @Nullable FieldKind kindOf(String fieldName) {
    CollectionField field = collection.field(fieldName).orElse(null);
    if (field == null) {
      return null;
    }
    if (field.kind() instanceof SchemaFieldKind.Scalar) {
      return field.isStored() ? collection.valueKind(field) : null;
    }
    if (!field.isPrimary()) {
      throw new DefraException(
          ErrorCode.INVALID_VALUE, "cannot set relation from secondary side", "Name", fieldName);
    }
    return FieldKind.ID;
  }
}
