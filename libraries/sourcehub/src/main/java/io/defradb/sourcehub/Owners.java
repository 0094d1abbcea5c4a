package io.defradb.sourcehub;

import io.defradb.db.Transaction;
import io.defradb.document.DocId;
import io.defradb.schema.CollectionVersion;
import io.defradb.sourcehub.chain.ChainErrors;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds the registrations of documents for one transaction. A document that a cached view lacks may
 * have been registered since, so it counts as public only if the chain has said so after this node
 * had stored or received it. For one thread.
 */
final class Owners {
  /** The number of single lookups after which one new view is cheaper. */
  private static final int LOOKUPS_MAX = 3;

  private final Chain chain;
  private final Transaction transaction;
  private final long beganNanos = System.nanoTime();
  private final Set<Document> unregistered = new HashSet<>();

  private record Document(ResourceId resource, DocId docId) {}

  Owners(Chain chain, Transaction transaction) {
    this.chain = chain;
    this.transaction = transaction;
  }

  /** Returns a view that contains a document; {@code null} if the document is public. */
  @Nullable ResourceView find(ResourceId resource, CollectionVersion collection, DocId docId) {
    String objectId = chain.objectId(docId);
    ResourceView view = chain.views().current(resource, transaction::waiting);
    if (view.find(objectId) == null
        && !isConclusive(view, collection, docId)
        && !isUnregistered(resource, docId)) {
      view = recent(resource);
    }
    if (view.find(objectId) != null) {
      return view;
    }
    if (new SeenRights(transaction.local(), resource).digest(docId) != null) {
      throw ChainErrors.implausible("it denies a registration that it has confirmed");
    }
    return null;
  }

  /** Returns a view that was requested after the transaction had begun. */
  ResourceView recent(ResourceId resource) {
    return chain.views().newerThan(resource, beganNanos, transaction::waiting);
  }

  private boolean isConclusive(ResourceView view, CollectionVersion collection, DocId docId) {
    return view.isNewerThan(beganNanos)
        || (transaction.commitCount() == 0 // its own commits have no final sequence numbers
            && transaction
                .commits()
                .tip(collection, docId)
                .filter(tip -> view.isAfterEntry(tip.seq()))
                .isPresent());
  }

  /** Returns false if the document is registered, or if too many were looked up. */
  private boolean isUnregistered(ResourceId resource, DocId docId) {
    var document = new Document(resource, docId);
    if (!unregistered.contains(document) && unregistered.size() < LOOKUPS_MAX) {
      transaction.waiting();
      if (!chain
          .queries()
          .isRegistered(resource.policyId(), resource.object(chain.objectId(docId)))) {
        unregistered.add(document);
      }
    }
    return unregistered.contains(document);
  }
}
