package io.defradb.replication.service.sync;

import io.defradb.libp2p.address.AddressProtocol;
import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.host.Host;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.schema.CollectionVersion;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A peer that the application has named by its address. This database dials it and pushes to it.
 */
final class NamedPeer implements PeerRole {
  private final SyncContext context;
  private final Multiaddr address;
  private final boolean hasId;
  private final boolean providesTypes;
  private final Consumer<PeerId> onNamed;
  private volatile @Nullable PeerId id;

  /** IDs of the collections that the replicator pushes; {@code null} = it is not configured yet. */
  private @Nullable List<String> pushed;

  /** Creates the role. {@code onNamed} is given a peer that has responded for the first time. */
  NamedPeer(
      SyncContext context, Multiaddr address, boolean providesTypes, Consumer<PeerId> onNamed) {
    this.onNamed = onNamed;
    this.context = context;
    this.address = address;
    this.providesTypes = providesTypes;
    this.hasId = address.last().protocol() == AddressProtocol.P2P;
    this.id = hasId ? new PeerId(address.last().value()) : context.store().peerAt(address);
    Optional.ofNullable(id).ifPresent(context.admitted()::name);
  }

  @Override
  public @Nullable PeerId id() {
    return id;
  }

  @Override
  public Connection connect(LinkState state) throws InterruptedException {
    Host host = context.links().host();
    PeerId known = id;
    Connection connection =
        state.signal.join(
            known != null && (hasId || host.isConnected(known))
                ? host.connect(addresses(known))
                : host.connect(address));
    if (!connection.remotePeer().equals(known)) {
      if (known != null) {
        context.links().replicators().suspend(known);
      }
      context.store().setPeerAt(address, connection.remotePeer());
      id = connection.remotePeer();
      pushed = null;
      if (context.admitted().name(connection.remotePeer())) {
        onNamed.accept(connection.remotePeer());
      }
    }
    return connection;
  }

  private PeerAddresses addresses(PeerId peer) {
    return new PeerAddresses(peer, List.of(address));
  }

  @Override
  public boolean isNamed() {
    return true;
  }

  @Override
  public CompletionStage<Map<String, String>> updateTypes(Executor steps) {
    return providesTypes
        ? new PeerTypes(context, steps, Objects.requireNonNull(id)).adopt()
        : CompletableFuture.completedFuture(Map.of());
  }

  @Override
  public void push(List<CollectionVersion> collections) {
    List<String> ids = collections.stream().map(CollectionVersion::collectionId).toList();
    if (ids.equals(pushed)) {
      return;
    }
    PeerId peer = Objects.requireNonNull(id);
    context.links().replicators().removeIf(peer, collectionId -> !ids.contains(collectionId));
    Map<String, String> filters = new HashMap<>(context.settings().pushed());
    filters.keySet().retainAll(collections.stream().map(CollectionVersion::name).toList());
    if (!filters.isEmpty()) {
      context.links().push(addresses(peer), filters);
    }
    pushed = ids;
  }
}
