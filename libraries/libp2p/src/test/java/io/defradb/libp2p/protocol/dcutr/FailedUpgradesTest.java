package io.defradb.libp2p.protocol.dcutr;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.testing.MemoryHosts;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Test;

class FailedUpgradesTest {
  private static final PeerId PEER = PeerId.of(MemoryHosts.key("peer").publicKey());
  private static final Set<Multiaddr> HOME = Set.of(Multiaddr.parse("/ip4/192.0.2.1/tcp/1"));
  private static final Set<Multiaddr> OFFICE = Set.of(Multiaddr.parse("/ip4/192.0.2.2/tcp/1"));

  private final FailedUpgrades backoff = new FailedUpgrades();

  @Test
  void givenManyFailures_whenThePeerGetsOtherAddresses_thenThePausesBeginAnew() {
    for (int i = 0; i < 6; i++) {
      backoff.failed(PEER, HOME, 0);
    }
    assertThat(backoff.pause(PEER, HOME, 0)).isEqualTo(Duration.ofHours(1));
    assertThat(backoff.pause(PEER, OFFICE, 0)).isEqualTo(Duration.ofSeconds(30));
    backoff.failed(PEER, OFFICE, 0);
    backoff.failed(PEER, OFFICE, 0);
    assertThat(backoff.pause(PEER, OFFICE, 0)).isEqualTo(Duration.ofMinutes(2));
  }
}
