package io.defradb.libp2p.protocol.autonat;

import io.defradb.libp2p.address.AddressReach;
import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.host.MessageReader;
import io.defradb.libp2p.host.NetworkHost;
import io.defradb.libp2p.host.RateLimiter;
import io.defradb.libp2p.host.Stream;
import io.defradb.libp2p.peer.PeerId;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The server of libp2p's AutoNAT v1: dials a peer back on request, within limits, so that the peer
 * learns whether it is publicly reachable. Only addresses with the IP from which the peer is
 * connected are dialled, so that a peer cannot direct dials at other hosts. The state is used on
 * the host's event loop only.
 */
public final class DialBackService {
  static final String PROTOCOL = "/libp2p/autonat/1.0.0";
  private static final Duration REQUEST_LIMIT = Duration.ofSeconds(30);

  /** Requests served within a minute, from one peer and from all. */
  private static final int REQUESTS_OF_PEER_MAX = 3;

  private static final int REQUESTS_MAX = 30;

  /** Addresses dialled for one request. */
  private static final int DIALS_MAX = 4;

  /** Limits all dials for a request together, because clients wait 30 seconds. */
  private static final Duration DIALS_LIMIT = Duration.ofSeconds(20);

  /** {@code dividedBy} would initialize {@code BigDecimal}, a twentieth of a start. */
  private static final Duration DIAL_LIMIT = Duration.ofNanos(DIALS_LIMIT.toNanos() / DIALS_MAX);

  private final NetworkHost host;
  private final CheckDialler dialler;
  private final AddressReach reachMin;
  private final RateLimiter<PeerId> requests;

  private DialBackService(NetworkHost host, CheckDialler dialler, AddressReach reachMin) {
    this.host = host;
    this.dialler = dialler;
    this.reachMin = reachMin;
    this.requests =
        RateLimiter.ofMinute(REQUESTS_OF_PEER_MAX, REQUESTS_MAX, host.loop().nanoTime());
  }

  /** Starts the service, which dials public addresses. */
  public static void serve(NetworkHost host, CheckDialler dialler) {
    serve(host, dialler, AddressReach.PUBLIC);
  }

  /** Starts the service, which dials addresses that are at least so far away. */
  static void serve(NetworkHost host, CheckDialler dialler, AddressReach reachMin) {
    var service = new DialBackService(host, dialler, reachMin);
    host.handle(List.of(PROTOCOL), service::opened);
  }

  private void opened(Stream stream) {
    SingleMessageReader.read(stream, REQUEST_LIMIT, DialMessage::decode)
        .whenComplete((message, failure) -> {
          if (message instanceof DialMessage.Request request) {
            host.loop()
                .execute(() ->
                    dial(stream.connection(), request)
                        .thenAccept(response -> respond(stream, response)));
          } else {
            respond(stream, new DialMessage.Response(DialMessage.Status.BAD_REQUEST, null));
          }
        });
  }

  private static void respond(Stream stream, DialMessage.Response response) {
    stream.write(MessageReader.frame(response.encode()));
    stream.closeWrite();
    stream.connection().loop().schedule(REQUEST_LIMIT, stream::reset);
  }

  private CompletionStage<DialMessage.Response> dial(
      Connection connection, DialMessage.Request request) {
    PeerId peer = connection.remotePeer();
    List<Multiaddr> own =
        request.addresses().stream()
            .filter(address -> isOf(connection.remoteAddress(), address))
            .distinct()
            .limit(DIALS_MAX)
            .toList();
    if (!request.sender().equals(peer)) {
      return CompletableFuture.completedStage(
          new DialMessage.Response(DialMessage.Status.BAD_REQUEST, null));
    }
    if (own.isEmpty() || !requests.tryAcquire(peer, host.loop().nanoTime())) {
      return CompletableFuture.completedStage(
          new DialMessage.Response(DialMessage.Status.DIAL_REFUSED, null));
    }
    return dialNext(peer, own.iterator()).thenApply(response -> checked(response, own));
  }

  /**
   * Refuses instead of reporting a failure if this platform turned out to lack the protocol of an
   * address, because the failure would count for that address, too.
   */
  private DialMessage.Response checked(DialMessage.Response response, List<Multiaddr> dialled) {
    return response.reached() == null && !dialled.stream().allMatch(dialler.host()::canDial)
        ? new DialMessage.Response(DialMessage.Status.DIAL_REFUSED, null)
        : response;
  }

  /**
   * Returns whether the address is direct, has the IP from which the peer is connected, and can be
   * dialled by this host.
   */
  private boolean isOf(Multiaddr remote, Multiaddr address) {
    return !remote.isRelayed()
        && !address.isRelayed()
        && address.reach().compareTo(reachMin) >= 0
        && address.parts().getFirst().equals(remote.parts().getFirst())
        && dialler.host().canDial(address);
  }

  /** Dials the addresses one after the other until one works. */
  private CompletionStage<DialMessage.Response> dialNext(PeerId peer, Iterator<Multiaddr> left) {
    if (!left.hasNext()) {
      return CompletableFuture.completedStage(
          new DialMessage.Response(DialMessage.Status.DIAL_ERROR, null));
    }
    Multiaddr address = left.next();
    return probe(peer, address)
        .handle((done, failure) -> failure == null)
        .thenCompose(isReached ->
            isReached
                ? CompletableFuture.completedStage(
                    new DialMessage.Response(DialMessage.Status.OK, address))
                : dialNext(peer, left));
  }

  private CompletionStage<Void> probe(PeerId peer, Multiaddr address) {
    return TimeLimit.of(
        host.loop(), DIAL_LIMIT, dialler.host().probe(peer, address, DIAL_LIMIT), late -> {});
  }
}
