package io.defradb.replication.job.replicator;

import io.defradb.db.Catalog;
import io.defradb.db.feed.DocumentFilter;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.schema.CollectionVersion;

/**
 * Compiles a replication filter, a JSON object with GraphQL filter conditions, into a predicate
 * that selects the documents to push to a peer. Thread-safe.
 */
@FunctionalInterface
public interface FilterCompiler {
  /** Refuses all filters. */
  FilterCompiler UNSUPPORTED =
      (collection, filter, catalog) -> {
        throw new DefraException(ErrorCode.UNSUPPORTED, "filters are not supported");
      };

  /**
   * Compiles the filter of one collection.
   *
   * @param filter a JSON object with conditions as in GraphQL
   * @throws DefraException of category INVALID if the filter does not fit the collection
   */
  DocumentFilter.Test compile(CollectionVersion collection, String filter, Catalog catalog);
}
