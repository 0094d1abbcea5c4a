package io.defradb.libp2p.protocol.autonat;

import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.host.MessageReader;
import io.defradb.libp2p.host.Stream;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.protocol.identify.ObservedAddresses;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The client of libp2p's AutoNAT v1: requests that a peer dial this host at any of its addresses,
 * to test whether it is publicly reachable. A failure counts for all addresses of the request.
 * Therefore the request contains only addresses that the peer is certain to dial: those with the IP
 * at which it sees this host and with the transport of the connection.
 *
 * @param self the ID of this host
 * @param observed provides the IP at which a peer sees this host
 */
record AutoNatV1Client(PeerId self, ObservedAddresses observed) implements DialBackClient {
  private static final Duration LIMIT = Duration.ofSeconds(40);

  @Override
  public String protocol() {
    return DialBackService.PROTOCOL;
  }

  @Override
  public CompletionStage<Map<Multiaddr, Boolean>> check(
      Connection server, List<Multiaddr> addresses) {
    Optional<Multiaddr> seen = observed.reportedBy(server);
    List<Multiaddr> asked =
        addresses.stream()
            .filter(address -> seen.isPresent() && hasSameIp(address, seen.get()))
            .filter(
                address -> AddressCheckClient.isOfSameTransport(address, server.remoteAddress()))
            .limit(DialMessage.ADDRESSES_MAX)
            .toList();
    if (asked.isEmpty()) {
      return CompletableFuture.completedStage(Map.of());
    }
    return server
        .open(List.of(protocol()))
        .thenCompose(stream -> {
          stream.write(MessageReader.frame(new DialMessage.Request(self, asked).encode()));
          return SingleMessageReader.read(stream, LIMIT, DialMessage::decode)
              .whenComplete((response, failure) -> end(stream));
        })
        .thenApply(message -> results(asked, message));
  }

  private static boolean hasSameIp(Multiaddr one, Multiaddr other) {
    return one.parts().getFirst().equals(other.parts().getFirst());
  }

  private static void end(Stream stream) {
    stream.closeWrite();
    stream.connection().loop().schedule(LIMIT, stream::reset);
  }

  private static Map<Multiaddr, Boolean> results(List<Multiaddr> asked, DialMessage message) {
    Map<Multiaddr, Boolean> results = new HashMap<>();
    if (message instanceof DialMessage.Response response) {
      Multiaddr reached = response.reached();
      if (response.status() == DialMessage.Status.DIAL_ERROR) {
        asked.forEach(address -> results.put(address, false));
      } else if (response.status() == DialMessage.Status.OK
          && reached != null
          && asked.contains(reached)) {
        results.put(reached, true);
      }
    }
    return results;
  }
}
