package io.defradb.replication.sync;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.host.Host;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.schema.CollectionVersion;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/**
 * A peer that has dialled this database or was found in the local network. Each side pulls from the
 * other, so nothing is pushed.
 */
record LocalPeer(Host host, PeerId id) implements PeerRole {
  @Override
  public Connection connect(LinkState state) {
    return host.connections(id).stream()
        .findFirst()
        .orElseThrow(() -> new DefraException(ErrorCode.PEER_CLOSED, "the peer has disconnected"));
  }

  @Override
  public boolean isNamed() {
    return false;
  }

  @Override
  public CompletionStage<Map<String, String>> updateTypes(Executor steps) {
    return CompletableFuture.completedFuture(Map.of());
  }

  @Override
  public void push(List<CollectionVersion> collections) {}
}
