package io.defradb.libp2p.protocol.mdns;

import io.defradb.libp2p.address.AddressReach;
import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.host.Host;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.transport.EventLoop;
import io.defradb.libp2p.transport.MulticastGroup;
import io.defradb.logging.Loggers;
import io.defradb.multiformats.Bytes;
import io.defradb.retry.Backoff;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Announces a libp2p host in the local networks by multicast DNS (mDNS) and connects it to the
 * peers discovered there. It asks for peers at the start and after each change of the networks, and
 * then less and less often; a new peer announces itself without being asked. The state is used on
 * the host's event loop only.
 */
public final class MdnsDiscovery implements AutoCloseable {
  private static final Logger LOG = Loggers.get("net");

  private static final String NAME_LETTERS = "abcdefghijklmnopqrstuvwxyz0123456789";
  private static final int NAME_LENGTH = 40;
  private static final Backoff QUERY_PAUSES =
      Backoff.doubling(Duration.ofSeconds(4), Duration.ofMinutes(2));

  /**
   * The random delay of an announcement, so that not all peers respond at once (RFC 6762, section
   * 6). Queries that arrive meanwhile get the same response.
   */
  private static final int DELAY_MILLIS_MIN = 20;

  private static final int DELAY_MILLIS_MAX = 120;

  /** Minimum time between two announcements (RFC 6762, section 6). */
  private static final Duration ANNOUNCEMENT_PAUSE = Duration.ofSeconds(1);

  /**
   * Time in which the peer with the smaller ID dials, so that one connection is made and not two.
   */
  private static final Duration OTHERS_TURN = Duration.ofSeconds(3);

  /** Messages that wait for the event loop; further ones are dropped. */
  private static final int WAITING_MAX = 64;

  private final Host host;
  private final MulticastGroup group;
  private final RandomGenerator random;
  private final String name;
  private final RecentPeers recent = new RecentPeers();
  private final AtomicInteger waiting = new AtomicInteger();
  private int queries;
  private EventLoop.@Nullable Timer query;
  private EventLoop.@Nullable Timer announcement;
  private long nextAnnouncementNanos;
  private boolean isClosed;

  private MdnsDiscovery(Host host, MulticastGroup group, RandomGenerator random) {
    this.host = host;
    this.group = group;
    this.random = random;
    this.name = name(random);
    this.nextAnnouncementNanos = host.loop().nanoTime();
  }

  /**
   * Starts the discovery.
   *
   * @param group the group of multicast DNS; closed with the discovery
   * @param random generates the name under which the host is announced
   */
  public static MdnsDiscovery start(Host host, MulticastGroup group, RandomGenerator random) {
    var discovery = new MdnsDiscovery(host, group, random);
    group.receive(discovery::received);
    group.onNetworksChanged(() -> host.loop().execute(discovery::begin));
    host.loop().execute(discovery::begin);
    return discovery;
  }

  /** Announces the host and searches for peers, also for those that were dialled in vain. */
  private void begin() {
    if (query != null) {
      query.cancel();
    }
    queries = 0;
    recent.allowAgain();
    announceSoon();
    query();
  }

  private static String name(RandomGenerator random) {
    var name = new StringBuilder();
    for (int i = 0; i < NAME_LENGTH; i++) {
      name.append(NAME_LETTERS.charAt(random.nextInt(NAME_LETTERS.length())));
    }
    return name.toString();
  }

  private void query() {
    if (!isClosed) {
      group.send(DnsMessage.query());
      query =
          host.loop().scheduleRecurring("Querying mDNS", QUERY_PAUSES.step(queries++), this::query);
    }
  }

  private void announceSoon() {
    if (!isClosed && announcement == null) {
      Duration delay = Duration.ofMillis(random.nextInt(DELAY_MILLIS_MIN, DELAY_MILLIS_MAX));
      long waitNanos = nextAnnouncementNanos - host.loop().nanoTime();
      announcement =
          host.loop()
              .schedule(Duration.ofNanos(Math.max(delay.toNanos(), waitNanos)), this::announce);
    }
  }

  private void announce() {
    announcement = null;
    nextAnnouncementNanos = host.loop().nanoTime() + ANNOUNCEMENT_PAUSE.toNanos();
    PeerAnnouncement.of(name, new PeerAddresses(host.id(), host.addresses()))
        .ifPresent(group::send);
  }

  private void received(AddressReach sender, Bytes datagram) {
    DnsMessage message = DnsMessage.decode(datagram).orElse(null);
    if (message == null) {
      return; // other programs use the group, too
    }
    if (message.isResponse()) {
      List<PeerAddresses> peers = PeerAnnouncement.peers(message, sender);
      if (!peers.isEmpty()) {
        later(() -> peers.forEach(this::found));
      }
    } else if (message.asksForPeers() && !message.instances().contains(name)) {
      later(this::announceSoon);
    }
  }

  private void later(Runnable task) {
    if (waiting.incrementAndGet() > WAITING_MAX) {
      waiting.decrementAndGet();
      return;
    }
    host.loop()
        .execute(() -> {
          waiting.decrementAndGet();
          task.run();
        });
  }

  private void found(PeerAddresses peer) {
    Set<PeerId> open =
        host.connections().stream().map(Connection::remotePeer).collect(Collectors.toSet());
    boolean isKnown = peer.id().equals(host.id()) || open.contains(peer.id());
    if (isClosed || isKnown || !recent.add(peer.id(), open, host.loop().nanoTime())) {
      return;
    }
    if (host.id().compareTo(peer.id()) < 0) {
      connect(peer);
    } else {
      host.loop().schedule(OTHERS_TURN, () -> connect(peer));
    }
  }

  /** Connects to a peer unless it has connected meanwhile. */
  private void connect(PeerAddresses peer) {
    if (isClosed) {
      return;
    }
    host.connect(peer)
        .whenComplete((connection, failure) ->
            LOG.atDebug()
                .addKeyValue("PeerID", peer.id())
                .addKeyValue("IsConnected", failure == null)
                .log("Found a peer in the local network"));
  }

  /** Stops the discovery. Connections stay open. */
  @Override
  public void close() {
    group.close();
    host.loop()
        .execute(() -> {
          isClosed = true;
          if (query != null) {
            query.cancel();
          }
          if (announcement != null) {
            announcement.cancel();
          }
        });
  }
}
