package io.defradb.replication.job.check;

import io.defradb.db.Transaction;
import io.defradb.document.DocId;
import io.defradb.libp2p.host.Host;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.gate.Gate;
import io.defradb.replication.gate.PeerRules;
import io.defradb.replication.gate.digest.HeadSets;
import io.defradb.replication.job.follow.FollowedPeers;
import io.defradb.replication.job.replicator.Replicators;
import io.defradb.replication.protocol.headexchange.CheckClient;
import io.defradb.replication.protocol.headexchange.DocumentFetcher;
import io.defradb.replication.protocol.headexchange.UnappliedDocuments;
import java.time.InstantSource;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The parts of a node that its checks use.
 *
 * @param fetcher fetches documents, unless this node has evicted them
 * @param isRecovering tests whether a replicator's target may still return lost commits
 * @param usedDocuments returns the documents that are subscribed because this node has used them
 * @param auditKeepers puts the evicted documents that no keeper has into the account
 */
public record CheckContext(
    Gate gate,
    HeadSets sets,
    CheckClient client,
    UnappliedDocuments unapplied,
    DocumentFetcher fetcher,
    Replicators replicators,
    FollowedPeers followed,
    Predicate<PeerId> isRecovering,
    Function<Transaction, List<DocId>> usedDocuments,
    Runnable auditKeepers,
    InstantSource clock) {

  Host host() {
    return client.protocol().host();
  }

  PeerRules rules() {
    return gate.views().rules();
  }
}
