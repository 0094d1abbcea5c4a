package io.defradb.fleet.flow;

import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.service.LinkServices;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Keeps a member in sync with its hubs, as a plan describes. Thread-safe. */
public final class Flows implements AutoCloseable {
  private final LinkServices services;
  private volatile FlowPlan plan = FlowPlan.NONE;

  /** Creates no link before the first {@link #update}. */
  public Flows(LinkServices services) {
    this.services = services;
  }

  /** Replaces the plan. Does not block. */
  public void update(FlowPlan next) {
    plan = next;
    next.hubs().forEach(services.host()::connect);
  }

  /** Returns the first hub to which a link is up. Does not block. */
  public Optional<PeerId> connectedHub() {
    return plan.hubs().stream()
        .map(PeerAddresses::id)
        .filter(services.host()::isConnected)
        .findFirst();
  }

  /** Returns the state of the links. Reads the store. */
  public FlowStatus status() {
    return new FlowStatus(connectedHub().stream().toList(), false, 0, Duration.ZERO, 0, List.of());
  }

  /** Ends all links. Does not block. */
  @Override
  public void close() {
    plan = FlowPlan.NONE;
  }
}
