package io.defradb.replication.service;

import io.defradb.db.Transaction;
import io.defradb.db.account.Notice;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.logging.Loggers;
import io.defradb.replication.PeerStatus;
import io.defradb.replication.Problem;
import io.defradb.replication.Warning;
import io.defradb.replication.gate.AdmittedPeers;
import io.defradb.replication.gate.FleetRules;
import io.defradb.replication.gate.PeerRules;
import io.defradb.replication.job.admission.PeerRefusals;
import io.defradb.replication.job.replicator.PushProgress;
import io.defradb.replication.protocol.schema.SchemaPuller;
import io.defradb.replication.protocol.topic.SubscribedTopics;
import io.defradb.schema.CollectionVersion;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Connects a node's admissions with its replicators, subscriptions and status. Thread-safe. */
final class NodeAdmission {
  private static final Logger LOG = Loggers.get("net");

  final NamedPeers named;
  private final LinkServices links;
  private volatile @Nullable Attached attached;

  private record Attached(AdmittedPeers admitted, AdmissionServices services) {}

  NodeAdmission(PeerNetwork network, LinkServices links) {
    this.links = links;
    named = new NamedPeers(links.database(), network.configuredPeers());
  }

  /** See {@link PeerServices#attach}. */
  void attach(AdmittedPeers admitted) {
    attached = new Attached(admitted, new AdmissionServices(links, this::needed, peer -> {}));
    named.refresh();
    named.onNamed(this::resume);
    links.pushing.onPolicy(named::refresh);
    admitted.connect(
        named::grant,
        selected ->
            Stream.concat(
                    links.host().connectedPeers().stream(),
                    admitted.refusals().remedies().keySet().stream())
                .filter(selected)
                .forEach(this::resume));
    links.context.maintain("Looking for revoked admissions", this::checkRejectedPushes);
    if (admitted.isOpen()) {
      LOG.warn(
          "Every peer that reaches this node can read and change its documents. `defradb client p2p admission set` ends that");
    }
  }

  /** Resumes the exchange with a peer that this node has just named. Does not block. */
  void resume(PeerId peer) {
    Attached parts = attached;
    if (parts != null) {
      parts.admitted.refusals().remove(peer);
      parts.services.resume(peer);
    }
  }

  /** Returns the peers that reject this node; empty for a node without admissions. */
  Optional<PeerRefusals> refusals() {
    return Optional.ofNullable(attached).map(it -> it.services.refusals());
  }

  /** Asks the connected peers again, after a subscription has changed. Does not block. */
  void checkAll() {
    refusals().ifPresent(it -> links.host().connectedPeers().forEach(it::check));
  }

  private void checkRejectedPushes() {
    links.replicators().peers().stream()
        .filter(links.host()::isConnected)
        .filter(
            peer -> links.database().read(it -> new PushProgress(it, peer).countUnconfirmed()) > 0)
        .forEach(peer -> refusals().ifPresent(it -> it.check(peer)));
  }

  /**
   * Returns the collections that this node pushes to a peer, or subscribes to and accepts from it.
   */
  private List<String> needed(PeerId peer) {
    PeerRules rules = links.transport.views.rules();
    if (rules instanceof FleetRules
        || !links.host().peers().protocols(peer).contains(SchemaPuller.PROTOCOL)) {
      return List.of();
    }
    try (Transaction transaction = links.database().begin(true)) {
      Set<String> pushed = new PushProgress(transaction, peer).filters().keySet();
      Set<String> subscribed = SubscribedTopics.collectionIds(transaction);
      return transaction.catalog().active().stream()
          .filter(it ->
              pushed.contains(it.collectionId())
                  || (subscribed.contains(it.collectionId())
                      && rules.admission().receives(peer, it)))
          .map(CollectionVersion::name)
          .sorted()
          .toList();
    }
  }

  /** Puts the rejection of a replicator's peer first in its status. */
  PeerStatus withRefusal(PeerStatus status) {
    return refusals()
        .flatMap(it -> it.of(PeerId.parse(status.peerId())))
        .map(message -> status.withProblem(Problem.ofConnection(Notice.NOT_ADMITTED, message)))
        .orElse(status);
  }

  /** Returns a warning for each connected peer that rejects this node. */
  Stream<Warning> warnings() {
    return links.host().connectedPeers().stream()
        .sorted()
        .flatMap(peer ->
            refusals().flatMap(it -> it.of(peer)).map(message -> warning(peer, message)).stream());
  }

  private Warning warning(PeerId peer, String message) {
    return new Warning(
        Notice.NOT_ADMITTED.label(),
        "",
        1,
        List.of(),
        "Peer " + peer + ": " + message,
        links.clock().instant());
  }
}
