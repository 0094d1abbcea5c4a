package io.defradb.libp2p.transport.tcp;

import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.transport.Pipe;
import io.defradb.libp2p.transport.Transport;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * The libp2p TCP transport: dials and listens on {@code /ip4/…/tcp/…} and {@code /ip6/…/tcp/…}, and
 * dials host names ({@code /dns}, {@code /dns4}, {@code /dns6}).
 */
public final class TcpTransport implements Transport {
  private final TcpSockets sockets;

  /** Creates a transport that shares its sockets' event loops with others. */
  public TcpTransport(TcpSockets sockets) {
    this.sockets = sockets;
  }

  @Override
  public boolean serves(Multiaddr address) {
    return TcpSockets.canDial(address);
  }

  @Override
  public boolean canListen(Multiaddr address) {
    return TcpSockets.canListen(address);
  }

  @Override
  public CompletionStage<Pipe> dial(Multiaddr address, Duration limit) {
    return sockets.dial(address, limit, SocketLayer.NONE);
  }

  @Override
  public CompletionStage<Pipe> dialFromListenPort(Multiaddr address, Duration limit) {
    return sockets.dialFromListenPort(address, limit, SocketLayer.NONE);
  }

  @Override
  public Listener listen(Multiaddr address, Consumer<Pipe> accepted) {
    return sockets.listen(address, SocketLayer.NONE, accepted);
  }
}
