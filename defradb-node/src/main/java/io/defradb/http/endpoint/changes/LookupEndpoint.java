package io.defradb.http.endpoint.changes;

import io.defradb.acp.DocumentAccess.Permission;
import io.defradb.acp.Principal;
import io.defradb.db.Database;
import io.defradb.db.StoredDocument;
import io.defradb.db.Transaction;
import io.defradb.db.feed.CollectionInfo;
import io.defradb.db.feed.Feed;
import io.defradb.db.feed.FormerReaders;
import io.defradb.db.local.RecordKind;
import io.defradb.db.retention.marker.DocumentMarkers;
import io.defradb.db.retention.marker.Eviction;
import io.defradb.document.DocId;
import io.defradb.document.JsonWriter;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.http.Endpoint;
import io.defradb.http.HttpCall;
import io.defradb.http.Method;
import io.defradb.http.Operation;
import io.defradb.http.Response;
import io.defradb.json.JsonShape;
import io.defradb.multiformats.Cid;
import io.defradb.schema.CollectionVersion;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The HTTP endpoint {@code POST /api/v0/changes/lookup}, which says whether named documents are
 * present, deleted, erased or evicted. The owner of a copy learns from it which rows may go.
 */
record LookupEndpoint(Feed feed, Database database) implements Endpoint {
  private static final int DOCUMENTS_MAX = 1_000;
  private static final JsonShape SHAPE =
      JsonShape.of("http.lookupRequest").text("collection").texts("docIDs").selecting("collection");
  private static final String ANSWER_SCHEMA =
      """
      {"type":"object","properties":{"feedId":{"type":"string"},"seq":{"type":"integer"},
      "documents":{"type":"array","items":{"type":"object","properties":{
      "state":{"type":"string"},"heads":{"type":"array","items":{"type":"string"}},
      "seq":{"type":"integer"},"live":{"type":"boolean"}}}}}}\
      """;

  private record Found(String state, List<Cid> heads, long seq, boolean isLive) {
    Found(String state, List<Cid> heads, long seq) {
      this(state, heads, seq, false);
    }
  }

  @Override
  public Operation operation() {
    return Operation.open(
            Method.POST,
            "/changes/lookup",
            "changes_lookup",
            "changes",
            "Return the states and latest commits of documents, also of removed ones")
        .jsonBody(SHAPE)
        .answers(ANSWER_SCHEMA)
        .codedErrors();
  }

  @Override
  public Response handle(HttpCall call) {
    var body = call.bodyJson(SHAPE);
    String name = body.text("collection");
    List<String> docIds = body.texts("docIDs");
    if (docIds.size() > DOCUMENTS_MAX) {
      throw new DefraException(ErrorCode.TOO_LARGE, "too many documents", "Max", DOCUMENTS_MAX);
    }
    Principal principal = call.principal();
    principal.rights().requireRead(name);
    try (Transaction transaction = database.beginSynced()) {
      CollectionVersion collection = transaction.catalog().activeByName(name).orElse(null);
      // The description is read after the transaction has begun, so it includes its evictions.
      CollectionInfo info = feed.collections(List.of(name), principal).get(0);
      var lacking =
          new Found(
              mayHaveLost(transaction, collection, info) ? "unknown" : "absent", List.of(), 0);
      var json = new JsonWriter().beginObject().name("feedId").string(feed.id());
      json.name("seq").number(transaction.log().newestSeq()).name("documents").beginArray();
      for (String docId : docIds) {
        Found found =
            collection == null ? null : find(transaction, collection, new DocId(docId), principal);
        write(found == null ? lacking : found, json);
      }
      return Response.json(json.endArray().endObject());
    }
  }

  /** Returns whether a document can have left without a delete and without a marker. */
  private static boolean mayHaveLost(
      Transaction transaction, @Nullable CollectionVersion collection, CollectionInfo info) {
    return info.evicts()
        || (collection == null
            ? info.hidesDocuments()
            : RecordKind.LOST_DOCUMENT.exists(transaction.local()));
  }

  private static @Nullable Found find(
      Transaction transaction, CollectionVersion collection, DocId docId, Principal principal) {
    DocumentMarkers markers = transaction.markers().of(collection.collectionId(), docId);
    boolean mayRead = transaction.access().isAllowed(principal, Permission.READ, collection, docId);
    if (markers.isErased()
        && (mayRead || new FormerReaders(transaction, collection).has(principal, docId))) {
      return new Found("erased", List.of(), 0);
    }
    if (!mayRead) {
      return null;
    }
    Eviction eviction = markers.eviction();
    if (eviction != null) { // A document that has partly returned shows an older state.
      return eviction.heads().isEmpty()
          ? null
          : new Found(
              eviction.status() == Eviction.Status.DELETED ? "deleted" : "evicted",
              eviction.heads(),
              eviction.seq(),
              eviction.status() == Eviction.Status.LIVE);
    }
    StoredDocument document =
        transaction.documents(principal).get(collection, docId, true).orElse(null);
    if (document == null) {
      return null;
    }
    return transaction
        .commits()
        .tip(collection, docId)
        .map(tip -> new Found(document.isDeleted() ? "deleted" : "present", tip.heads(), tip.seq()))
        .orElseThrow(() -> new DefraException(ErrorCode.CORRUPT, "a document has no heads"));
  }

  private static void write(Found found, JsonWriter json) {
    json.beginObject().name("state").string(found.state()).name("heads").beginArray();
    found.heads().forEach(head -> json.string(head.toString()));
    json.endArray().name("seq").number(found.seq());
    if (found.isLive()) {
      json.name("live").bool(true);
    }
    json.endObject();
  }
}
