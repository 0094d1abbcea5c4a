package io.defradb.replication.scope;

import io.defradb.cache.LruMap;
import io.defradb.db.Catalog;
import io.defradb.db.Transaction;
import io.defradb.db.feed.DocumentFilter;
import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.Sharing;
import io.defradb.schema.CollectionVersion;
import java.util.Map;
import java.util.Optional;

/**
 * Creates the {@link Scope} of a peer in a collection, and caches compiled filters. Thread-safe.
 */
public final class Scopes {
  /** Restricts no peer. */
  public static final Scopes ALL =
      new Scopes(
          Sharing.ALL,
          (collection, filter, catalog) -> {
            throw new DefraException(ErrorCode.UNSUPPORTED, "filters are not supported");
          });

  private static final int FILTERS_MAX = 4096;

  private final Sharing sharing;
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

  public Scopes(Sharing sharing, Compiler compiler) {
    this.sharing = sharing;
    this.compiler = compiler;
  }

  public Sharing sharing() {
    return sharing;
  }

  public boolean isEnforced() {
    return sharing.isEnforced();
  }

  /**
   * Returns whether a peer enforces the policies itself. Then it obtains all protected documents
   * within its scope, whatever its identity may read.
   */
  public boolean sharesRights(PeerId peer) {
    return isEnforced() && sharing.sharesRights(peer);
  }

  /** Returns a peer's scope. If rights are enforced, it is empty in an inactive collection. */
  public Scope of(Transaction transaction, PeerId peer, String collectionId) {
    if (!isEnforced()) {
      return Scope.WHOLE;
    }
    return transaction
        .catalog()
        .activeById(collectionId)
        .flatMap(
            collection ->
                sharing
                    .sentFilter(peer, collection)
                    .map(filter -> matching(transaction, collection, filter)))
        .orElse(Scope.EMPTY);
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
    } catch (DefraException misfit) {
      return Optional.empty();
    }
  }

  /** Returns whether a peer may obtain any commit of a document that this node has. */
  public boolean isShared(Transaction transaction, PeerId peer, DocId docId) {
    return !isEnforced()
        || transaction
            .commits()
            .collectionOf(docId)
            .filter(id -> of(transaction, peer, id).lastSharedSeq(docId) > 0)
            .isPresent();
  }
}
