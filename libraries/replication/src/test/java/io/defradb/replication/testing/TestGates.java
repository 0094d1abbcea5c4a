package io.defradb.replication.testing;

import io.defradb.acp.Principal;
import io.defradb.db.merge.Replica;
import io.defradb.libp2p.host.Host;
import io.defradb.libp2p.protocol.gossipsub.NoopPubSub;
import io.defradb.replication.gate.Gate;
import io.defradb.replication.gate.OpenRules;
import io.defradb.replication.gate.PeerRules;
import io.defradb.replication.gate.Views;
import io.defradb.replication.gate.scope.Scopes;
import io.defradb.replication.job.replicator.FilterCompiler;
import io.defradb.replication.job.replicator.PushProgress;
import io.defradb.replication.protocol.topic.RequestReplyTopics;
import io.defradb.replication.service.ProtocolRegistry;
import java.util.concurrent.CompletableFuture;

/** Creates gates for tests that assemble single protocols. */
public final class TestGates {
  private TestGates() {}

  /** Returns a gate to which every peer proves the same identity. */
  public static Gate of(Replica replica, Host host, Principal identity) {
    return of(replica, host, identity, OpenRules.DEFAULT);
  }

  /** Returns such a gate with other rules. */
  public static Gate of(Replica replica, Host host, Principal identity, PeerRules rules) {
    var views =
        new Views(
            host.id().toString(),
            () -> rules,
            new Scopes(FilterCompiler.UNSUPPORTED::compile),
            PushProgress::new);
    return new Gate(
        replica.database(),
        views,
        peer -> CompletableFuture.completedFuture(identity),
        host.loop());
  }

  /** Returns a registry whose topics reach no peer. */
  public static ProtocolRegistry registry(Replica replica, Host host) {
    return new ProtocolRegistry(
        host,
        of(replica, host, Principal.ANONYMOUS),
        new RequestReplyTopics(new NoopPubSub(), host.id(), host.loop()));
  }
}
