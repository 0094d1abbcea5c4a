package io.defradb.replication.pull;

import io.defradb.acp.Principal;
import io.defradb.db.Transaction;
import io.defradb.db.feed.DocumentFilter;
import io.defradb.db.log.ByteSink;
import io.defradb.error.DefraException;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Sha256;
import io.defradb.replication.Sharing;
import io.defradb.replication.headexchange.VisibleHeads;
import io.defradb.replication.replicator.ReplicatorTargets;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Resolves the selections of a request with the collections and the rights of one snapshot. Not
 * thread-safe.
 */
final class PageSelection {
  private static final int HASH_BYTES = 12;

  private final PageReader reader;
  private final Transaction transaction;
  private final PeerId peer;
  private final Principal principal;
  private final Map<String, ListedCollection> lists = new HashMap<>();
  private final List<Supplier<PullPage.Part>> parts = new ArrayList<>();
  private final ByteSink hashed = new ByteSink();

  PageSelection(
      PageReader reader,
      Transaction transaction,
      PeerId peer,
      Principal principal,
      List<PullRequest.Selection> selections) {
    this.reader = reader;
    this.transaction = transaction;
    this.peer = peer;
    this.principal = principal;
    hashed.text(principal.did()).octet(ReplicatorTargets.isTrusted(transaction, peer) ? 1 : 0);
    for (PullRequest.Selection selection : selections) {
      parts.add(resolve(selection));
    }
  }

  private Supplier<PullPage.Part> resolve(PullRequest.Selection selection) {
    String id = selection.collectionId();
    CollectionVersion collection =
        transaction
            .catalog()
            .activeById(id)
            .filter(found -> reader.sharing().includes(peer, found))
            .orElse(null);
    hashed.text(id).text(selection.filter());
    if (collection == null) {
      return unlisted(false, "");
    }
    boolean isAccepted = reader.sharing().receives(peer, collection);
    String ownFilter = reader.sharing().sentFilter(peer, collection).orElse("");
    hashed.text(collection.versionId()).text(ownFilter);
    if (ownFilter.isEmpty() || selection.filter().isEmpty()) {
      return unlisted(isAccepted, "");
    }
    Map<String, DocumentFilter.Test> filters = new HashMap<>();
    try {
      for (String filter : List.of(ownFilter, selection.filter())) {
        if (!filter.equals(Sharing.UNFILTERED)) {
          filters.put(filter, reader.compiler().compile(collection, filter, transaction.catalog()));
        }
      }
    } catch (DefraException invalid) {
      return unlisted(isAccepted, invalid.getMessage());
    }
    var list =
        new ListedCollection(
            transaction,
            collection,
            reader.scopes().of(transaction, peer, id),
            VisibleHeads.listedTo(transaction, reader.scopes(), peer, principal, id),
            filters);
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
    return Bytes.wrap(Arrays.copyOf(Sha256.hash(hashed.toBytes()), HASH_BYTES));
  }

  List<PullPage.Part> parts() {
    return parts.stream().map(Supplier::get).toList();
  }
}
