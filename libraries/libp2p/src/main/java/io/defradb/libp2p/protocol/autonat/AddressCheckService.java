package io.defradb.libp2p.protocol.autonat;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.address.AddressProtocol;
import io.defradb.libp2p.address.AddressReach;
import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.host.MessageReader;
import io.defradb.libp2p.host.NetworkHost;
import io.defradb.libp2p.host.RateLimiter;
import io.defradb.libp2p.host.Stream;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.protobuf.ProtobufWriter;
import io.defradb.libp2p.protocol.autonat.CheckMessage.DialStatus;
import io.defradb.libp2p.protocol.autonat.CheckMessage.Status;
import io.defradb.libp2p.transport.EventLoop;
import io.defradb.multiformats.Bytes;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The server of libp2p's AutoNAT v2: dials a peer back on request and reports whether its address
 * is publicly reachable. Within limits, it dials the first address of a request that it can dial,
 * and sends the request's nonce over the new connection. Thread-safe.
 */
public final class AddressCheckService {
  static final String PROTOCOL = "/libp2p/autonat/2/dial-request";

  /** The protocol by which a server confirms an address, under another peer ID than its own. */
  public static final String DIAL_BACK_PROTOCOL = "/libp2p/autonat/2/dial-back";

  /** Data that a peer must send before an IP is dialled from which it is not connected. */
  static final int DATA_BYTES = 50_000;

  /** Smallest message with data, except for the last one. */
  private static final int DATA_MESSAGE_BYTES_MIN = 100;

  /** Limits the time until a request and its data are complete. */
  private static final Duration REQUEST_LIMIT = Duration.ofSeconds(15);

  // Clients wait 15 seconds in all.
  private static final Duration DIAL_LIMIT = Duration.ofSeconds(8);
  private static final Duration DIAL_BACK_LIMIT = Duration.ofSeconds(4);

  /** Requests served within a minute, from one peer and from all. */
  private static final int REQUESTS_OF_PEER_MAX = 12;

  private static final int REQUESTS_MAX = 60;

  /** Dials of other IPs within a minute, for one peer and for all. */
  private static final int OTHER_IPS_OF_PEER_MAX = 6;

  private static final int OTHER_IPS_MAX = 12;

  private final NetworkHost host;
  private final CheckDialler dialler;
  private final AddressReach reachMin;
  private final RateLimiter<PeerId> requests;
  private final RateLimiter<PeerId> otherIps;

  private AddressCheckService(NetworkHost host, CheckDialler dialler, AddressReach reachMin) {
    this.host = host;
    this.dialler = dialler;
    this.reachMin = reachMin;
    long now = host.loop().nanoTime();
    this.requests = RateLimiter.ofMinute(REQUESTS_OF_PEER_MAX, REQUESTS_MAX, now);
    this.otherIps = RateLimiter.ofMinute(OTHER_IPS_OF_PEER_MAX, OTHER_IPS_MAX, now);
  }

  /** Starts the service, which dials public addresses. */
  public static void serve(NetworkHost host, CheckDialler dialler) {
    serve(host, dialler, AddressReach.PUBLIC);
  }

  /** Starts the service, which dials addresses that are at least so far away. */
  static void serve(NetworkHost host, CheckDialler dialler, AddressReach reachMin) {
    var service = new AddressCheckService(host, dialler, reachMin);
    host.handle(List.of(PROTOCOL), stream -> stream.read(service.new Exchange(stream)));
  }

  /**
   * The address that is dialled for a request.
   *
   * @param index its position in the request
   */
  private record Target(int index, Multiaddr address, long nonce) {}

  /** Reads a request and, if necessary, its data. Used on the connection's event loop only. */
  private final class Exchange extends MessageReader {
    private final Stream stream;
    private final EventLoop.Timer timer;
    private @Nullable Target waiting;
    private long missingBytes;
    private boolean isRead;

    Exchange(Stream stream) {
      super(stream, CheckMessage.BYTES_MAX);
      this.stream = stream;
      this.timer = stream.connection().loop().schedule(REQUEST_LIMIT, stream::reset);
    }

    @Override
    protected void message(Bytes bytes) {
      CheckMessage message = CheckMessage.decode(bytes);
      Target target = waiting;
      if (!isRead && target == null && message instanceof CheckMessage.Request request) {
        begin(request);
      } else if (!isRead && target != null && message instanceof CheckMessage.Data data) {
        count(data.bytes().length(), target);
      } else {
        throw new DefraException(ErrorCode.PEER_FAULT, "unexpected AutoNAT message");
      }
    }

    private void begin(CheckMessage.Request request) {
      Connection connection = stream.connection();
      PeerId peer = connection.remotePeer();
      long now = host.loop().nanoTime();
      if (!requests.tryAcquire(peer, now)) {
        respond(CheckMessage.Response.refused(Status.REJECTED));
        return;
      }
      Target target = choose(connection, request);
      if (target == null) {
        respond(CheckMessage.Response.refused(Status.DIAL_REFUSED));
      } else if (ip(target.address).equals(ip(connection.remoteAddress()))) {
        dial(target);
      } else if (otherIps.tryAcquire(peer, now)) {
        waiting = target;
        missingBytes = DATA_BYTES;
        send(new CheckMessage.DataRequest(target.index, DATA_BYTES));
      } else {
        respond(CheckMessage.Response.refused(Status.REJECTED));
      }
    }

    private void count(int bytes, Target target) {
      if (bytes < Math.min(DATA_MESSAGE_BYTES_MIN, missingBytes)) {
        throw new DefraException(ErrorCode.PEER_FAULT, "too little data in an AutoNAT message");
      }
      missingBytes -= bytes;
      if (missingBytes <= 0) {
        dial(target);
      }
    }

    private void dial(Target target) {
      isRead = true;
      timer.cancel();
      AddressCheckService.this
          .dial(stream.remotePeer(), target)
          .thenApply(status -> response(target, status))
          .thenAccept(response -> stream.execute(() -> respond(response)));
    }

    /** Refuses if this platform turned out to lack the protocol of the address. */
    private CheckMessage.Response response(Target target, DialStatus status) {
      return dialler.host().canDial(target.address)
          ? new CheckMessage.Response(Status.OK, target.index, status)
          : CheckMessage.Response.refused(Status.DIAL_REFUSED);
    }

    private void send(CheckMessage message) {
      stream.write(MessageReader.frame(message.encode()));
    }

    private void respond(CheckMessage.Response response) {
      isRead = true;
      timer.cancel();
      send(response);
      stream.closeWrite();
      stream.connection().loop().schedule(REQUEST_LIMIT, stream::reset);
    }

    @Override
    public void end() {
      if (!isRead) {
        timer.cancel();
        stream.reset();
      }
    }

    @Override
    public void failed(DefraException failure) {
      isRead = true;
      timer.cancel();
    }
  }

  private static Multiaddr.Part ip(Multiaddr address) {
    return address.parts().getFirst();
  }

  /** Returns the first address that this host can dial. */
  private @Nullable Target choose(Connection connection, CheckMessage.Request request) {
    if (connection.remoteAddress().isRelayed()) {
      return null;
    }
    for (int i = 0; i < request.addresses().size(); i++) {
      int index = i;
      Target target =
          Multiaddr.read(request.addresses().get(i))
              .map(address -> new PeerAddresses(connection.remotePeer(), List.of(address)))
              .flatMap(own -> own.addresses().stream().filter(this::isDialable).findFirst())
              .map(address -> new Target(index, address, request.nonce()))
              .orElse(null);
      if (target != null) {
        return target;
      }
    }
    return null;
  }

  /** Returns whether this host may dial the address and has a connection of its kind. */
  private boolean isDialable(Multiaddr address) {
    AddressProtocol kind = ip(address).protocol();
    boolean isName =
        kind == AddressProtocol.DNS
            || kind == AddressProtocol.DNS4
            || kind == AddressProtocol.DNS6
            || kind == AddressProtocol.DNSADDR; // could lead into this host's own network
    return !isName
        && !address.isRelayed()
        && address.reach().compareTo(reachMin) >= 0
        && dialler.host().canDial(address)
        && host.connections().stream()
            .map(Connection::remoteAddress)
            .anyMatch(
                remote -> ip(remote).protocol() == kind && remote.reach().compareTo(reachMin) >= 0);
  }

  private CompletionStage<DialStatus> dial(PeerId peer, Target target) {
    return TimeLimit.of(
            host.loop(),
            DIAL_LIMIT,
            dialler.host().connectAgain(peer, target.address, DIAL_LIMIT),
            Connection::close)
        .handle((connection, failure) ->
            connection == null
                ? CompletableFuture.completedStage(DialStatus.DIAL_ERROR)
                : dialBack(connection, target.nonce))
        .thenCompose(status -> status);
  }

  /**
   * Sends the number and waits until the peer confirms it. A reset of the stream counts, too:
   * go-libp2p ends every dial-back so, and over QUIC its confirmation can then be lost. The peer
   * itself knows whether the number has arrived.
   */
  private CompletionStage<DialStatus> dialBack(Connection connection, long nonce) {
    CompletionStage<Bytes> confirmed =
        connection
            .open(List.of(DIAL_BACK_PROTOCOL))
            .thenCompose(stream -> {
              stream.write(MessageReader.frame(new ProtobufWriter().fixed64(1, nonce).toBytes()));
              stream.closeWrite();
              return SingleMessageReader.read(stream, DIAL_BACK_LIMIT, response -> response);
            });
    return TimeLimit.of(host.loop(), DIAL_BACK_LIMIT, confirmed, late -> {})
        .handle((response, failure) -> {
          connection.close();
          return failure == null || isReset(failure) ? DialStatus.OK : DialStatus.DIAL_BACK_ERROR;
        });
  }

  private static boolean isReset(Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    return cause instanceof DefraException known && known.code() == ErrorCode.STREAM_RESET;
  }
}
