package io.defradb.replication;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The parameters of a user's request to add or remove a replicator: the peer to which this node
 * pushes commits, and which collections or documents it pushes.
 *
 * @param peer ID, addresses or both; an address without an ID is dialled to obtain the ID, and an
 *     ID without addresses must belong to a known peer
 * @param collections names of the collections, empty = all existing ones
 * @param docIds only these documents of the collections, empty = all documents
 * @param trusted whether the peer also receives protected documents that it may not read, {@code
 *     null} = unchanged, initially false
 * @param filters JSON objects with conditions as in GraphQL, by the name of a collection: the peer
 *     receives only documents that match. Other collections keep their filter, initially none; an
 *     empty object removes it
 */
public record ReplicatorTarget(
    PeerInfo peer,
    List<String> collections,
    List<String> docIds,
    @Nullable Boolean trusted,
    Map<String, String> filters) {
  public ReplicatorTarget {
    collections = List.copyOf(collections);
    docIds = List.copyOf(docIds);
    filters = Map.copyOf(filters);
  }

  /** Creates a request without filters. */
  public ReplicatorTarget(
      PeerInfo peer, List<String> collections, List<String> docIds, @Nullable Boolean trusted) {
    this(peer, collections, docIds, trusted, Map.of());
  }
}
