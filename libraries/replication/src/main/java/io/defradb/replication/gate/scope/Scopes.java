package io.defradb.replication.gate.scope;

import io.defradb.cache.LruMap;
import io.defradb.db.Catalog;
import io.defradb.db.Transaction;
import io.defradb.db.feed.DocumentFilter;
import io.defradb.error.DefraException;
import io.defradb.replication.Sharing;
import io.defradb.schema.CollectionVersion;
import java.util.Map;
import java.util.Optional;

/** Creates the {@link Scope} of a filter, and caches compiled filters. Thread-safe. */
public final class Scopes {

  private static final int FILTERS_MAX = 32_768;

  private final Compiler compiler;
  private final Departures departures = new Departures();

  /** The compiled filters; empty for one that does not fit its collection. Guarded by itself. */
  private final Map<Key, Optional<DocumentFilter.Test>> compiled = new LruMap<>(FILTERS_MAX);

  private record Key(long generation, String versionId, String filter) {}

  /** Compiles a filter, or throws a {@code DefraException} if it does not fit the collection. */
  @FunctionalInterface
  public interface Compiler {
    DocumentFilter.Test compile(CollectionVersion collection, String filter, Catalog catalog);
  }

  public Scopes(Compiler compiler) {

    this.compiler = compiler;
  }

  /** Returns the scope of a filter, or throws the reason why it does not fit the collection. */
  public Scope require(Transaction transaction, CollectionVersion collection, String filter) {
    Scope scope = matching(transaction, collection, filter);
    return scope.equals(Scope.EMPTY)
        ? new FilteredScope(
            transaction,
            collection,
            filter,
            compiler.compile(collection, filter, transaction.catalog()),
            departures)
        : scope;
  }

  /** Returns the scope of a filter. It is empty if the filter does not fit the collection. */
  public Scope matching(Transaction transaction, CollectionVersion collection, String filter) {
    if (filter.equals(Sharing.UNFILTERED)) {
      return Scope.WHOLE;
    }
    Optional<DocumentFilter.Test> test = test(collection, filter, transaction.catalog());
    return test.isEmpty()
        ? Scope.EMPTY
        : new FilteredScope(transaction, collection, filter, test.get(), departures);
  }

  /** Returns a compiled filter; empty if it does not fit the collection. */
  public Optional<DocumentFilter.Test> test(
      CollectionVersion collection, String filter, Catalog catalog) {
    synchronized (compiled) {
      return compiled.computeIfAbsent(
          new Key(catalog.generation(), collection.versionId(), filter),
          key -> compile(collection, filter, catalog));
    }
  }

  private Optional<DocumentFilter.Test> compile(
      CollectionVersion collection, String filter, Catalog catalog) {
    try {
      return Optional.of(compiler.compile(collection, filter, catalog));
    } catch (DefraException mismatch) {
      return Optional.empty();
    }
  }
}
