package io.defradb.replication;

import io.defradb.db.LocalState;
import io.defradb.db.LocalState.Space;
import io.defradb.document.DocId;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Records the sources of a protected document outside a fleet: the peer whose trusted replicator
 * has delivered it first, and the node that has created it. A source may read and change the
 * document and its relationships, because it checks its own users. The identities of the peers that
 * have passed rights on are recorded as well, so that a revocation can end these privileges.
 *
 * <pre>
 * 's' | peer ID text | 00 | collection ID text | 00 | DocID text -> empty, or 01 if `*` had a relationship
 * 'i' | peer ID text | 00 | DID text -> empty
 * </pre>
 */
public final class DocumentSources {
  /** The first identities of a peer are kept, so that it cannot displace them. */
  private static final int IDENTITIES_MAX = 8;

  private DocumentSources() {}

  /** Records an identity that a peer has proven. */
  public static void addIdentity(LocalState local, PeerId peer, String did) {
    local.put(Space.RIGHTS, identityKey(peer, did), new byte[0]);
  }

  /** Returns whether {@link #addIdentity} should be called. */
  public static boolean lacksIdentity(LocalState local, PeerId peer, String did) {
    List<String> known = identities(local, peer);
    return known.size() < IDENTITIES_MAX && !known.contains(did);
  }

  /** Returns the DIDs that a peer has proven. */
  public static List<String> identities(LocalState local, PeerId peer) {
    byte[] prefix = identityKey(peer, "");
    return local.list(Space.RIGHTS, prefix).stream()
        .map(entry -> new String(entry.key(), StandardCharsets.UTF_8).substring(prefix.length))
        .toList();
  }

  private static byte[] identityKey(PeerId peer, String did) {
    return Bytes.utf8("i" + peer + '\0' + did).toArray();
  }

  /**
   * Makes a peer a source of a document.
   *
   * @param isByEveryone whether the peer may have obtained it by a relationship of {@code *}
   */
  public static void add(
      LocalState local, String peerId, String collectionId, DocId docId, boolean isByEveryone) {
    byte[] value = isByEveryone ? new byte[] {1} : new byte[0];
    local.put(Space.RIGHTS, key(peerId, collectionId, docId.text()), value);
  }

  /** Returns whether a source may have obtained a document by a relationship of {@code *}. */
  public static boolean isByEveryone(
      LocalState local, PeerId peer, String collectionId, DocId docId) {
    byte[] value = local.get(Space.RIGHTS, key(peer.toString(), collectionId, docId.text()));
    return value != null && value.length > 0;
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
