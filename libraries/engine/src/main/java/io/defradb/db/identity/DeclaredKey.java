package io.defradb.db.identity;

import io.defradb.db.keys.StoredFields;
import io.defradb.document.DateTimes;
import io.defradb.document.DocId;
import io.defradb.document.FieldKind;
import io.defradb.document.Value;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.DocumentIdentity;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Function;

/** Extracts and validates the values of the business key that a collection declares. */
public final class DeclaredKey {
  private DeclaredKey() {}

  /** Returns the key among a document's values, which the function returns by field name. */
  public static Map<String, Value> of(
      CollectionVersion collection, Function<String, Value> values) {
    Map<String, Value> key = new LinkedHashMap<>();
    collection.identity().key().forEach(name -> key.put(name, values.apply(name)));
    return key;
  }

  /**
   * Returns the complete key among values that a caller has given.
   *
   * @throws DefraException INVALID_VALUE; INVALID_ARGUMENT if the collection has no key
   */
  public static Map<String, Value> require(
      CollectionVersion collection, Map<String, Value> values) {
    if (!collection.identity().hasKey()) {
      throw new DefraException(
          ErrorCode.INVALID_ARGUMENT,
          "the collection has no key: declare one with @key",
          "Collection",
          collection.name());
    }
    Map<String, Value> key = of(collection, name -> values.getOrDefault(name, Value.NULL));
    key.forEach((name, value) -> check(collection, name, value));
    return key;
  }

  /**
   * Rejects an update that changes the key or its generation. A document without a key can get one.
   *
   * @throws DefraException INVALID_VALUE
   */
  public static void checkChange(
      CollectionVersion collection, String field, Value before, Value after) {
    if (before.equals(after)) {
      return;
    }
    if (field.equals(DocumentIdentity.GENERATION)) {
      throw invalid(
          "the node sets the generation of a key: leave the field out", collection, field);
    }
    if (!before.isNull()) {
      throw invalid(
          "a key cannot be changed: delete the document and create another one", collection, field);
    }
    check(collection, field, after);
  }

  /** Returns whether DocIDs are derived from this field because the collection declares a key. */
  public static boolean includes(CollectionVersion collection, String field) {
    return collection.identity().key().contains(field)
        || (collection.identity().hasKey()
            && field.equals(DocumentIdentity.GENERATION)
            && Generations.areCounted(collection));
  }

  /** Returns the DocID of a key's first generation. Times count by their instant. */
  public static DocId docId(CollectionVersion collection, Map<String, Value> key) {
    Map<String, Value> inUtc = new HashMap<>(key);
    inUtc.replaceAll(
        (name, value) -> hasOffset(collection, name, value) ? inUtc((Value.Text) value) : value);
    return Generations.docId(collection, inUtc, 0);
  }

  private static Value inUtc(Value.Text time) {
    String text = DateTimes.instant(time.value()).toString();
    boolean isYearValid = Character.isDigit(text.charAt(0));
    return new Value.Text(isYearValid ? DateTimes.canonical(text) : text);
  }

  /** Returns whether a value is a time that is not written in UTC. */
  public static boolean hasOffset(CollectionVersion collection, String field, Value value) {
    return value instanceof Value.Text text
        && !text.value().endsWith("Z")
        && StoredFields.kinds(collection).kindOf(field) == FieldKind.DATE_TIME;
  }

  private static void check(CollectionVersion collection, String field, Value value) {
    if (value.isNull()) {
      throw invalid("a key field is required: give it a value", collection, field);
    }
    if (hasOffset(collection, field, value)) {
      throw invalid("a time in a key must be in UTC: write it with Z", collection, field);
    }
  }

  private static DefraException invalid(String text, CollectionVersion collection, String field) {
    return new DefraException(
        ErrorCode.INVALID_VALUE, text, "Collection", collection.name(), "Field", field);
  }
}
