package io.defradb.db.identity;

import io.defradb.db.DocumentWriter.FreeKey;
import io.defradb.db.keys.StoredFields;
import io.defradb.db.local.Codec;
import io.defradb.db.local.LocalState;
import io.defradb.db.local.LocalTable;
import io.defradb.db.local.RecordKind;
import io.defradb.document.DocId;
import io.defradb.document.DocIds;
import io.defradb.document.FieldKind;
import io.defradb.document.FieldKinds;
import io.defradb.document.Value;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.DocumentIdentity;
import java.math.BigInteger;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Counts how often a deleted document was created again with the same business key, so that each
 * re-creation gets a new document ID. Each re-creation is the key's next generation. Generation 0
 * has the DocID of the key's fields alone, generation g above 0 the DocID of the key's fields and
 * {@code generation: g}.
 *
 * <p>The highest known generation is stored under the DocID of generation 0; without an entry it is
 * 0. Code that creates or merges a document can thus record it without knowing which of its fields
 * are the key: the document's first content without {@code generation} has that DocID.
 *
 * <pre>
 * DocID of generation 0, ASCII -> greatest generation, big-endian two's complement
 * </pre>
 */
public final class Generations {
  private static final LocalTable<DocId, Long> HIGHEST =
      LocalTable.of(
          RecordKind.KEY_GENERATION,
          Codec.DOC_ID,
          Codec.ofBytes(
              it -> BigInteger.valueOf(it).toByteArray(),
              it -> new BigInteger(it).longValueExact()));

  private Generations() {}

  /**
   * Returns the highest known generation of a key.
   *
   * @param base the DocID of its generation 0
   */
  static long highest(LocalState local, DocId base) {
    return HIGHEST.get(local, base).orElse(0L);
  }

  /** Makes a transaction conflict with all others that call this for the same collection. */
  public static void excludeOthers(LocalState local, CollectionVersion collection) {
    var neverStored = new DocId(collection.collectionId());
    HIGHEST.contains(local, neverStored);
    HIGHEST.delete(local, neverStored);
  }

  /** Returns whether the collection has the field without which a deleted key cannot return. */
  public static boolean areCounted(CollectionVersion collection) {
    return collection
        .field(DocumentIdentity.GENERATION)
        .filter(field -> field.isStored() && StoredFields.kind(field) == FieldKind.INT)
        .filter(field -> !field.crdt().isCounter())
        .isPresent();
  }

  /** Returns the generation among a document's values; 0 if they have none. */
  public static long of(CollectionVersion collection, Map<String, Value> values) {
    return values.get(DocumentIdentity.GENERATION) instanceof Value.Int given
            && areCounted(collection)
        ? given.value()
        : 0;
  }

  /** Derives the DocID of one generation of a key. */
  public static DocId docId(CollectionVersion collection, Map<String, Value> key, long generation) {
    return DocIds.derive(
        content(key, generation), StoredFields.kinds(collection), collection.collectionId());
  }

  /**
   * Returns the next generation of a key, or a later one that the new document states, as it does
   * in a backup.
   *
   * @throws DefraException KEY_DELETED for an earlier generation, INVALID_VALUE
   */
  public static FreeKey choose(
      CollectionVersion collection, FreeKey next, Map<String, Value> values) {
    long given = of(collection, values);
    if (given == 0) {
      return next;
    }
    boolean isValid = given > 0 && given <= Integer.MAX_VALUE;
    if (!isValid || given < next.generation()) {
      throw new DefraException(
          isValid ? ErrorCode.KEY_DELETED : ErrorCode.INVALID_VALUE,
          "the key cannot get this generation: leave the field generation out",
          "Given",
          given,
          "Next",
          next.generation());
    }
    return new FreeKey(next.values(), given, docId(collection, next.values(), given));
  }

  /**
   * Returns the values from which the DocID of a new document is derived.
   *
   * @throws DefraException KEY_DELETED if the collection cannot store the generation
   */
  public static Map<String, Value> content(CollectionVersion collection, FreeKey key) {
    if (key.generation() > 0 && !areCounted(collection)) {
      throw new DefraException(
          ErrorCode.KEY_DELETED,
          "the document of this key was deleted, and the collection has no Int field generation",
          "DocID",
          key.docId(),
          "Remedy",
          "extend type " + collection.name() + " { generation: Int }");
    }
    return content(key.values(), key.generation());
  }

  private static Map<String, Value> content(Map<String, Value> key, long generation) {
    if (generation == 0) {
      return key;
    }
    var content = new LinkedHashMap<>(key);
    content.put(DocumentIdentity.GENERATION, new Value.Int(generation));
    return content;
  }

  /**
   * Records the generation of a document that was created or merged, if it has one.
   *
   * @param content the document's first content
   */
  public static void note(
      LocalState local, Map<String, Value> content, FieldKinds kinds, String collectionId) {
    if (!(content.get(DocumentIdentity.GENERATION) instanceof Value.Int generation)
        || generation.value() < 1) {
      return;
    }
    var key = new HashMap<>(content);
    key.remove(DocumentIdentity.GENERATION);
    DocId base = DocIds.derive(key, kinds, collectionId);
    if (generation.value() > highest(local, base)) {
      HIGHEST.put(local, base, generation.value());
    }
  }

  /**
   * Reverts {@link #note} for a document that is removed as if it had never been created.
   *
   * @param content the document's first content
   */
  public static void forget(
      LocalState local, CollectionVersion collection, Map<String, Value> content) {
    long generation = of(collection, content);
    var key = new HashMap<>(content);
    key.remove(DocumentIdentity.GENERATION);
    DocId base = docId(collection, key, 0);
    if (generation > 0 && generation <= highest(local, base)) {
      HIGHEST.put(local, base, generation - 1);
    }
  }
}
