package io.defradb.fleet.rights;

import io.defradb.db.Transaction;
import io.defradb.db.erasure.DocumentTrace;
import io.defradb.db.erasure.DocumentTrace.Evidence;
import io.defradb.db.erasure.OrderTraces;
import io.defradb.replication.gate.scope.Scope;
import io.defradb.replication.gate.scope.Scopes;
import io.defradb.schema.CollectionVersion;
import java.util.List;

/** Finds the documents of an order of which any version may have matched a filter. */
record PastMatches(Transaction transaction, Scopes scopes, OrderTraces traces) {

  /** Returns all documents if the filter no longer fits their collection. */
  List<DocumentTrace> of(String filter) {
    CollectionVersion collection =
        transaction.catalog().activeById(traces.collectionId()).orElse(null);
    Scope scope =
        collection == null ? Scope.EMPTY : scopes.matching(transaction, collection, filter);
    if (scope.equals(Scope.EMPTY)) {
      return traces.documents();
    }
    return traces.documents().stream()
        .filter(it -> !it.has(Evidence.VALUES) || !scope.wasNeverShared(it.docId()))
        .toList();
  }
}
