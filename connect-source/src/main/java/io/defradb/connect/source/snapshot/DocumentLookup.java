package io.defradb.connect.source.snapshot;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.defradb.client.Change;
import io.defradb.client.ImageReader;
import io.defradb.client.NodeClient;
import io.defradb.client.SnapshotQuery;
import io.defradb.client.SnapshotStream;
import io.defradb.connect.source.settings.ChangeFilter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import java.util.function.Consumer;
import org.apache.kafka.connect.data.Struct;
import org.jspecify.annotations.Nullable;

/** Asks a node about single documents of a collection. */
public final class DocumentLookup {
  /** The number of documents that one request may name. */
  public static final int DOCUMENTS_MAX = 1_000;

  private static final String DOC_ID_PREFIX = "bae-";

  private final NodeClient client;
  private final String collection;
  private final ChangeFilter filter;

  /** The states of a document, ordered from the best known to the least known. */
  public enum State {
    ERASED,
    PRESENT,
    DELETED,
    EVICTED,
    /** The node has no trace of the document, but may have evicted or lost it. */
    UNKNOWN,
    /** The node has no such document for this identity, and has not evicted or lost any. */
    ABSENT
  }

  /**
   * The state of a document.
   *
   * @param heads its latest commits; empty if the node does not know them
   * @param seq its latest entry in the feed; 0 if the node does not know it
   * @param isLive whether it was evicted, and is known not to have been deleted before
   * @param asOf the position of the feed at which the node was asked
   */
  public record Found(
      String docId,
      State state,
      List<String> heads,
      long seq,
      boolean isLive,
      String feedId,
      long asOf) {

    /** Returns the state for a caller that knows that the collection has evicted documents. */
    public Found inEvictingCollection() {
      return state == State.ABSENT
          ? new Found(docId, State.UNKNOWN, heads, seq, isLive, feedId, asOf)
          : this;
    }
  }

  /**
   * A document as a snapshot shows it.
   *
   * @param document {@code null} if the node lacks it, or the filters exclude it
   */
  public record Read(@Nullable Change<Struct> document, String feedId, long asOf) {}

  public DocumentLookup(NodeClient client, String collection, ChangeFilter filter) {
    this.client = client;
    this.collection = collection;
    this.filter = filter;
  }

  /** Returns the states of at most {@link #DOCUMENTS_MAX} documents, in the order of their IDs. */
  public List<Found> find(List<String> docIds) throws InterruptedException {
    ObjectNode body = JsonNodeFactory.instance.objectNode().put("collection", collection);
    docIds.forEach(body.putArray("docIDs")::add);
    JsonNode response =
        client.call("POST", "/changes/lookup", body.toString().getBytes(StandardCharsets.UTF_8));
    List<Found> found = new ArrayList<>();
    for (JsonNode document : response.path("documents")) {
      List<String> heads = new ArrayList<>();
      document.path("heads").forEach(head -> heads.add(head.asText()));
      found.add(
          new Found(
              docIds.get(found.size()),
              State.valueOf(document.path("state").asText().toUpperCase(Locale.ROOT)),
              heads,
              document.path("seq").asLong(),
              document.path("live").asBoolean(),
              response.path("feedId").asText(),
              response.path("seq").asLong()));
    }
    return found;
  }

  /** Passes on the DocIDs of the evicted documents that have a marker and pass the DocID lists. */
  public void listEvicted(Consumer<String> docIds) throws InterruptedException {
    String path = "/changes/evicted?collection=" + NodeClient.encode(collection) + "&from=";
    String next = "";
    do {
      JsonNode page = client.call("GET", path + NodeClient.encode(next), null);
      for (JsonNode docId : page.path("docIDs")) {
        if (filter.hasDocument(docId.asText())) {
          docIds.accept(docId.asText());
        }
      }
      next = page.path("next").asText();
    } while (!next.isEmpty());
  }

  /** Returns the sequence number of each commit in the node's feed; 0 if it is unknown. */
  public List<Long> locate(List<String> cids) throws InterruptedException {
    ObjectNode body = JsonNodeFactory.instance.objectNode();
    cids.forEach(body.putArray("cids")::add);
    List<Long> seqs = new ArrayList<>();
    client
        .call("POST", "/changes/locate", body.toString().getBytes(StandardCharsets.UTF_8))
        .path("seqs")
        .forEach(seq -> seqs.add(seq.asLong()));
    return seqs;
  }

  /** Reads a document that {@link #find} has reported as present. */
  public Read read(String docId, ImageReader<Struct> images) throws InterruptedException {
    String collectionId =
        client.collection(collection).path("version").path("CollectionID").asText();
    var query =
        new SnapshotQuery(
            List.of(collection), 0, 1, collectionId, predecessor(docId), 1, filter.matching());
    try (SnapshotStream<Struct> stream = client.snapshot(query, images)) {
      Change<Struct> first = stream.next();
      boolean isShown = first != null && first.docId().equals(docId) && filter.hasDocument(docId);
      return new Read(isShown ? first : null, stream.feedId(), stream.seq());
    }
  }

  /** Returns the DocID after which a snapshot begins with this one. */
  private static String predecessor(String docId) {
    UUID uuid = UUID.fromString(docId.substring(DOC_ID_PREFIX.length()));
    long low = uuid.getLeastSignificantBits();
    return DOC_ID_PREFIX + new UUID(uuid.getMostSignificantBits() - (low == 0 ? 1 : 0), low - 1);
  }
}
