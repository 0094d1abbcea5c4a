package io.defradb.replication.job.replicator;

import io.defradb.db.StoredDocument;
import io.defradb.db.Transaction;
import io.defradb.db.feed.DocumentFilter;
import io.defradb.db.log.LogImage;
import io.defradb.error.DefraException;
import io.defradb.multiformats.Cid;
import io.defradb.schema.CollectionVersion;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Tests whether a document matches the filter that limits what a replicator pushes to its peer, and
 * caches the compiled filters. A filter is compiled again when the collections change. For one
 * thread at a time.
 */
public final class DocumentMatcher {
  private final FilterCompiler compiler;

  /** The compiled filters by collection ID. */
  private final Map<String, CompiledFilter> compiled = new HashMap<>();

  /**
   * A compiled filter.
   *
   * @param generation the catalog generation for which it was compiled
   * @param test {@code null} if the filter does not fit the collection
   * @param mismatch why it does not fit, {@code null} = it does
   */
  private record CompiledFilter(
      long generation,
      String filter,
      DocumentFilter.@Nullable Test test,
      @Nullable DefraException mismatch) {}

  DocumentMatcher(FilterCompiler compiler) {
    this.compiler = compiler;
  }

  /**
   * Returns why a filter does not fit the active version of its collection, which can lack a field;
   * {@code null} if it fits.
   */
  @Nullable DefraException mismatch(
      Transaction transaction, CollectionVersion collection, CollectionFilter filter) {
    return filter.isRemoved() ? null : compiled(transaction, collection, filter.json()).mismatch;
  }

  /**
   * Returns whether a document of {@code collection} matches a filter.
   *
   * @throws DefraException if the filter does not fit the collection
   */
  boolean matches(
      Transaction transaction,
      CollectionVersion collection,
      CollectionFilter filter,
      StoredDocument document) {
    if (filter.isRemoved()) {
      return true;
    }
    CompiledFilter usable = compiled(transaction, collection, filter.json());
    if (usable.test == null) {
      throw Objects.requireNonNull(usable.mismatch);
    }
    return usable.test.predicate().test(name -> document.value(collection.indexOf(name)));
  }

  /** Returns whether the log shows that a document matched a filter after a commit. */
  boolean matchedAfter(
      Transaction transaction, CollectionVersion collection, CollectionFilter filter, Cid commit) {
    DocumentFilter.Test test = compiled(transaction, collection, filter.json()).test;
    return test != null
        && transaction
            .commits()
            .entry(commit)
            .flatMap(entry -> transaction.log().image(entry.seq()))
            .map(LogImage::after)
            .filter(test::matches)
            .isPresent();
  }

  private CompiledFilter compiled(
      Transaction transaction, CollectionVersion collection, String filter) {
    long generation = transaction.catalog().generation();
    CompiledFilter last = compiled.get(collection.collectionId());
    if (last == null || last.generation != generation || !last.filter.equals(filter)) {
      try {
        DocumentFilter.Test test = compiler.compile(collection, filter, transaction.catalog());
        last = new CompiledFilter(generation, filter, test, null);
      } catch (DefraException mismatch) {
        last = new CompiledFilter(generation, filter, null, mismatch);
      }
      compiled.put(collection.collectionId(), last);
    }
    return last;
  }
}
