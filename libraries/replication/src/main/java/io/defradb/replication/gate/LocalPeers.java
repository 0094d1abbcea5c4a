package io.defradb.replication.gate;

import io.defradb.cache.LruMap;
import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.db.merge.PendingCommit;
import io.defradb.db.merge.PendingCommitStore;
import io.defradb.libp2p.address.AddressProtocol;
import io.defradb.libp2p.address.AddressReach;
import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.host.ConnectionListener;
import io.defradb.libp2p.host.Host;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.protocol.gossipsub.Standing;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Grants every collection to the peers on this machine. Thread-safe and non-blocking. */
public final class LocalPeers implements ConnectionListener {
  private static final int ABSENT_MAX = 1_000;
  private static final int PAGE = 1_000;

  /** The commits that were accepted from a local peer are still merged after it has left. */
  private static final Grant ABSENT =
      new Grant(Standing.EXCLUDED, _ -> false, _ -> true, false, false);

  private final Host host;

  /** The peers whose last connection was local. Guarded by itself. */
  private final Map<PeerId, Boolean> seen = new LruMap<>(ABSENT_MAX);

  /** Creates the rule before the host listens. Reads the store. */
  public LocalPeers(Host host, Database database) {
    this.host = host;
    database
        .read(LocalPeers::sendersOfWaitingCommits)
        .forEach(id -> seen.put(PeerId.parse(id), true));
    host.listen(this);
  }

  /** These commits wait for keys and are acknowledged, so they must be merged after a restart. */
  private static Set<String> sendersOfWaitingCommits(Transaction transaction) {
    Set<String> senders = new HashSet<>();
    PendingCommit last = null;
    do {
      List<PendingCommit> page =
          PendingCommitStore.list(transaction.local(), PendingCommit.Reason.KEYS, last, PAGE);
      page.forEach(commit -> senders.add(commit.peerId()));
      last = page.size() < PAGE ? null : page.get(PAGE - 1);
    } while (last != null);
    return senders;
  }

  public Grant grant(PeerId peer) {
    List<Connection> connections = host.connections(peer);
    if (connections.isEmpty()) {
      synchronized (seen) {
        return seen.containsKey(peer) ? ABSENT : Grant.NONE;
      }
    }
    return connections.stream().anyMatch(Connection::isLocal) ? Grant.ALL : Grant.NONE;
  }

  @Override
  public void connected(Connection connection) {
    PeerId peer = connection.remotePeer();
    boolean isLocal = connection.isLocal() || grant(peer).standing() == Standing.FULL;
    synchronized (seen) {
      seen.compute(peer, (same, _) -> isLocal ? Boolean.TRUE : null);
    }
    if (!isLocal && connection.isOutbound()) {
      dialLoopback(connection);
    }
  }

  /**
   * Adds a loopback connection to a peer that was dialled at another address of this machine, as
   * after multicast DNS. That address proves nothing: the forwarders of some containers use it too.
   */
  private void dialLoopback(Connection connection) {
    Multiaddr remote = connection.remoteAddress();
    Multiaddr.Part ip = remote.parts().getFirst();
    if (ip.protocol() == AddressProtocol.IP4
        && !remote.isRelayed()
        && remote.reach() != AddressReach.LOOPBACK
        && Stream.concat(Stream.of(connection.localAddress()), host.addresses().stream())
            .anyMatch(own -> own.parts().getFirst().equals(ip))) {
      var _ = host.connect(remote.withIp(new byte[] {127, 0, 0, 1}));
    }
  }
}
