package io.defradb.embedding;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.schema.CollectionVersion.VectorEmbedding;
import java.util.List;

/**
 * Computes the embedding vector of a text with an external model provider, to fill a document's
 * vector embedding field. Thread-safe; blocks until the provider responds.
 */
@FunctionalInterface
public interface Embedder {
  /** Rejects every request; for databases without a provider. */
  Embedder NONE =
      (how, text, waiting) -> {
        throw new DefraException(ErrorCode.UNSUPPORTED, "failed to get embedding function");
      };

  /**
   * Returns the vector. It is normalized to length 1, unless the provider is expected to do that.
   *
   * @param waiting runs before and repeatedly during the call; an exception from it ends the call
   * @throws DefraException INVALID_VALUE if the provider rejects this text; UNAVAILABLE if it fails
   *     for another reason, does not respond in time or returns no valid vector
   */
  List<Float> embed(VectorEmbedding how, String text, Runnable waiting);
}
