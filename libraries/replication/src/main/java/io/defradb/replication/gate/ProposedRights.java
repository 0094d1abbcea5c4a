package io.defradb.replication.gate;

import io.defradb.acp.DocumentRights;
import io.defradb.db.LocalState.Space;
import io.defradb.db.Transaction;
import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import io.defradb.document.DocId;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.DocumentSources;
import io.defradb.schema.CollectionVersion;
import java.util.Optional;

/**
 * The rights that a peer outside a fleet has sent for a document without an owner on this node. Any
 * peer can send rights, so they take effect only if that peer is the first to deliver the document.
 *
 * <pre>
 * 'w' | peer ID text | 00 | collection ID text | 00 | DocID text -> the rights, as in a message
 * </pre>
 */
public record ProposedRights(
    Transaction transaction, PeerId peer, CollectionVersion collection, DocId docId) {
  /** Returns the stored proposal. */
  public Optional<DocumentRights> find() {
    return Optional.ofNullable(transaction.local().get(Space.RIGHTS, key()))
        .map(stored -> RightsEntry.read(new ByteSource(stored)));
  }

  /** Stores the proposal until the document arrives. */
  void put(DocumentRights rights) {
    var out = new ByteSink();
    RightsEntry.write(out, rights);
    transaction.local().put(Space.RIGHTS, key(), out.toBytes());
  }

  /** Applies the rights, and records the document's sources. */
  void accept(DocumentRights rights, boolean isPeerSource) {
    transaction.local().delete(Space.RIGHTS, key());
    transaction.rights().put(collection, docId, rights, false);
    String id = collection.collectionId();
    if (isPeerSource) {
      boolean isByEveryone =
          rights.relationships().entrySet().stream()
              .anyMatch(it -> it.getValue().isGranted() && it.getKey().actor().equals("*"));
      DocumentSources.add(transaction.local(), peer.toString(), id, docId, isByEveryone);
    }
    DocumentSources.add(transaction.local(), rights.creator(), id, docId, false);
  }

  private byte[] key() {
    return Bytes.utf8("w" + peer + '\0' + collection.collectionId() + '\0' + docId).toArray();
  }
}
