package io.defradb.replication.protocol.identity;

import io.defradb.db.account.Notice;
import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.host.ConnectionListener;
import io.defradb.libp2p.host.Host;
import io.defradb.libp2p.host.RateLimiter;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.logging.Loggers;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.Problem;
import io.defradb.replication.gate.Check;
import io.defradb.replication.protocol.rpc.Protocol;
import io.defradb.replication.protocol.rpc.ProtocolServer;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;

/**
 * Finds peer IDs under which two processes are connected at the same time. Only one of them gets
 * what is sent to that ID. Each process has a random instance ID. When a peer has several
 * connections, the ID is requested on each. Two transports of one node return the same ID, and the
 * old connection of a restarted node returns none. Thread-safe.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a connection that does not respond proves nothing
public final class ClonedPeers
    implements ConnectionListener, ProtocolServer.OfRequests<PeerId, Bytes> {
  public static final String PROTOCOL = "/defradb-jvm/instance/1.0.0";

  private static final String TEXT =
      "two nodes use the same peer key, and only one of them receives what is sent to its peer ID. Give one of them a new key by `defradb keyring generate --no-encryption`";

  private static final Logger LOG = Loggers.get("net");
  private static final int ID_BYTES = 16;
  private static final Duration LIMIT = Duration.ofSeconds(10);
  private static final Duration WARNING_PERIOD = Duration.ofMinutes(1);
  private static final int WARNINGS_MAX = 16;

  private final Host host;
  private final Bytes ownId;
  private final RateLimiter<PeerId> warnings;
  private final LongAdder found = new LongAdder();

  /** The IDs that open connections have returned. Used on the host's event loop only. */
  private final Map<Connection, Bytes> ids = new HashMap<>();

  /** The open connections that have been identified. Used on the host's event loop only. */
  private final Set<Connection> identified = new HashSet<>();

  private final Map<PeerId, Problem> clones = new ConcurrentHashMap<>();

  private ClonedPeers(Host host, Bytes ownId) {
    this.host = host;
    this.ownId = ownId;
    this.warnings = new RateLimiter<>(WARNING_PERIOD, 1, WARNINGS_MAX, host.loop().nanoTime());
  }

  /** Watches the connections of a host that does not listen yet. */
  public static ClonedPeers watch(Host host, RandomGenerator random) {
    byte[] id = new byte[ID_BYTES];
    random.nextBytes(id);
    var clonedPeers = new ClonedPeers(host, Bytes.wrap(id));

    host.listen(clonedPeers);
    return clonedPeers;
  }

  /** Returns the problem of a peer ID that several connected nodes use. */
  public Optional<Problem> problem(PeerId peer) {
    return Optional.ofNullable(clones.get(peer));
  }

  /** Returns how often a peer ID was found to be used by several nodes. */
  public long count() {
    return found.sum();
  }

  @Override
  public Protocol<PeerId, Bytes> protocol() {
    var limits = new Protocol.Limits(0, LIMIT, 1024, 4);
    return Protocol.message(PROTOCOL, limits, empty -> empty, Check.NONE);
  }

  @Override
  public CompletionStage<Bytes> respond(PeerId caller, Bytes request) {
    return CompletableFuture.completedFuture(ownId);
  }

  @Override
  public void identified(Connection connection, Set<String> protocols) {
    if (!protocols.contains(PROTOCOL) || !identified.add(connection)) {
      return;
    }
    List<Connection> open =
        host.connections(connection.remotePeer()).stream().filter(identified::contains).toList();
    if (open.size() > 1) {
      open.forEach(ids::remove); // an earlier response does not prove that its process still runs
      open.forEach(this::request);
    }
  }

  private void request(Connection connection) {
    connection
        .open(List.of(PROTOCOL))
        .thenCompose(stream -> {
          stream.closeWrite();
          return stream.readToEnd(ID_BYTES, LIMIT);
        })
        .thenAcceptAsync(
            id -> {
              if (identified.contains(connection)) {
                ids.put(connection, id);
                compare(connection.remotePeer());
              }
            },
            host.loop());
  }

  @Override
  public void disconnected(Connection connection) {
    identified.remove(connection);
    ids.remove(connection);
    if (!compare(connection.remotePeer())) {
      clones.remove(connection.remotePeer());
    }
  }

  /** Returns whether a peer's connections have returned different IDs, and records it if so. */
  private boolean compare(PeerId peer) {
    Map<Bytes, Multiaddr> instances = new LinkedHashMap<>();
    host.connections(peer).stream()
        .filter(ids::containsKey)
        .forEach(open -> instances.put(ids.get(open), open.remoteAddress()));
    if (instances.size() < 2) {
      return false;
    }
    Problem problem =
        Problem.ofConnection(Notice.CLONED_PEER, TEXT + ". Addresses: " + instances.values());
    if (clones.put(peer, problem) != null) {
      return true;
    }
    found.increment();
    if (warnings.tryAcquire(peer, host.loop().nanoTime())) {
      LOG.atWarn()
          .addKeyValue("Peer", peer)
          .addKeyValue("Cause", problem.cause().label())
          .addKeyValue("Error", problem.text())
          .log("Found a cloned peer");
    }
    return true;
  }
}
