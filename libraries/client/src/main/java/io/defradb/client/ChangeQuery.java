package io.defradb.client;

import io.defradb.api.PublicApi;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * The parameters of an HTTP request for entries of a node's change feed: start position, limit,
 * filters and what to include.
 *
 * @param feedId expected feed; empty = any
 * @param since returns entries after this {@code seq}
 * @param sinceTime time of {@code since}, as returned with its page; empty = unknown
 * @param patience how long the node may wait for a first entry; zero = not at all
 * @param docIds empty = all documents
 * @param origins any of {@code local}, {@code remote}, {@code ingest}; empty = all
 * @param kinds any of "document", "collection", "schema" and "access"; empty = documents
 * @param isFolded whether to combine the entries of a document in a transaction
 * @param include any of {@code before}, {@code after}, {@code delta}, {@code block}, {@code
 *     fields}, {@code signature}, {@code conflicts}
 * @param isBrief whether to omit the collection's ID, changed fields, height, heads, origin and
 *     signer
 * @param filter a JSON object of GraphQL filters by collection; empty = none
 */
@PublicApi
public record ChangeQuery(
    String feedId,
    long since,
    String sinceTime,
    int limit,
    Duration patience,
    List<String> collections,
    int shard,
    int shards,
    Set<String> docIds,
    Set<String> origins,
    Set<String> kinds,
    boolean isFolded,
    Set<String> include,
    boolean isBrief,
    String filter) {

  public ChangeQuery {
    collections = List.copyOf(collections);
    docIds = Set.copyOf(docIds);
    origins = Set.copyOf(origins);
    kinds = Set.copyOf(kinds);
    include = Set.copyOf(include);
  }

  /** Returns the request for the next page. */
  public ChangeQuery after(ChangePage<?> page) {
    return with(page.feedId(), page.lastSeq(), page.lastTime(), limit, patience);
  }

  public ChangeQuery atMost(int newLimit) {
    return with(feedId, since, sinceTime, newLimit, patience);
  }

  public ChangeQuery waiting(Duration newPatience) {
    return with(feedId, since, sinceTime, limit, newPatience);
  }

  private ChangeQuery with(
      String newFeedId, long newSince, String newTime, int newLimit, Duration newPatience) {
    return new ChangeQuery(
        newFeedId,
        newSince,
        newTime,
        newLimit,
        newPatience,
        collections,
        shard,
        shards,
        docIds,
        origins,
        kinds,
        isFolded,
        include,
        isBrief,
        filter);
  }

  String toQuery() {
    var query = new StringBuilder("?since=").append(since).append("&limit=").append(limit);
    if (!sinceTime.isEmpty()) {
      query.append("&sinceTime=").append(NodeClient.encode(sinceTime));
    }
    if (!patience.isZero()) {
      query.append("&feed=longpoll&timeout=").append(patience.toMillis());
    }
    if (!feedId.isEmpty()) {
      query.append("&feedId=").append(NodeClient.encode(feedId));
    }
    if (!collections.isEmpty()) {
      query.append("&collections=").append(NodeClient.encode(String.join(",", collections)));
    }
    if (shards > 1) {
      query.append("&shard=").append(shard).append('/').append(shards);
    }
    list(query, "docIDs", docIds);
    list(query, "origin", origins);
    list(query, "kinds", kinds);
    if (isFolded) {
      query.append("&fold=document");
    }
    if (isBrief) {
      query.append("&detail=brief");
    }
    list(query, "include", include);
    if (!filter.isEmpty()) {
      query.append("&filter=").append(NodeClient.encode(filter));
    }
    return query.toString();
  }

  private static void list(StringBuilder query, String name, Set<String> items) {
    if (!items.isEmpty()) {
      String joined = String.join(",", new TreeSet<>(items));
      query.append('&').append(name).append('=').append(NodeClient.encode(joined));
    }
  }
}
