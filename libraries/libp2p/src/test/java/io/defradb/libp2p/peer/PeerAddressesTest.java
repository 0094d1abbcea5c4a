package io.defradb.libp2p.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.libp2p.address.AddressReach;
import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.testing.MemoryHosts;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PeerAddressesTest {
  private static final PeerId PEER = PeerId.of(MemoryHosts.key("peer").publicKey());
  private static final PeerId OTHER = PeerId.of(MemoryHosts.key("other").publicKey());

  private static List<Multiaddr> addresses(String... texts) {
    return Stream.of(texts).map(Multiaddr::parse).toList();
  }

  @Test
  void givenAddressesThatNameThePeer_whenKept_thenTheyCanBeDialled() {
    var reported =
        new PeerAddresses(
            PEER,
            addresses(
                "/ip4/192.0.2.1/tcp/1/p2p/" + PEER,
                "/ip4/192.0.2.1/tcp/1",
                "/ip4/192.0.2.2/tcp/2/p2p/" + OTHER,
                "/p2p/" + PEER));
    assertThat(reported.addresses()).isEqualTo(addresses("/ip4/192.0.2.1/tcp/1"));
  }

  @Test
  void givenNearAndFarAddresses_whenReportedByAFarPeer_thenOnlyThoseItCanMeanAreKept() {
    var all =
        new PeerAddresses(
            PEER,
            addresses(
                "/ip4/127.0.0.1/tcp/1",
                "/dns4/peer.localhost/tcp/1",
                "/ip4/192.168.1.5/tcp/1",
                "/ip6/fd00::1/tcp/1",
                "/ip4/8.8.4.4/tcp/1",
                "/dns4/peer.example.org/tcp/1"));
    assertThat(all.toldFrom(AddressReach.LOOPBACK)).isEqualTo(all);
    assertThat(all.toldFrom(AddressReach.PRIVATE).addresses())
        .isEqualTo(all.addresses().subList(2, 6));
    assertThat(all.toldFrom(AddressReach.PUBLIC).addresses())
        .isEqualTo(all.addresses().subList(4, 6));
  }

  @Test
  void givenManyAddressesThatCannotBeDialled_whenStored_thenTheOneThatCanIsKept() {
    List<Multiaddr> reported = new ArrayList<>();
    for (int i = 0; i < PeerStore.ADDRESSES_MAX; i++) {
      reported.add(Multiaddr.parse("/ip4/8.8.4.4/udp/" + (i + 1) + "/quic-v1"));
    }
    Multiaddr dialable = Multiaddr.parse("/ip4/8.8.4.4/tcp/1");
    reported.add(dialable);
    var store = new PeerStore(dialable::equals);
    store.replace(new PeerAddresses(PEER, reported), AddressReach.PUBLIC);
    assertThat(store.addresses(PEER)).hasSize(PeerStore.ADDRESSES_MAX).contains(dialable);
  }
}
