package io.defradb.db.feed;

import io.defradb.db.Catalog;
import io.defradb.db.StoredDocument;
import io.defradb.document.FieldKind;
import io.defradb.document.Value;
import io.defradb.document.ValueCbor;
import io.defradb.multiformats.Bytes;
import io.defradb.schema.CollectionVersion;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Selects the documents that a change feed reader receives, with a predicate on field values for
 * each collection.
 */
@FunctionalInterface
public interface DocumentFilter {
  DocumentFilter NONE = catalog -> Map.of();

  /**
   * Returns the tests by collection name; all documents of a collection without a test are
   * selected.
   *
   * @throws io.defradb.error.DefraException of category INVALID if the filter does not fit the
   *     catalog
   */
  Map<String, Test> tests(Catalog catalog);

  /**
   * Decides whether a document is selected.
   *
   * @param kinds of the fields that the predicate may read, from the active version: an image can
   *     have fields that its commit's own version lacks
   * @param predicate of values by name, null for an unset field
   * @param required for some fields, the only values with which a document can be selected
   */
  record Test(
      Map<String, FieldKind> kinds,
      Predicate<Function<String, Value>> predicate,
      Map<String, List<Value>> required) {
    /** Creates a test that defines no partition. */
    public Test(Map<String, FieldKind> kinds, Predicate<Function<String, Value>> predicate) {
      this(kinds, predicate, Map.of());
    }

    public boolean matches(CollectionVersion collection, StoredDocument document) {
      return predicate.test(name -> document.value(collection.indexOf(name)));
    }

    /** Tests a document, given its CBOR values by field name. */
    public boolean matches(SortedMap<String, Bytes> image) {
      return predicate.test(name -> {
        Bytes cbor = image.get(name);
        FieldKind kind = kinds.get(name);
        return cbor == null || kind == null ? Value.NULL : ValueCbor.decode(kind, cbor);
      });
    }
  }
}
