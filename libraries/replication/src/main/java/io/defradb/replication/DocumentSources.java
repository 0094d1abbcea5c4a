package io.defradb.replication;

import io.defradb.db.LocalState;
import io.defradb.db.LocalState.Space;
import io.defradb.document.DocId;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;

/**
 * Records the sources of a protected document outside a fleet: the peer whose trusted replicator
 * has delivered it first, and the node that has created it. A source may read and change the
 * document and its relationships, because it checks its own users.
 *
 * <pre>
 * 's' | peer ID text | 00 | collection ID text | 00 | DocID text -> empty
 * </pre>
 */
public final class DocumentSources {
  private DocumentSources() {}

  /** Makes a peer a source of a document. */
  public static void add(LocalState local, String peerId, String collectionId, DocId docId) {
    local.put(Space.RIGHTS, key(peerId, collectionId, docId.text()), new byte[0]);
  }

  /** Returns whether a peer is a source of a document. */
  public static boolean contains(LocalState local, PeerId peer, String collectionId, DocId docId) {
    return local.get(Space.RIGHTS, key(peer.toString(), collectionId, docId.text())) != null;
  }

  /** Returns whether a peer is a source of any document of a collection. */
  public static boolean containsAny(LocalState local, PeerId peer, String collectionId) {
    return !local.list(Space.RIGHTS, key(peer.toString(), collectionId, ""), 1).isEmpty();
  }

  private static byte[] key(String peerId, String collectionId, String docId) {
    return Bytes.utf8("s" + peerId + '\0' + collectionId + '\0' + docId).toArray();
  }
}
