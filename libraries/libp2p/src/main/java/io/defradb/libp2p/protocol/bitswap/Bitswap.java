package io.defradb.libp2p.protocol.bitswap;

import io.defradb.api.PublicApi;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.host.ConnectionListener;
import io.defradb.libp2p.host.Host;
import io.defradb.libp2p.host.Stream;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.transport.EventLoop;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

/**
 * Implements the bitswap protocol on a libp2p host: fetches content-addressed blocks from peers by
 * CID and serves local blocks to them. It is the implementation of {@link BlockExchange}. Wants are
 * sent immediately; those added while a message is being sent share the next one. Messages may use
 * any stream, so each side opens one for its wants and one for its responses. All decisions are
 * made on the host's event loop.
 */
@PublicApi
public final class Bitswap implements BlockExchange, AutoCloseable {
  /** The IDs of the served versions, the newest first. */
  public static final List<String> PROTOCOLS = BitswapVersion.ids();

  /** Maximum size of a message. */
  public static final int MESSAGE_BYTES_MAX = BitswapMessage.BYTES_MAX;

  private static final Duration TICK = Duration.ofMillis(100);
  private static final Duration REOPEN_DELAY = Duration.ofMillis(250);
  private static final int REOPENS_MAX = 4;

  private final Host host;
  private final EventLoop loop;
  private final WantList wantList;
  private final BlockServer server;
  private final Map<PeerId, BitswapLink> links = new HashMap<>();
  private final Map<PeerId, Integer> failures = new HashMap<>();
  private final Set<BitswapLink> changed = new LinkedHashSet<>();
  private final Owner owner = new Owner();
  private final BitswapStats stats = new BitswapStats();
  private boolean isTicking;
  private boolean isClosed;

  /** Registers the protocol with the host; create it before the host listens. */
  public Bitswap(Host host, BlockSource source, BitswapSettings settings) {
    this.host = host;
    this.loop = host.loop();
    this.wantList = new WantList(settings, this::send, new Traffic(), loop::nanoTime, stats);
    this.server = new BlockServer(source, settings, loop, this::respond, stats);
    host.listen(new Connections());
    host.handle(BitswapVersion.ids(), this::accept);
  }

  @Override
  public BlockSession session(List<PeerId> preferred) {
    return new Session(
        new Fetch.Group(preferred.stream().filter(peer -> !peer.equals(host.id())).toList()));
  }

  /**
   * Selects the peers that are asked for blocks which the preferred peers lack, because a CID
   * confirms guessed content. {@code selected} is called on the host's event loop.
   */
  public void limitSearch(Predicate<PeerId> selected) {
    loop.execute(() -> wantList.limitSearch(selected));
  }

  public BitswapStats stats() {
    return stats;
  }

  @Override
  public void stored(Collection<Cid> cids) {
    server.stored(cids);
  }

  /** Stops serving blocks. Running fetches end with their timeouts. */
  @Override
  public void close() {
    BitswapVersion.ids().forEach(host::removeHandler);
    loop.execute(() -> {
      isClosed = true;
      List.copyOf(links.values()).forEach(this::remove);
    });
  }

  private final class Session implements BlockSession {
    private final Fetch.Group group;
    private volatile boolean isSessionClosed;

    Session(Fetch.Group group) {
      this.group = group;
    }

    @Override
    public CompletionStage<Bytes> fetch(Cid cid, Duration limit) {
      var fetch = new Fetch(cid, limit, group, new CompletableFuture<>());
      loop.execute(() -> {
        if (isSessionClosed || isClosed) {
          fetch
              .result()
              .completeExceptionally(
                  new DefraException(ErrorCode.UNAVAILABLE, "the session is closed"));
        } else {
          updateWants(() -> wantList.fetch(fetch));
          startTicking();
        }
      });
      return fetch.result();
    }

    @Override
    public List<PeerId> suppliers() {
      return group.suppliers();
    }

    @Override
    public void close() {
      isSessionClosed = true;
      loop.execute(() -> updateWants(() -> wantList.cancel(group)));
    }
  }

  /** Runs a decision of the want list, then sends the resulting messages. */
  private void updateWants(Runnable change) {
    change.run();
    List<BitswapLink> linksToFlush = List.copyOf(changed);
    changed.clear();
    linksToFlush.forEach(BitswapLink::flushWants);
  }

  private void startTicking() {
    if (!isTicking) {
      isTicking = true;
      scheduleTick();
    }
  }

  private void scheduleTick() {
    loop.scheduleRecurring("Repeating requests for blocks", TICK, this::tick);
  }

  private void tick() {
    updateWants(wantList::tick);
    isTicking = !wantList.isIdle();
    if (isTicking) {
      scheduleTick();
    }
  }

  private void send(PeerId peer, Want want) {
    boolean isWorthDialling = want.kind() != Want.Kind.CANCEL && !isClosed;
    BitswapLink link = isWorthDialling ? link(peer) : links.get(peer);
    if (link != null) {
      link.add(want);
      changed.add(link);
    }
  }

  private BitswapLink link(PeerId peer) {
    return links.computeIfAbsent(peer, id -> new BitswapLink(id, host, owner, stats));
  }

  private CompletionStage<Void> respond(PeerId peer, List<BitswapMessage> messages) {
    BitswapLink link = links.get(peer);
    return link == null ? CompletableFuture.completedFuture(null) : link.send(messages);
  }

  private void remove(BitswapLink link) {
    if (links.remove(link.peer(), link)) {
      link.close();
      failures.remove(link.peer());
      server.peerRemoved(link.peer());
      updateWants(() -> wantList.peerRemoved(link.peer()));
    }
  }

  /** Tracks connections and which peers support the protocol. */
  private final class Connections implements ConnectionListener {
    @Override
    public void connected(Connection connection) {
      if (!isClosed) {
        link(connection.remotePeer()).connections().add(connection);
      }
    }

    @Override
    public void identified(Connection connection, Set<String> protocols) {
      if (BitswapVersion.isSupportedBy(protocols)) {
        updateWants(() -> wantList.peerAdded(connection.remotePeer()));
      }
    }

    @Override
    public void disconnected(Connection connection) {
      BitswapLink link = links.get(connection.remotePeer());
      if (link != null) {
        link.connections().remove(connection);
        if (link.connections().isEmpty()) {
          remove(link);
        }
      }
    }
  }

  private final class Traffic implements PeerTraffic {
    @Override
    public boolean isReceiving(PeerId peer) {
      BitswapLink link = links.get(peer);
      return link != null && link.isReceiving();
    }

    @Override
    public Optional<Duration> sinceProgress(PeerId peer) {
      return host.sinceProgress(peer);
    }
  }

  /** Handles the events of all bitswap streams. */
  private final class Owner implements BitswapLink.Owner, BitswapReader.Receiver {
    @Override
    public void opened(Stream stream) {
      stream.read(new BitswapReader(stream, this));
    }

    @Override
    public List<Want> wantsOf(PeerId peer) {
      failures.remove(peer);
      return wantList.wantsOf(peer);
    }

    @Override
    public void wantsLost(BitswapLink link) {
      PeerId peer = link.peer();
      if (links.get(peer) != link) {
        return;
      }
      int count = failures.merge(peer, 1, Integer::sum);
      if (link.connections().isEmpty()) {
        remove(link);
      } else if (count > REOPENS_MAX) {
        updateWants(() -> wantList.peerRemoved(peer));
      } else if (!wantList.wantsOf(peer).isEmpty()) {
        loop.schedule(REOPEN_DELAY.multipliedBy(count), () -> resendWants(link));
      }
    }

    private void resendWants(BitswapLink link) {
      if (links.get(link.peer()) == link) {
        wantList.wantsOf(link.peer()).forEach(link::add);
        link.flushWants();
      }
    }

    @Override
    public void received(Stream stream, BitswapMessage message, Runnable done) {
      loop.execute(() -> {
        handle(stream.remotePeer(), message);
        done.run();
      });
    }

    @Override
    public void receiving(Stream stream, boolean isInsideMessage) {
      loop.execute(() -> {
        BitswapLink link = links.get(stream.remotePeer());
        if (link != null) {
          link.setInsideMessage(isInsideMessage);
        }
      });
    }

    @Override
    public void ended(Stream stream, DefraException reason) {
      loop.execute(() -> {
        BitswapLink link = links.get(stream.remotePeer());
        if (link != null) {
          link.lost(stream, reason);
        }
      });
    }
  }

  /** Handles a stream that a peer opened. Called on its connection's event loop. */
  private void accept(Stream stream) {
    stream.read(new BitswapReader(stream, owner));
  }

  private void handle(PeerId sender, BitswapMessage message) {
    if (!links.containsKey(sender)) {
      return;
    }
    updateWants(() -> {
      wantList.peerAdded(sender);
      for (Block block : message.blocks()) {
        boolean isRequested = wantList.received(sender, block);
        (isRequested ? stats.received : stats.unasked).increment();
      }
      message.presences().forEach(presence -> wantList.received(sender, presence));
    });
    server.received(sender, message.wants(), message.isFull());
  }
}
