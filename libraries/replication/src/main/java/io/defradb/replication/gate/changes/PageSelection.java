package io.defradb.replication.gate.changes;

import io.defradb.db.log.ByteSink;
import io.defradb.error.DefraException;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.gate.Offer;
import io.defradb.replication.gate.PeerView;
import io.defradb.replication.gate.scope.Scope;
import io.defradb.replication.gate.scope.Scopes;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Resolves the selections of a request with the collections and the rights of one snapshot. Not
 * thread-safe.
 */
final class PageSelection {

  private final PeerView view;
  private final Scopes scopes;
  private final Map<String, ListedCollection> lists = new HashMap<>();
  private final List<Supplier<PullPage.Part>> parts = new ArrayList<>();
  private final ByteSink hashed = new ByteSink();

  PageSelection(PeerView view, Scopes scopes, List<PullRequest.Selection> selections) {
    this.view = view;
    this.scopes = scopes;
    hashed.text(view.identity().did()).octet(view.pushed().isTrusted() ? 1 : 0);
    for (PullRequest.Selection selection : selections) {
      parts.add(resolve(selection));
    }
  }

  private Supplier<PullPage.Part> resolve(PullRequest.Selection selection) {
    String id = selection.collectionId();
    CollectionVersion collection = view.collection(id).orElse(null);
    hashed.text(id).text(selection.filter());
    if (collection == null) {
      return unlisted(false, "");
    }
    boolean isAccepted = view.receives(collection);
    String ownFilter = view.sentFilter(collection).orElse("");
    hashed.text(collection.versionId()).text(ownFilter);
    if (ownFilter.isEmpty() || selection.filter().isEmpty()) {
      return unlisted(isAccepted, "");
    }
    List<Scope> filters;
    try {
      filters =
          Stream.of(ownFilter, selection.filter())
              .distinct()
              .map(filter -> scopes.require(view.transaction(), collection, filter))
              .filter(scope -> !scope.isWhole())
              .toList();
    } catch (DefraException invalid) {
      return unlisted(isAccepted, invalid.getMessage());
    }
    var list = new ListedCollection(view, collection, filters, selection.room());
    lists.put(id, list);
    return () -> list.toPart(isAccepted);
  }

  private static Supplier<PullPage.Part> unlisted(boolean isAccepted, String error) {
    return () -> new PullPage.Part(isAccepted, false, error, List.of(), List.of());
  }

  /** Returns the list of a collection, or {@code null} if its documents are not listed. */
  @Nullable ListedCollection list(String collectionId) {
    return lists.get(collectionId);
  }

  /** Returns a hash that changes if other documents could be selected. */
  Bytes hash() {
    return Offer.hash(hashed);
  }

  List<Poll.Followed> followed() {
    return lists.values().stream().map(ListedCollection::followed).toList();
  }

  List<PullPage.Part> parts() {
    return parts.stream().map(Supplier::get).toList();
  }
}
