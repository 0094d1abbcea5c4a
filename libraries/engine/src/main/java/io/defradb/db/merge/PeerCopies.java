package io.defradb.db.merge;

import io.defradb.db.local.Codec;
import io.defradb.db.local.GroupedTable;
import io.defradb.db.local.LocalState;
import io.defradb.db.local.LocalTable;
import io.defradb.db.local.RecordKind;
import io.defradb.document.DocId;
import java.util.List;

/**
 * Records the protected documents of which a peer has a copy because it may read them. The peer
 * receives the later changes of their rights.
 *
 * <pre>
 * 'r' | peer ID text | 00 | collection ID text | 00 | DocID text -> empty
 * </pre>
 */
public record PeerCopies(LocalState local, String peerId, String collectionId) {
  private static final GroupedTable<List<String>, DocId, Boolean> COPIES =
      GroupedTable.of(RecordKind.DOCUMENT_COPY, Codec.NAMES, Codec.DOC_ID, Codec.EMPTY);

  public void add(DocId docId) {
    copies().put(local, docId, true);
  }

  public boolean contains(DocId docId) {
    return copies().contains(local, docId);
  }

  public boolean isEmpty() {
    return copies().isEmpty(local);
  }

  private LocalTable<DocId, Boolean> copies() {
    return COPIES.of(List.of(peerId, collectionId));
  }
}
