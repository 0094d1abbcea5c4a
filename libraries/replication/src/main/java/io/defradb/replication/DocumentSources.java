package io.defradb.replication;

import io.defradb.db.local.Codec;
import io.defradb.db.local.GroupedTable;
import io.defradb.db.local.LocalState;
import io.defradb.db.local.LocalTable;
import io.defradb.db.local.RecordKind;
import io.defradb.document.DocId;
import io.defradb.libp2p.peer.PeerId;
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
  private static final int IDENTITIES_MAX = RecordKind.PEER_IDENTITY.max();

  private static final GroupedTable<List<String>, String, Boolean> IDENTITIES =
      GroupedTable.of(RecordKind.PEER_IDENTITY, Codec.NAMES, Codec.UTF8, Codec.EMPTY);
  private static final GroupedTable<List<String>, DocId, Boolean> SOURCES =
      GroupedTable.of(
          RecordKind.DOCUMENT_SOURCE,
          Codec.NAMES,
          Codec.DOC_ID,
          Codec.ofBytes(isSet -> isSet ? new byte[] {1} : new byte[0], it -> it.length > 0));

  private DocumentSources() {}

  /** Records an identity that a peer has proven. */
  public static void addIdentity(LocalState local, PeerId peer, String did) {
    IDENTITIES.of(List.of(peer.toString())).put(local, did, true);
  }

  /** Returns whether {@link #addIdentity} should be called. */
  public static boolean lacksIdentity(LocalState local, PeerId peer, String did) {
    List<String> known = identities(local, peer);
    return known.size() < IDENTITIES_MAX && !known.contains(did);
  }

  /** Returns the DIDs that a peer has proven. */
  public static List<String> identities(LocalState local, PeerId peer) {
    return IDENTITIES.of(List.of(peer.toString())).keys(local);
  }

  /**
   * Makes a peer a source of a document.
   *
   * @param isByEveryone whether the peer may have obtained it by a relationship of {@code *}
   */
  public static void add(
      LocalState local, String peerId, String collectionId, DocId docId, boolean isByEveryone) {
    SOURCES.of(List.of(peerId, collectionId)).put(local, docId, isByEveryone);
  }

  /** Returns whether a source may have obtained a document by a relationship of {@code *}. */
  public static boolean isByEveryone(
      LocalState local, PeerId peer, String collectionId, DocId docId) {
    return of(peer, collectionId).get(local, docId).orElse(false);
  }

  /** Returns whether a peer is a source of a document. */
  public static boolean contains(LocalState local, PeerId peer, String collectionId, DocId docId) {
    return of(peer, collectionId).contains(local, docId);
  }

  /** Returns whether a peer is a source of any document of a collection. */
  public static boolean containsAny(LocalState local, PeerId peer, String collectionId) {
    return !of(peer, collectionId).isEmpty(local);
  }

  private static LocalTable<DocId, Boolean> of(PeerId peer, String collectionId) {
    return SOURCES.of(List.of(peer.toString(), collectionId));
  }
}
