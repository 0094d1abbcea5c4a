package io.defradb.db.ingest;

import io.defradb.db.LocalState;
import io.defradb.db.LocalState.Space;
import io.defradb.document.DocId;
import io.defradb.document.DocIds;
import io.defradb.document.FieldKinds;
import io.defradb.document.Value;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;

/**
 * Counts how often ingestion from an external source, such as Kafka, has re-created a deleted
 * document with the same business key, so that each re-creation gets a new document ID. Each
 * re-creation is the key's next generation. Generation 0 has the DocID of the key's fields alone,
 * generation g above 0 the DocID of the key's fields and {@code generation: g}.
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
  private Generations() {}

  /**
   * Returns the highest known generation of a key.
   *
   * @param base the DocID of its generation 0
   */
  static long highest(LocalState local, DocId base) {
    byte[] value = local.get(Space.GENERATION, key(base));
    return value == null ? 0 : new BigInteger(value).longValueExact();
  }

  static DocId docId(
      Map<String, Value> key, long generation, FieldKinds kinds, String collectionId) {
    if (generation == 0) {
      return DocIds.derive(key, kinds, collectionId);
    }
    var fields = new HashMap<>(key);
    fields.put(IngestCollection.GENERATION, new Value.Int(generation));
    return DocIds.derive(fields, kinds, collectionId);
  }

  /**
   * Records the generation of a document that was created or merged, if it has one.
   *
   * @param content the document's first content
   */
  public static void note(
      LocalState local, Map<String, Value> content, FieldKinds kinds, String collectionId) {
    if (!(content.get(IngestCollection.GENERATION) instanceof Value.Int generation)
        || generation.value() < 1) {
      return;
    }
    var key = new HashMap<>(content);
    key.remove(IngestCollection.GENERATION);
    DocId base = DocIds.derive(key, kinds, collectionId);
    if (generation.value() > highest(local, base)) {
      local.put(Space.GENERATION, key(base), BigInteger.valueOf(generation.value()).toByteArray());
    }
  }

  private static byte[] key(DocId base) {
    return base.text().getBytes(StandardCharsets.US_ASCII);
  }
}
