package io.defradb.replication.service;

import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.host.ConnectionListener;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.job.admission.PeerRefusals;
import io.defradb.replication.job.reconcile.Question;
import io.defradb.replication.protocol.schema.SchemaPuller;
import io.defradb.retry.Backoff;
import io.defradb.schedule.Outcome;
import io.defradb.schedule.PeerTasks;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Finds the peers that have not admitted this node, and resumes the exchange with a peer as soon as
 * either side has admitted the other. Thread-safe.
 */
public final class AdmissionServices implements ConnectionListener {
  private final LinkServices links;
  private final PeerRefusals refusals;
  private final Consumer<PeerId> onChange;
  private final PeerTasks resumptions;

  /**
   * Creates and starts the services, before the host listens.
   *
   * @param needed see {@link PeerRefusals}
   * @param onChange is called when a peer's rejection has begun or ended; must not block
   */
  public AdmissionServices(
      LinkServices links, Function<PeerId, List<String>> needed, Consumer<PeerId> onChange) {
    this.links = links;
    this.onChange = onChange;
    var types = new SchemaPuller(links.host(), links.database(), links.workers());
    refusals = new PeerRefusals(types, links.scheduler(), needed, this::changed);
    resumptions =
        new PeerTasks(
            links.scheduler(),
            "Resuming after an admission",
            Backoff.LOCAL,
            links.host()::isConnected,
            this::restartJobs);
    links.host().listen(refusals);
    links.host().listen(this);
  }

  public PeerRefusals refusals() {
    return refusals;
  }

  private void changed(PeerId peer) {
    if (refusals.of(peer).isEmpty()) {
      resume(peer);
    }
    onChange.accept(peer);
  }

  /** Repeats what a missing admission of either side has prevented. Does not block. */
  public void resume(PeerId peer) {
    if (links.host().isConnected(peer)) {
      links.transport.includeInGossip(peer);
      resumptions.request(peer);
    }
  }

  private CompletionStage<Outcome> restartJobs(PeerId peer) {
    if (links.replicators().peers().contains(peer)) {
      links.replicators().pushAgain(peer, List.of());
      links.pushing.recovery.resume(peer);
    }
    links.receiving.receiver.retryPendingCommits();
    links.host().loop().execute(() -> meetAgain(peer));
    return Outcome.DONE.now();
  }

  private void meetAgain(PeerId peer) {
    for (Connection connection : links.host().connections(peer)) {
      if (!connection.protocols().isEmpty()) {
        links.reconcilers().remove(peer, Question.HEADS);
        List.of(links.receiving.headExchange, links.pushing.erasure, refusals)
            .forEach(job -> job.identified(connection, connection.protocols()));
        links.receiving.rights.follow(peer);
        return;
      }
    }
  }

  /** A peer becomes local by its first loopback connection. */
  @Override
  public void connected(Connection connection) {
    PeerId peer = connection.remotePeer();
    if (connection.isLocal()
        && !links.host().connections(peer).stream().allMatch(Connection::isLocal)) {
      resume(peer);
    }
  }
}
