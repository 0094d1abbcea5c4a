package io.defradb.replication.docsync;

import io.defradb.document.DocId;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.replication.gate.Check;
import io.defradb.replication.gate.PeerAccess;
import io.defradb.replication.rpc.Protocol;
import io.defradb.replication.rpc.ProtocolServer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/** Responds to the requests of a document sync with the heads that their sender may see. */
record HeadServer(PeerId self) implements ProtocolServer.OfRequests<PeerAccess, SyncRequest> {
  @Override
  public Protocol<PeerAccess, SyncRequest> protocol() {
    return new Protocol<>(
        Protocol.Transport.TOPIC,
        DocumentSync.TOPIC,
        Protocol.Limits.SHARED,
        SyncRequest::decode,
        Check.VIEW);
  }

  @Override
  public CompletionStage<Bytes> respond(PeerAccess sender, SyncRequest request) {
    return sender.read(
        view -> {
          Map<DocId, List<Cid>> found = new LinkedHashMap<>();
          request.docIds().forEach(docId -> found.put(docId, view.heads(docId)));
          found.values().removeIf(List::isEmpty);
          return new SyncReply(found, self.toString()).encode();
        });
  }
}
