package io.defradb.db;

import io.defradb.db.log.Origin;
import io.defradb.document.DocId;
import io.defradb.document.Value;
import io.defradb.schema.CollectionVersion;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Selects the documents of a collection that a node may write.
 *
 * @param json identifies the filter
 * @param predicate tests a document, given its values by field name
 * @param hasMatched tests whether a document has matched on this node at any time before the merge.
 *     It decides when a cut hides the version that an author has changed
 */
public record WriteFilter(
    String json, Predicate<Function<String, Value>> predicate, Predicate<DocId> hasMatched) {
  /** Finds the filters of the authors of commits. */
  @FunctionalInterface
  public interface Lookup {
    /**
     * Returns the filter of a commit's author; empty if the author may write every document.
     *
     * @param origin how the commit has reached this node; {@code null} = by the current delivery
     * @param signer a DID; {@code null} if the commit is not signed
     */
    Optional<WriteFilter> of(
        CollectionVersion collection, @Nullable Origin origin, @Nullable String signer);
  }
}
