package io.defradb.embedded;

import io.defradb.api.PublicApi;
import java.time.Instant;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An event that reports a committed creation, update or deletion of one document to a subscriber of
 * an embedded database.
 *
 * @param position where to continue after this change
 * @param type what happened to the document
 * @param collection name of the collection
 * @param docId the DocID
 * @param document its fields after the change, as in {@link DocumentCollection#get}; empty if it
 *     was deleted
 * @param commit CID of the commit
 * @param time when the change was applied to this database
 */
@PublicApi
public record DocumentChange(
    ChangePosition position,
    Type type,
    String collection,
    String docId,
    Map<String, @Nullable Object> document,
    String commit,
    Instant time) {
  /** The kinds of changes. */
  public enum Type {
    CREATE,
    UPDATE,
    DELETE
  }
}
