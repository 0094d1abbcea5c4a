package io.defradb.http.endpoint.changes;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_DEFAULT;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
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
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.http.Endpoint;
import io.defradb.http.HttpCall;
import io.defradb.http.Method;
import io.defradb.http.Operation;
import io.defradb.http.Response;
import io.defradb.json.Selector;
import io.defradb.multiformats.Cid;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The HTTP endpoint {@code POST /api/v0/changes/lookup}, which says whether named documents are
 * present, deleted, erased or evicted. The owner of a copy learns from it which rows may go.
 */
record LookupEndpoint(Feed feed, Database database) implements Endpoint {
  private static final int DOCUMENTS_MAX = 1_000;

  private record LookupRequest(
      @Selector String collection, @JsonProperty("docIDs") List<String> docIds) {}

  private record Lookup(String feedId, long seq, List<Found> documents) {}

  private record Found(
      String state, List<Cid> heads, long seq, @JsonInclude(NON_DEFAULT) boolean isLive) {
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
        .jsonBody(LookupRequest.class)
        .answers(Lookup.class)
        .codedErrors();
  }

  @Override
  public Response handle(HttpCall call) {
    var body = call.bodyJson(LookupRequest.class);
    String name = body.collection();
    List<String> docIds = body.docIds();
    if (docIds.size() > DOCUMENTS_MAX) {
      throw new DefraException(ErrorCode.TOO_LARGE, "too many documents", "Max", DOCUMENTS_MAX);
    }
    Principal principal = call.principal();
    principal.rights().requireRead(name);
    try (Transaction transaction = database.beginSynced()) {
      CollectionVersion collection = transaction.catalog().activeByName(name).orElse(null);
      // The description is read after the transaction has begun, so it includes its evictions.
      CollectionInfo info = feed.collections(List.of(name), principal).getFirst();
      var lacking =
          new Found(
              mayHaveLost(transaction, collection, info) ? "unknown" : "absent", List.of(), 0);
      List<Found> documents = new ArrayList<>();
      for (String docId : docIds) {
        Found found =
            collection == null ? null : find(transaction, collection, new DocId(docId), principal);
        documents.add(found == null ? lacking : found);
      }
      return Response.json(new Lookup(feed.id(), transaction.log().newestSeq(), documents));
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
}
