package io.defradb.replication.service;

import io.defradb.replication.job.check.CheckContext;
import io.defradb.replication.job.check.PeerChecks;
import io.defradb.replication.job.check.PeerComparison;
import io.defradb.replication.job.check.SelfChecks;
import io.defradb.replication.job.follow.FollowedPeers;
import io.defradb.replication.job.reconcile.Occasion;
import io.defradb.replication.protocol.headexchange.CheckClient;

/** Creates the services that check what peers hold, and serves the head exchange with them. */
final class CheckingServices {
  final FollowedPeers followed = new FollowedPeers();
  final PeerChecks checks;
  final PeerComparison comparison;

  CheckingServices(
      PeerContext context,
      TransportServices transport,
      ReceivingServices receiving,
      PushingServices pushing) {
    var parts =
        new CheckContext(
            transport.gate,
            receiving.headSets,
            new CheckClient(receiving.headExchange.protocol()),
            receiving.unapplied,
            receiving::fetchCompared,
            pushing.replicators,
            followed,
            pushing.recovery::isRecovering,
            receiving.used::subscribed,
            pushing.audit::repeatAll,
            context.clock());
    checks = new PeerChecks(parts);
    comparison = new PeerComparison(parts, checks);
    transport.protocols.serve(checks.server());
    var selfChecks = new SelfChecks(parts, transport.reconcilers, context.scheduler());
    // A returned commit can belong to a document that has left the flow since.
    pushing.recovery.onDoubt(peer -> transport.reconcilers.note(peer, Occasion.DOUBT));
    pushing.audit.onRemoval(selfChecks::checkAfterRemoval);
    selfChecks.start();
  }
}
