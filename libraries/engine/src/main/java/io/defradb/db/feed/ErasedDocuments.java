package io.defradb.db.feed;

import io.defradb.db.local.Codec;
import io.defradb.db.local.LocalState;
import io.defradb.db.retention.marker.Markers;
import io.defradb.document.DocId;
import io.defradb.document.JsonWriter;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/** Lists the erased documents of a collection for a snapshot, sorted by DocID. Not thread-safe. */
final class ErasedDocuments {
  private static final int PAGE = 1_000;

  /** Ends the collection ID in a key, because one ID can be the beginning of another. */
  private static final String DOC_ID_PREFIX = "bae-";

  private final LocalState local;
  private final CollectionVersion collection;
  private final Deque<String> page = new ArrayDeque<>();
  private String last;

  /** Begins after a document; {@code null} = at the first. */
  ErasedDocuments(LocalState local, CollectionVersion collection, @Nullable DocId after) {
    this.local = local;
    this.collection = collection;
    this.last = after == null ? DOC_ID_PREFIX : after.text();
  }

  /** Returns the CID by which all nodes report an erasure. It names no block. */
  static Cid cid(DocId docId) {
    return Cid.of(Cid.DAG_CBOR, Bytes.utf8("erased " + docId.text()).toArray());
  }

  /** Returns the next document, or {@code null} at the end. */
  @Nullable DocId next() {
    String id = collection.collectionId();
    if (page.isEmpty()) {
      page.addAll(
          Markers.ERASED.startingWith(Codec.UTF8, id + DOC_ID_PREFIX).keys(local, id + last, PAGE));
    }
    if (page.isEmpty()) {
      return null;
    }
    last = page.remove().substring(id.length());
    return new DocId(last);
  }

  /** Writes a document's line of the snapshot. */
  void write(DocId docId, long seq, JsonWriter json) {
    json.reset();
    json.beginObject().name("collection").string(collection.name());
    json.name("collectionID").string(collection.collectionId());
    json.name("schemaVersionID").string(collection.versionId());
    json.name("docID").string(docId.text()).name("cid").string(cid(docId).toString());
    json.name("height").number(0).name("heads").beginArray().endArray().name("seq").number(seq);
    json.name("op").string("delete").name("erased").bool(true);
    json.name("before").nullValue().endObject();
  }
}
