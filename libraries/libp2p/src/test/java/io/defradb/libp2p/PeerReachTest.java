package io.defradb.libp2p;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.testing.MemoryHosts;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PeerReachTest {
  private static PeerAddresses relay(int number, String address) {
    PeerId id = PeerId.of(MemoryHosts.key("relay-" + number).publicKey());
    return new PeerAddresses(id, List.of(Multiaddr.parse(address)));
  }

  private static PeerReach.Settings settings(List<PeerAddresses> relays) {
    return new PeerReach.Settings(relays, false, true);
  }

  @Test
  void givenMoreRelaysThanAllowed_whenConfigured_thenTheErrorNamesTheLimit() {
    List<PeerAddresses> nine =
        IntStream.range(0, 9).mapToObj(i -> relay(i, "/ip4/192.0.2.1/tcp/1")).toList();
    assertThat(settings(nine.subList(0, 8)).relays()).hasSize(8);
    assertThatThrownBy(() -> settings(nine))
        .hasMessage("too many relays are configured. Relays: 9, Max: 8");
  }

  @Test
  void givenTwoAddressesOfOneRelay_whenConfigured_thenBothAreUsed() {
    PeerAddresses first = relay(1, "/ip4/192.0.2.1/tcp/1");
    PeerAddresses second = relay(1, "/ip4/192.0.2.2/tcp/1");
    assertThat(settings(List.of(first, second)).relays())
        .singleElement()
        .isEqualTo(first.and(second));
  }
}
