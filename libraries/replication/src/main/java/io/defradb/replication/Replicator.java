package io.defradb.replication;

import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The configuration and status of one replicator, a rule that makes this node push the commits of
 * chosen collections or documents to a peer.
 *
 * @param collectionIds collections that are pushed completely
 * @param docIds documents that are pushed individually
 * @param isActive whether the last push was acknowledged
 * @param lastStatusChange time of the last change of {@code isActive}
 * @param isTrusted whether the peer also receives protected documents that it may not read
 * @param filters JSON objects with conditions as in GraphQL, by the name of a collection; others
 *     are pushed whole
 */
public record Replicator(
    PeerInfo peer,
    List<String> collectionIds,
    List<String> docIds,
    boolean isActive,
    Instant lastStatusChange,
    boolean isTrusted,
    Map<String, String> filters) {
  public Replicator {
    collectionIds = List.copyOf(collectionIds);
    docIds = List.copyOf(docIds);
    filters = Collections.unmodifiableSortedMap(new TreeMap<>(filters));
  }
}
