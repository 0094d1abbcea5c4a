package io.defradb.db.ingest;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.multiformats.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A numbered batch of writes that a client has made to its own copy of documents.
 *
 * @param client the ID that the client has chosen
 * @param number 0 registers the client; each later batch has a greater number
 * @param digest of the request, which distinguishes a repeated batch from another one
 */
public record ClientBatch(String client, long number, Bytes digest, List<Write> writes) {
  /** Maximum number of writes in a batch. */
  public static final int WRITES_MAX = 100;

  public ClientBatch {
    writes = List.copyOf(writes);
    if (client.isEmpty() || number < 0 || (number == 0 && !writes.isEmpty())) {
      throw new DefraException(
          ErrorCode.INVALID_ARGUMENT,
          "a batch needs a client and a number, which is at least 1 if it has operations");
    }
  }

  /** The kind of a write, with the way in which it names its document. */
  public sealed interface Action {}

  /**
   * Updates the document of a declared key, or creates it.
   *
   * @param key JSON object of field values
   */
  public record Upsert(Bytes key) implements Action {}

  /** Updates an existing document. */
  public record Update(String docId) implements Action {}

  /** Deletes a document, whatever its values. */
  public record Delete(String docId) implements Action {}

  /**
   * A write to one document. The values are JSON objects by field; {@code null} = no fields.
   *
   * @param document the values to set
   * @param expected the values that the client has replaced; a missing field was null
   * @param increments the amounts to add to counters
   */
  public record Write(
      Action action,
      String collection,
      @Nullable Bytes document,
      @Nullable Bytes expected,
      @Nullable Bytes increments) {}
}
