package io.defradb.replication.protocol.docsync;

import io.defradb.document.DocId;
import io.defradb.document.DocIds;
import io.defradb.ipld.CborWriter;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.protocol.push.CborFields;
import java.util.ArrayList;
import java.util.List;

/**
 * The pub/sub message by which a node requests the heads (newest commits) of documents from its
 * peers, in order to synchronize them. It is encoded as a CBOR map with one list of strings.
 */
record SyncRequest(List<DocId> docIds) {
  static final int DOCUMENTS_MAX = 10_000;

  SyncRequest {
    docIds = List.copyOf(docIds);
  }

  Bytes encode() {
    var out = new CborWriter(16 + docIds.size() * 42);
    out.mapHeader(1).text("docIDs").arrayHeader(docIds.size());
    docIds.forEach(docId -> out.text(docId.text()));
    return Bytes.wrap(out.toBytes());
  }

  /** Decodes a request. Throws INVALID_CBOR, INVALID_DOC_ID or TOO_LARGE. */
  static SyncRequest decode(Bytes message) {
    var fields = new CborFields(message);
    List<DocId> docIds = new ArrayList<>();
    while (fields.hasNext()) {
      if (fields.next().equals("docids")) {
        docIds.addAll(
            fields.list(
                in -> DocIds.parse(in.text()), DOCUMENTS_MAX, "too many documents to sync"));
      } else {
        fields.skip();
      }
    }
    return new SyncRequest(docIds);
  }
}
