package io.defradb.libp2p.host;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.address.AddressReach;
import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.multistream.Proposal;
import io.defradb.libp2p.multistream.Response;
import io.defradb.libp2p.muxer.MuxedStream;
import io.defradb.libp2p.muxer.Muxer;
import io.defradb.libp2p.muxer.SecuredConnection;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.transport.EventLoop;
import io.defradb.libp2p.transport.Link;
import io.defradb.libp2p.transport.TransferMeter;
import io.defradb.logging.Loggers;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Implements a libp2p host's connection to one peer: opens and accepts streams on its multiplexer
 * and negotiates the protocol of each. It belongs to a {@link NetworkHost}.
 */
final class HostConnection implements Connection, Muxer.Listener {
  private static final Logger LOG = Loggers.get("net");

  private final PeerId peer;
  private final Link link;
  private final TransferMeter meter;
  private final boolean isOutbound;
  private final HandlerTable handlers;
  private final HostSettings settings;
  private final Consumer<HostConnection> onClose;
  private final long openedNanos;
  private final Muxer muxer;
  private volatile Set<String> protocols = Set.of();
  private volatile boolean isOpen = true;
  private volatile int streamCount;

  /** Not {@code null} from the start of a gate's check until the connection is admitted. */
  private @Nullable GateCheck check;

  /** Creates the connection on the link's event loop, which also calls {@code onClose}, once. */
  HostConnection(
      SecuredConnection secured,
      boolean isOutbound,
      HandlerTable handlers,
      HostSettings settings,
      Consumer<HostConnection> onClose) {
    this.peer = secured.peer();
    this.link = secured.link();
    this.meter = link.meter();
    this.isOutbound = isOutbound;
    this.handlers = handlers;
    this.settings = settings;
    this.onClose = onClose;
    this.openedNanos = link.loop().nanoTime();
    this.muxer = secured.muxer().apply(this);
  }

  /** Starts the multiplexer for a gate's check only. Call it on the link's event loop. */
  CompletionStage<Void> check(ConnectionGate gate) {
    var started = new GateCheck(gate);
    check = started;
    muxer.start();
    return started.start(this, settings.handshakeLimit());
  }

  /** Starts to serve all protocols. */
  void start() {
    GateCheck passed = check;
    check = null;
    if (passed == null) {
      muxer.start();
    } else {
      passed.held().forEach(this::serve);
    }
  }

  @Override
  public PeerId remotePeer() {
    return peer;
  }

  @Override
  public Multiaddr remoteAddress() {
    return link.remoteAddress();
  }

  @Override
  public Multiaddr localAddress() {
    return link.localAddress();
  }

  @Override
  public boolean isOutbound() {
    return isOutbound;
  }

  @Override
  public boolean isOpen() {
    return isOpen;
  }

  @Override
  public boolean isLimited() {
    return link.isLimited();
  }

  @Override
  public boolean isLocal() {
    Multiaddr remote = link.remoteAddress();
    return remote.reach() == AddressReach.LOOPBACK && !remote.isRelayed() && !link.isProxied();
  }

  @Override
  public Duration sinceProgress() {
    return meter.sinceProgress();
  }

  @Override
  public Set<String> protocols() {
    return protocols;
  }

  void identified(Set<String> spoken) {
    protocols = Set.copyOf(spoken);
  }

  @Override
  public EventLoop loop() {
    return link.loop();
  }

  /** Returns the number of open streams, as a measure of how much the connection is used. */
  int streamCount() {
    return streamCount;
  }

  /** See {@link Muxer#probe}. */
  void probe() {
    loop().execute(muxer::probe);
  }

  long ageNanos() {
    return link.loop().nanoTime() - openedNanos;
  }

  @Override
  public CompletionStage<Stream> open(List<String> wanted) {
    var opened = new CompletableFuture<Stream>();
    loop()
        .run(() -> {
          try {
            openInside(wanted, opened);
          } catch (DefraException refused) {
            opened.completeExceptionally(refused);
          }
        });
    return opened;
  }

  private void openInside(List<String> wanted, CompletableFuture<Stream> opened) {
    if (!isOpen) {
      throw new DefraException(ErrorCode.PEER_CLOSED, "the connection is closed");
    }
    Set<String> spoken = protocols;
    Optional<String> known = wanted.stream().filter(spoken::contains).findFirst();
    var proposal = new Proposal(known.map(List::of).orElse(wanted));
    MuxedStream muxed = muxer.open();
    streamCount = muxer.streamCount();
    var stream = new HostStream(this, muxed, proposal);
    if (known.isPresent()) {
      opened.complete(stream.openLazily(known.get()));
      return;
    }
    EventLoop.Timer timer =
        ProgressTimeout.start(this, settings.negotiationLimit(), () -> late(stream, opened));
    stream
        .negotiate()
        .whenComplete((agreed, failure) -> {
          timer.cancel();
          if (failure != null) {
            opened.completeExceptionally(Failures.unwrap(failure));
          } else if (!opened.complete(agreed)) {
            agreed.reset();
          }
        });
  }

  private static void late(HostStream stream, @Nullable CompletableFuture<Stream> opened) {
    if (opened != null) {
      opened.completeExceptionally(
          new DefraException(
              ErrorCode.PEER_TIMEOUT, "protocol negotiation on a new stream timed out"));
    }
    stream.reset();
  }

  @Override
  public void opened(MuxedStream muxed) {
    var stream = new HostStream(this, muxed, new Response(handlers::has));
    EventLoop.Timer timer =
        ProgressTimeout.start(this, settings.inboundNegotiationLimit(), () -> late(stream, null));
    stream
        .negotiate()
        .whenComplete((agreed, failure) -> {
          timer.cancel();
          if (failure == null) {
            serve(agreed);
          }
        });
  }

  private void serve(HostStream stream) {
    if (check != null && check.hold(stream)) {
      return;
    }
    streamCount = muxer.streamCount();
    Optional<StreamHandler> handler = handlers.handler(stream.protocol());
    if (handler.isPresent()) {
      stream.serve(handler.get());
    } else {
      stream.reset();
    }
  }

  @Override
  public void closed(DefraException cause) {
    isOpen = false;
    if (check != null) {
      check.fail(cause);
    }
    LOG.atDebug()
        .addKeyValue("Peer", peer)
        .addKeyValue("Address", remoteAddress())
        .addKeyValue("Reason", cause.getMessage())
        .log("Connection closed");
    onClose.accept(this);
  }

  @Override
  public void close() {
    loop().run(muxer::close);
  }

  @Override
  public String toString() {
    return peer + " at " + remoteAddress();
  }
}
