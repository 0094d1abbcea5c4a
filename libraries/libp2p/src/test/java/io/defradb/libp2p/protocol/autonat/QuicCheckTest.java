package io.defradb.libp2p.protocol.autonat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.defradb.libp2p.address.AddressReach;
import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.host.NetworkHost;
import io.defradb.libp2p.protocol.identify.ObservedAddresses;
import io.defradb.libp2p.testing.TcpHosts;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks of QUIC addresses among own hosts, on the loopback interface. */
@Tag("slow")
class QuicCheckTest {
  private final TcpHosts hosts = new TcpHosts();
  private final NetworkHost server = hosts.host("server");
  private final CheckDialler dialler = CheckDialler.of(server, new SecureRandom());
  private final NetworkHost client = hosts.host("client");

  @AfterEach
  void close() {
    hosts.close();
  }

  /** Lets the client listen on QUIC alone and connects it to the server over QUIC. */
  private Connection connect() {
    List<Multiaddr> anyPort = List.of(Multiaddr.parse("/ip4/127.0.0.1/udp/0/quic-v1"));
    server.bind(anyPort);
    client.bind(anyPort);
    return TcpHosts.await(client.connect(TcpHosts.addresses(server)));
  }

  private static Multiaddr closed(Multiaddr open) {
    return Multiaddr.parse(open.toString().replace("127.0.0.1", "127.0.0.2"));
  }

  @Test
  void givenTheFirstVersion_whenTheHostIsChecked_thenItsQuicAddressIsReachable() {
    DialBackService.serve(server, dialler, AddressReach.LOOPBACK);
    var observed = ObservedAddresses.of(client);
    Connection connection = connect();
    await().until(() -> !observedBy(observed, connection).isEmpty());
    Multiaddr own = client.listenAddresses().get(0);
    var checks = new AutoNatV1Client(client.id(), observed);
    assertThat(TcpHosts.await(checks.check(connection, List.of(own)))).isEqualTo(Map.of(own, true));
  }

  private Optional<Multiaddr> observedBy(ObservedAddresses observed, Connection connection) {
    return TcpHosts.await(
        CompletableFuture.supplyAsync(() -> observed.reportedBy(connection), client.loop()));
  }

  @Test
  void givenTheSecondVersion_whenAddressesAreChecked_thenEachHasItsOwnResult() {
    AddressCheckService.serve(server, dialler, AddressReach.LOOPBACK);
    AddressCheckClient checks = AddressCheckClient.serve(client, new SecureRandom());
    Connection connection = connect();
    Multiaddr own = client.listenAddresses().get(0);
    assertThat(TcpHosts.await(checks.check(connection, List.of(own)))).isEqualTo(Map.of(own, true));
    assertThat(TcpHosts.await(checks.check(connection, List.of(closed(own)))))
        .isEqualTo(Map.of(closed(own), false));
    await().until(() -> client.connections().size() == 1); // the server has closed the new one
  }
}
