package io.defradb.replication.protocol.push;

import io.defradb.acp.Principal;
import io.defradb.db.merge.MergeRequest;
import io.defradb.db.merge.PendingCommit;
import io.defradb.document.DocId;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Identifies a commit that a peer has reported and this node is to fetch and merge: its CID,
 * document, collection and source peer.
 *
 * @param docId see {@link PushLog}
 * @param owner a peer that has the commit and everything below it, and need not be notified of it
 * @param assumedAuthor see {@link MergeRequest}
 */
record ReportedCommit(
    String collectionId, @Nullable DocId docId, Cid cid, PeerId owner, Principal assumedAuthor) {
  static ReportedCommit of(PushLog log, PeerId owner) {
    return new ReportedCommit(
        log.collectionId(), log.docId(), log.cid(), owner, Principal.ANONYMOUS);
  }

  static ReportedCommit again(PendingCommit pendingCommit) {
    MergeRequest request = MergeRequest.again(pendingCommit);
    return new ReportedCommit(
        pendingCommit.collectionId(),
        pendingCommit.docId(),
        pendingCommit.cid(),
        PeerId.parse(pendingCommit.peerId()),
        request.assumedAuthor());
  }

  ReportedCommit from(PeerId supplier) {
    return new ReportedCommit(collectionId, docId, cid, supplier, assumedAuthor);
  }

  MergeRequest merge(Map<Cid, Bytes> fetched) {
    return new MergeRequest(
        collectionId, docId, cid, owner.toString(), fetched, Map.of(), assumedAuthor, null);
  }
}
