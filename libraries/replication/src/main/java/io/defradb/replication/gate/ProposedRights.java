package io.defradb.replication.gate;

import io.defradb.acp.DocumentRights;
import io.defradb.db.Transaction;
import io.defradb.db.local.Codec;
import io.defradb.db.local.GroupedTable;
import io.defradb.db.local.LocalTable;
import io.defradb.db.local.RecordKind;
import io.defradb.document.DocId;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.DocumentSources;
import io.defradb.schema.CollectionVersion;
import java.util.List;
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
  private static final GroupedTable<List<String>, DocId, DocumentRights> PROPOSALS =
      GroupedTable.of(
          RecordKind.PROPOSED_RIGHTS,
          Codec.NAMES,
          Codec.DOC_ID,
          new Codec<>((it, out) -> RightsEntry.write(out, it), RightsEntry::read));

  /** Returns the stored proposal. */
  public Optional<DocumentRights> find() {
    return proposals().get(transaction.local(), docId);
  }

  /** Stores the proposal until the document arrives. */
  void put(DocumentRights rights) {
    proposals().put(transaction.local(), docId, rights);
  }

  /** Applies the rights, and records the document's sources. */
  void accept(DocumentRights rights, boolean isPeerSource) {
    proposals().delete(transaction.local(), docId);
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

  private LocalTable<DocId, DocumentRights> proposals() {
    return PROPOSALS.of(List.of(peer.toString(), collection.collectionId()));
  }
}
