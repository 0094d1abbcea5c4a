package io.defradb.libp2p.protocol.mdns;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.libp2p.address.AddressReach;
import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.testing.MemoryHosts;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PeerAnnouncementTest {
  private static final PeerId ID = PeerId.of(MemoryHosts.key("one").publicKey());

  private static PeerAddresses peer(String... addresses) {
    return new PeerAddresses(ID, Stream.of(addresses).map(Multiaddr::parse).toList());
  }

  private static List<PeerAddresses> received(PeerAddresses peer, AddressReach sender) {
    return PeerAnnouncement.of("name", peer).stream()
        .map(datagram -> DnsMessage.decode(datagram).orElseThrow())
        .flatMap(message -> PeerAnnouncement.peers(message, sender).stream())
        .toList();
  }

  @Test
  void givenAPeer_whenAnnounced_thenOthersLearnItsAddresses() {
    PeerAddresses peer = peer("/ip4/10.0.0.1/tcp/9171", "/ip4/10.0.0.1/tcp/9172/ws");
    assertThat(received(peer, AddressReach.PRIVATE)).containsExactly(peer);
  }

  @Test
  void givenAnAddressOfTheMachineAlone_whenThereIsAnother_thenItIsNotAnnounced() {
    assertThat(received(peer("/ip4/127.0.0.1/tcp/1", "/ip4/10.0.0.1/tcp/1"), AddressReach.LOOPBACK))
        .containsExactly(peer("/ip4/10.0.0.1/tcp/1"));
    PeerAddresses loopback = peer("/ip4/127.0.0.1/tcp/1");
    assertThat(received(loopback, AddressReach.LOOPBACK)).containsExactly(loopback);
    assertThat(received(loopback, AddressReach.PRIVATE)).isEmpty();
  }

  @Test
  void givenNoIpAddress_whenAnnounced_thenNothingIsSent() {
    assertThat(PeerAnnouncement.of("name", peer("/dns4/example.org/tcp/1"))).isEmpty();
    assertThat(PeerAnnouncement.of("name", peer())).isEmpty();
  }
}
