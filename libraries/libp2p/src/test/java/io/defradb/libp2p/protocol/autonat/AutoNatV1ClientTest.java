package io.defradb.libp2p.protocol.autonat;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.host.MessageReader;
import io.defradb.libp2p.host.NetworkHost;
import io.defradb.libp2p.protocol.identify.Identify;
import io.defradb.libp2p.protocol.identify.ObservedAddresses;
import io.defradb.libp2p.testing.MemoryHosts;
import io.defradb.libp2p.transport.memory.MemoryNetwork;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Checks of a whole host (AutoNAT v1) in a simulated network. A host's name is its IP. */
class AutoNatV1ClientTest {
  private final MemoryHosts hosts = new MemoryHosts(5);

  private NetworkHost host(String name) {
    NetworkHost host = hosts.host(name);
    Identify.serve(host, MemoryHosts.key(name), "test", InstantSource.system());
    return host;
  }

  @Test
  void givenAnAddressAtAnotherIp_whenThePeerCannotDial_thenThatDoesNotCountForIt() {
    NetworkHost server = host("server");
    server.handle(
        List.of(DialBackService.PROTOCOL),
        stream ->
            stream.write(
                MessageReader.frame(
                    new DialMessage.Response(DialMessage.Status.DIAL_ERROR, null).encode())));
    NetworkHost client = host("client");
    var checks = new AutoNatV1Client(client.id(), ObservedAddresses.of(client));
    Connection connection = hosts.await(client.connect(MemoryHosts.addresses(server)));
    hosts.network().schedule().runFor(Duration.ofSeconds(5)); // the peer reports the IP
    Multiaddr own = MemoryNetwork.address("client");
    Multiaddr other = MemoryNetwork.address("other");
    assertThat(hosts.await(checks.check(connection, List.of(other, own))))
        .isEqualTo(Map.of(own, false));
    assertThat(hosts.await(checks.check(connection, List.of(other)))).isEmpty();
  }
}
