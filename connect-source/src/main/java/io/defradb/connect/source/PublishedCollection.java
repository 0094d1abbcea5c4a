package io.defradb.connect.source;

import io.defradb.client.Change;
import io.defradb.client.NodeClient;
import io.defradb.client.SnapshotQuery;
import io.defradb.client.SnapshotStream;
import io.defradb.connect.source.offset.DerivedFeeds;
import io.defradb.connect.source.record.CollectionDescription;
import io.defradb.connect.source.record.DocumentImages;
import io.defradb.connect.source.record.RowReader;
import io.defradb.connect.source.record.VersionSchemas;
import io.defradb.connect.source.settings.SourceSettings;
import io.defradb.connect.source.snapshot.DocumentLookup;
import io.defradb.connect.source.snapshot.MeasuredRows;
import io.defradb.connect.source.snapshot.MovedDocuments;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.Struct;
import org.jspecify.annotations.Nullable;

/**
 * A collection of one node as a source connector publishes it: with the connector's identity,
 * filters, masks and types. A program that verifies a copy reads the node through this class, so
 * that it needs no rules of its own. It changes nothing at the node. For one thread.
 */
public final class PublishedCollection {
  private final SourceSettings settings;
  private final NodeClient client;
  private final String name;
  private final Set<String> lostFeeds;
  private final CollectionVersionCache versions;
  private final RowReader rows;
  private final DocumentImages images;
  private final DocumentLookup lookup;
  private final ResumePlan.Feed feed;
  private final @Nullable CollectionDescription active;

  /**
   * A document with the values of {@code after} in its event.
   *
   * @param heads its latest commits
   * @param seq its latest entry in the feed
   */
  public record Document(String docId, List<String> heads, long seq, Struct values) {}

  /**
   * Reads the node's description of the collection, which need not exist.
   *
   * @param lostFeeds the feeds that this node replaces, as the operator says
   */
  public PublishedCollection(
      SourceSettings settings, NodeClient client, String name, Set<String> lostFeeds)
      throws InterruptedException {
    this.settings = settings;
    this.client = client;
    this.name = name;
    this.lostFeeds = Set.copyOf(lostFeeds);
    this.versions = new CollectionVersionCache(() -> client);
    var schemas = new VersionSchemas(settings, versions::of, versions::refresh);
    this.rows = new RowReader(schemas);
    this.images = new DocumentImages(schemas);
    this.lookup = new DocumentLookup(client, name, settings.filter());
    this.feed = readFeed();
    this.active = versions.active(name);
  }

  private ResumePlan.Feed readFeed() throws InterruptedException {
    return new FeedInfoReader(settings).read(client, List.of(name));
  }

  private CollectionState state(ResumePlan.Feed described) {
    return described.collections().getOrDefault(name, CollectionState.UNKNOWN);
  }

  public SourceSettings settings() {
    return settings;
  }

  public String feedId() {
    return feed.id();
  }

  /** Returns whether a feed ID of events stands for this node's feed. */
  public boolean isOwnFeed(String publishedId) {
    return DerivedFeeds.nodeFeedId(publishedId).equals(feed.id());
  }

  /** Returns whether this node's feed is that of events, was restored from it, or replaces it. */
  public boolean continuesFeed(String publishedId) {
    return isOwnFeed(publishedId)
        || lostFeeds.contains(publishedId)
        || feed.restored().continues(DerivedFeeds.nodeFeedId(publishedId));
  }

  /** Returns whether the collection has evicted documents, or has a policy that evicts. */
  public boolean evicts() {
    return state(feed).evicts();
  }

  /** Returns the schema of documents of the active version; empty if the node has none. */
  public Optional<Schema> documentSchema() {
    return Optional.ofNullable(active).map(version -> images.schema(version.schemaVersionId()));
  }

  /**
   * Returns whether documents may have changed without a commit since this object was made: by a
   * new feed, a truncation, a drop or another active version.
   */
  public boolean isOutdated() throws InterruptedException {
    ResumePlan.Feed now = readFeed();
    return !now.id().equals(feed.id())
        || !state(now).revision().equals(state(feed).revision())
        || !Objects.equals(versions.active(name), active);
  }

  /** Passes on all documents as of one position of the feed, and returns that position. */
  public long read(Consumer<Document> documents) throws InterruptedException {
    if (active == null) {
      return feed.newest();
    }
    var query = new SnapshotQuery(List.of(name), 0, 1, "", "", 0, settings.filter().matching());
    var measured = new MeasuredRows(rows);
    try (SnapshotStream<Struct> stream = client.snapshot(query, measured)) {
      Supplier<@Nullable Change<Struct>> lines =
          new MovedDocuments(settings).current(stream, measured);
      for (Change<Struct> line = lines.get(); line != null; line = lines.get()) {
        if (settings.filter().hasDocument(line.docId())) {
          documents.accept(
              new Document(line.docId(), line.heads(), line.seq(), images.after(line)));
        }
      }
      return stream.seq();
    }
  }

  /** Passes on the DocIDs of the evicted documents whose markers are left, in any order. */
  public void listEvicted(Consumer<String> docIds) throws InterruptedException {
    lookup.listEvicted(docIds);
  }

  /** Returns the current states of at most {@link DocumentLookup#DOCUMENTS_MAX} documents. */
  public List<DocumentLookup.Found> find(List<String> docIds) throws InterruptedException {
    // A restored node may have forgotten the evictions that its connector has seen.
    return lookup.find(docIds).stream()
        .map(found -> evicts() ? found.inEvictingCollection() : found)
        .toList();
  }

  /** Returns whether a present document passes the filters now. */
  public boolean passesFilters(String docId) throws InterruptedException {
    return lookup.read(docId, rows).document() != null;
  }

  /** Returns the sequence number of each commit in this node's feed; 0 if it is unknown. */
  public List<Long> locate(List<String> cids) throws InterruptedException {
    return lookup.locate(cids);
  }
}
