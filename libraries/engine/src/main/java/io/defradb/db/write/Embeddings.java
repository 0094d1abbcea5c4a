package io.defradb.db.write;

import io.defradb.document.Value;
import io.defradb.embedding.Embedder;
import io.defradb.embedding.SourceText;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.CollectionVersion.VectorEmbedding;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Fills a document's vector embedding fields when the document is written, by passing the text of
 * their source fields to an embedding model. A vector is recalculated if one of its source fields
 * is written, but not if the vector itself is given.
 */
final class Embeddings {
  private final Embedder embedder;
  private final Runnable waiting;

  /** Creates a filler that calls {@code waiting} while it waits for the provider. */
  Embeddings(Embedder embedder, Runnable waiting) {
    this.embedder = embedder;
    this.waiting = waiting;
  }

  /**
   * Returns the vectors to write in addition to {@code written}, in the form of user input.
   *
   * @param before returns the previous value of a field, null if it was unset
   */
  Map<String, Value> made(
      CollectionVersion collection,
      Map<String, FieldInput.Written> written,
      Function<String, Value> before) {
    Map<String, Value> made = new LinkedHashMap<>();
    for (VectorEmbedding embedding : collection.vectorEmbeddings()) {
      boolean isRequired =
          !written.containsKey(embedding.fieldName())
              && embedding.fields().stream().anyMatch(written::containsKey);
      if (isRequired) {
        String text = text(embedding, written, before);
        List<Value> vector =
            embedder.embed(embedding, text, waiting).stream()
                .<Value>map(Value.Float32::new)
                .toList();
        made.put(embedding.fieldName(), new Value.Items(vector));
      }
    }
    return made;
  }

  private static String text(
      VectorEmbedding embedding,
      Map<String, FieldInput.Written> written,
      Function<String, Value> before) {
    var text = new SourceText();
    for (String name : embedding.fields()) {
      FieldInput.Written field = written.get(name);
      Value value = field == null ? before.apply(name) : field.value();
      if (field != null || !value.isNull()) {
        text.add(value);
      }
    }
    return text.toString();
  }
}
