package io.defradb.db.retention.removal;

import io.defradb.db.LocalState;
import io.defradb.db.LocalState.Space;
import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import io.defradb.document.DocId;
import java.util.ArrayList;
import java.util.List;

/** A removed document whose remaining data the next scan of the log deletes. */
public record SweptDocument(String collectionId, DocId docId, boolean isErased) {
  private static final byte[] PREFIX = {'w'};

  /** Returns the first documents that wait. */
  public static List<SweptDocument> list(LocalState local, int max) {
    List<SweptDocument> documents = new ArrayList<>();
    for (LocalState.Entry entry : local.list(Space.RETENTION, PREFIX, max)) {
      var in = new ByteSource(entry.key());
      in.octet();
      documents.add(new SweptDocument(in.text(), new DocId(in.text()), in.bool()));
    }
    return documents;
  }

  public boolean isWaiting(LocalState local) {
    return local.get(Space.RETENTION, key()) != null;
  }

  /** Makes the document wait for the next scan. */
  public void add(LocalState local) {
    local.put(Space.RETENTION, key(), new byte[0]);
  }

  public void remove(LocalState local) {
    local.delete(Space.RETENTION, key());
  }

  private byte[] key() {
    return new ByteSink()
        .octet(PREFIX[0])
        .text(collectionId)
        .text(docId.text())
        .bool(isErased)
        .toBytes();
  }
}
