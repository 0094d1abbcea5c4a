package io.defradb.replication.access;

import io.defradb.acp.Principal;
import io.defradb.db.Transaction;
import io.defradb.db.log.LogEntry;
import io.defradb.db.log.Origin;
import io.defradb.document.DocId;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Cid;
import io.defradb.replication.LoggedCollection;
import io.defradb.replication.scope.Scope;
import io.defradb.replication.scope.Scopes;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Decides which blocks a peer may obtain while rights are enforced: those within its {@link Scope},
 * and those of the commits that it has delivered or signed. For one transaction.
 */
final class SharedBlocks {
  private final Transaction transaction;
  private final Scopes scopes;
  private final PeerId peer;
  private final Origin delivered;
  private final Map<Chain, Long> lastShared = new HashMap<>();

  /** The commits of a document, or those of the collection itself if {@code docId} is null. */
  private record Chain(String collectionId, @Nullable DocId docId) {}

  SharedBlocks(Transaction transaction, Scopes scopes, PeerId peer) {
    this.transaction = transaction;
    this.scopes = scopes;
    this.peer = peer;
    this.delivered = new Origin.Remote(peer.toString());
  }

  /**
   * Decides on a block. Blocks that are not applied yet are withheld.
   *
   * @param principal the peer's identity; {@code null} if it was not requested yet
   */
  Verdict decide(Cid cid, @Nullable Principal principal) {
    LogEntry entry = transaction.commits().entry(cid).orElse(null);
    if (entry == null) {
      return Verdict.NO;
    }
    var chain = new Chain(LoggedCollection.id(transaction, entry), entry.docId());
    if (entry.origin().equals(delivered)
        || entry.seq() <= lastShared.computeIfAbsent(chain, this::lastSharedSeq)) {
      return Verdict.YES;
    }
    String signer = entry.signer();
    if (signer == null) {
      return Verdict.NO;
    }
    if (principal == null) {
      return Verdict.IDENTITY_REQUIRED;
    }
    return signer.equals(principal.did()) ? Verdict.YES : Verdict.NO;
  }

  private long lastSharedSeq(Chain chain) {
    Scope scope = scopes.of(transaction, peer, chain.collectionId);
    if (chain.docId == null) {
      return scope.isWhole() ? Long.MAX_VALUE : 0;
    }
    return scope.lastSharedSeq(chain.docId);
  }
}
