package io.defradb.libp2p.protocol.autonat;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.libp2p.address.AddressReach;
import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.host.NetworkHost;
import io.defradb.libp2p.testing.GoPeer;
import io.defradb.libp2p.testing.PeerProcess;
import io.defradb.libp2p.testing.TcpHosts;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Checks of single addresses (AutoNAT v2) with go-libp2p in both roles, and its requests by version
 * 1, on the loopback interface. An address at 127.0.0.2 is another IP than that of the connection,
 * so it costs data.
 */
@Tag("long")
class AddressCheckInteropTest {
  private static final String QUIC = "/ip4/127.0.0.1/udp/0/quic-v1";

  private final TcpHosts hosts = new TcpHosts();
  private final NetworkHost host = hosts.host("own");

  @AfterEach
  void close() {
    hosts.close();
  }

  private static Multiaddr atOtherIp(Multiaddr address) {
    return Multiaddr.parse(address.toString().replace("127.0.0.1", "127.0.0.2"));
  }

  @ParameterizedTest
  @EnumSource
  void givenGoAsServer_whenAddressesAreChecked_thenEachHasItsOwnResult(GoPeer version)
      throws Exception {
    AddressCheckClient checks = AddressCheckClient.serve(host, new SecureRandom());
    TcpHosts.listening(host);
    Multiaddr open = host.listenAddresses().get(0);
    host.bind(List.of(Multiaddr.parse("/ip4/127.0.0.2/tcp/0")));
    Multiaddr openElsewhere = host.listenAddresses().get(1);
    try (PeerProcess go = version.start()) {
      String address = go.call("addresses").split(" ")[0];
      Connection server =
          TcpHosts.await(host.connect(Multiaddr.parse(address).withoutLast().orElseThrow()));
      assertThat(TcpHosts.await(checks.check(server, List.of(open)))).isEqualTo(Map.of(open, true));
      assertThat(TcpHosts.await(checks.check(server, List.of(openElsewhere))))
          .isEqualTo(Map.of(openElsewhere, true));
      Multiaddr closed = atOtherIp(open);
      assertThat(TcpHosts.await(checks.check(server, List.of(closed))))
          .isEqualTo(Map.of(closed, false));
    }
  }

  @ParameterizedTest
  @EnumSource
  void givenGoAsClient_whenItsAddressesAreChecked_thenEachHasItsOwnResult(GoPeer version)
      throws Exception {
    CheckDialler dialler = CheckDialler.of(host, new SecureRandom());
    AddressCheckService.serve(host, dialler, AddressReach.LOOPBACK);
    TcpHosts.listening(host);
    assertThat(checkOfGo(version, false)).isEqualTo("Public");
    assertThat(checkOfGo(version, true)).isEqualTo("Private");
  }

  @ParameterizedTest
  @EnumSource
  void givenGoAsClientOverQuic_whenItsAddressIsChecked_thenItIsDialledOverQuic(GoPeer version)
      throws Exception {
    AddressCheckService.serve(
        host, CheckDialler.of(host, new SecureRandom()), AddressReach.LOOPBACK);
    TcpHosts.listening(host);
    assertThat(checkOfGo(version, false, QUIC)).isEqualTo("Public");
    assertThat(checkOfGo(version, true, QUIC)).isEqualTo("Private");
  }

  @ParameterizedTest
  @EnumSource
  void givenGoAsClientOfVersion1_whenItAsks_thenItLearnsWhetherItIsReachable(GoPeer version)
      throws Exception {
    DialBackService.serve(host, CheckDialler.of(host, new SecureRandom()), AddressReach.LOOPBACK);
    TcpHosts.listening(host);
    try (PeerProcess go = version.start()) {
      go.call("connect " + host.id().in(host.listenAddresses().get(0)));
      Multiaddr open =
          Multiaddr.parse(go.call("addresses").split(" ")[0]).withoutLast().orElseThrow();
      Multiaddr ofOtherPeer = host.listenAddresses().get(0);
      assertThat(go.call("check-v1 " + host.id() + " " + open)).isEqualTo("Public");
      assertThat(go.call("check-v1 " + host.id() + " " + ofOtherPeer)).isEqualTo("Private");
    }
  }

  private String checkOfGo(GoPeer version, boolean isAtOtherIp) throws Exception {
    return checkOfGo(version, isAtOtherIp, "/ip4/127.0.0.1/tcp/0");
  }

  /** Returns the result for a new peer, because Go asks the same server only every few minutes. */
  private String checkOfGo(GoPeer version, boolean isAtOtherIp, String listenAddress)
      throws Exception {
    try (PeerProcess go = version.start(listenAddress)) {
      String own = host.id().in(host.listenAddresses().get(0)).toString();
      assertThat(go.call("connect " + own)).isEqualTo("direct");
      Multiaddr open =
          Multiaddr.parse(go.call("addresses").split(" ")[0]).withoutLast().orElseThrow();
      return go.call("check " + (isAtOtherIp ? atOtherIp(open) : open));
    }
  }
}
