package io.defradb.http.endpoint.changes;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.ALWAYS;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.defradb.document.DocId;
import io.defradb.multiformats.Cid;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Declares the responses that carry documents, for the OpenAPI document. These records are never
 * created: {@code db.feed} copies stored bytes to the response, without an object for each entry.
 */
final class FeedBodies {
  record Page(String feedId, long lastSeq, String lastTime, long newestSeq, List<Entry> results) {}

  record History(List<Entry> results, List<Cid> next, boolean cut) {}

  record Entry(
      long seq,
      Txn txn,
      String kind,
      String op,
      Cid cid,
      @JsonProperty("docID") DocId docId,
      String collection,
      @JsonProperty("collectionID") String collectionId,
      @JsonProperty("schemaVersionID") String schemaVersionId,
      List<String> fields,
      long height,
      List<Cid> heads,
      String time,
      ObjectNode origin,
      String signer,
      String user,
      boolean deleted,
      boolean waitingForKey,
      String winner,
      List<ObjectNode> conflicts,
      @JsonInclude(ALWAYS) @Nullable ObjectNode before,
      @JsonInclude(ALWAYS) @Nullable ObjectNode after,
      ObjectNode delta,
      String block,
      String signature,
      List<ObjectNode> fieldBlocks) {}

  record Txn(long id, int index, int size) {}

  record SnapshotLine(
      String feedId,
      long seq,
      String collection,
      @JsonProperty("collectionID") String collectionId,
      @JsonProperty("schemaVersionID") String schemaVersionId,
      @JsonProperty("docID") DocId docId,
      Cid cid,
      long height,
      List<Cid> heads,
      ObjectNode document,
      String op,
      ObjectNode before,
      boolean end,
      long count,
      boolean lacksDocuments,
      List<String> hiddenFields) {}

  private FeedBodies() {}
}
