package io.defradb.graphql.view;

import io.defradb.db.Transaction;
import io.defradb.query.RequestRunner;
import io.defradb.schema.CollectionVersion;
import java.util.Comparator;
import java.util.List;

/** Recomputes materialized views. A view that reads another view is computed after it. */
public record MaterializedViews(RequestRunner runner) {
  /** Recomputes all materialized views. */
  public void refreshAll(Transaction transaction) {
    refresh(transaction.catalog().active(), transaction);
  }

  /** Recomputes the materialized views among {@code versions}. */
  public void refresh(List<CollectionVersion> versions, Transaction transaction) {
    ViewSources sources = ViewSources.of(transaction.catalog().active());
    versions.stream()
        .filter(it -> it.query().isPresent() && it.isMaterialized() && !it.isEmbeddedOnly())
        .sorted(Comparator.comparing(CollectionVersion::name, sources.sourcesFirst()))
        .forEach(view -> runner.refresh(view, transaction));
  }
}
