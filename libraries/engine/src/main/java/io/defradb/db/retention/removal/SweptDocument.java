package io.defradb.db.retention.removal;

import io.defradb.db.local.Codec;
import io.defradb.db.local.LocalState;
import io.defradb.db.local.LocalTable;
import io.defradb.db.local.RecordKind;
import io.defradb.document.DocId;
import java.util.List;

/** A removed document whose remaining data the next scan of the log deletes. */
public record SweptDocument(String collectionId, DocId docId, boolean isErased) {
  private static final LocalTable<SweptDocument, Boolean> WAITING =
      LocalTable.of(
          RecordKind.SWEPT_DOCUMENT,
          new Codec<>(
              (it, out) -> out.text(it.collectionId).text(it.docId.text()).bool(it.isErased),
              in -> new SweptDocument(in.text(), new DocId(in.text()), in.bool())),
          Codec.EMPTY);

  /** Returns the first documents that wait. */
  public static List<SweptDocument> list(LocalState local, int max) {
    return WAITING.keys(local, null, max);
  }

  public boolean isWaiting(LocalState local) {
    return WAITING.contains(local, this);
  }

  /** Makes the document wait for the next scan. */
  public void add(LocalState local) {
    WAITING.put(local, this, true);
  }

  public void remove(LocalState local) {
    WAITING.delete(local, this);
  }
}
