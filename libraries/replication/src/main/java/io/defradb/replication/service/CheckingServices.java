package io.defradb.replication.service;

import io.defradb.replication.job.check.CheckContext;
import io.defradb.replication.job.check.PeerChecks;
import io.defradb.replication.job.check.PeerComparison;
import io.defradb.replication.job.check.SelfChecks;
import io.defradb.replication.job.follow.FollowedPeers;
import io.defradb.replication.protocol.headexchange.CheckClient;

/** Creates the services that check what peers hold, and serves the head exchange with them. */
final class CheckingServices {
  final FollowedPeers followed = new FollowedPeers();
  final PeerChecks checks;
  final PeerComparison comparison;
  final SelfChecks selfChecks;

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
    comparison = new PeerComparison(parts, checks, receiving.headExchange);
    transport.protocols.serve(checks.server());
    selfChecks = new SelfChecks(parts, context.scheduler());
    pushing.recovery.onFetched(selfChecks::checkSoon);
    pushing.audit.onRemoval(selfChecks::checkAfterRemoval);
    selfChecks.start();
  }
}
