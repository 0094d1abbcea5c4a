package io.defradb.client;

import io.defradb.api.PublicApi;
import java.util.List;

/**
 * The parameters of an HTTP request that streams a snapshot of a node's current documents:
 * collections, shard, resume position, limit and filter.
 *
 * @param afterCollectionId with {@code afterDocId}: continue after that document; both empty = from
 *     the first
 * @param limit maximum number of documents; 0 = all
 * @param deletedAfter also return documents that were deleted after this sequence number; {@link
 *     Long#MAX_VALUE} = none
 * @param filter a JSON object of GraphQL filters by collection; empty = none
 * @param view the filters of the caller's copy, which {@code filter} may narrow. Documents outside
 *     them, and those that the caller may no longer read, count as deleted; empty = none do
 */
@PublicApi
public record SnapshotQuery(
    List<String> collections,
    int shard,
    int shards,
    String afterCollectionId,
    String afterDocId,
    int limit,
    long deletedAfter,
    String filter,
    String view) {

  public SnapshotQuery {
    collections = List.copyOf(collections);
  }

  /** Creates a request without deleted documents and without a view. */
  public SnapshotQuery(
      List<String> collections,
      int shard,
      int shards,
      String afterCollectionId,
      String afterDocId,
      int limit,
      String filter) {
    this(
        collections,
        shard,
        shards,
        afterCollectionId,
        afterDocId,
        limit,
        Long.MAX_VALUE,
        filter,
        "");
  }

  String toQuery() {
    var query =
        new StringBuilder("?collections=").append(NodeClient.encode(String.join(",", collections)));
    if (shards > 1) {
      query.append("&shard=").append(shard).append('/').append(shards);
    }
    if (!afterDocId.isEmpty()) {
      query.append("&afterCollectionID=").append(NodeClient.encode(afterCollectionId));
      query.append("&afterDocID=").append(NodeClient.encode(afterDocId));
    }
    if (limit > 0) {
      query.append("&limit=").append(limit);
    }
    if (deletedAfter < Long.MAX_VALUE) {
      query.append("&deletedAfter=").append(deletedAfter);
    }
    if (!filter.isEmpty()) {
      query.append("&filter=").append(NodeClient.encode(filter));
    }
    if (!view.isEmpty()) {
      query.append("&view=").append(NodeClient.encode(view));
    }
    return query.toString();
  }
}
