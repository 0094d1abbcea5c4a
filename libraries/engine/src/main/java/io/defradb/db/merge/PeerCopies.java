package io.defradb.db.merge;

import io.defradb.db.LocalState;
import io.defradb.db.LocalState.Space;
import io.defradb.document.DocId;
import io.defradb.multiformats.Bytes;

/**
 * Records the protected documents of which a peer has a copy because it may read them. The peer
 * receives the later changes of their rights.
 *
 * <pre>
 * 'r' | peer ID text | 00 | collection ID text | 00 | DocID text -> empty
 * </pre>
 */
public record PeerCopies(LocalState local, String peerId, String collectionId) {
  public void add(DocId docId) {
    local.put(Space.RIGHTS, key(docId.text()), new byte[0]);
  }

  public boolean contains(DocId docId) {
    return local.get(Space.RIGHTS, key(docId.text())) != null;
  }

  public boolean isEmpty() {
    return local.list(Space.RIGHTS, key(""), 1).isEmpty();
  }

  private byte[] key(String docId) {
    return Bytes.utf8("r" + peerId + '\0' + collectionId + '\0' + docId).toArray();
  }
}
