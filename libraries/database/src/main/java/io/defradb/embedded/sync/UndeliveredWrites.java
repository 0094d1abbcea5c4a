package io.defradb.embedded.sync;

import io.defradb.api.PublicApi;
import java.util.List;

/**
 * The documents of one collection whose changes do not reach their destination, for one reason.
 *
 * @param isLost true = the changes are gone; false = they are withheld until the cause is removed
 * @param reason a fixed label, such as {@code left_filter} or {@code erased}
 * @param count the number of documents
 * @param docIds some of the documents
 * @param remedy what has happened, and what can be done
 */
@PublicApi
public record UndeliveredWrites(
    boolean isLost,
    String reason,
    String collection,
    long count,
    List<String> docIds,
    String remedy) {
  public UndeliveredWrites {
    docIds = List.copyOf(docIds);
  }
}
