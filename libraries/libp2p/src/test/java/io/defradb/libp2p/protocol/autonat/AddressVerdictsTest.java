package io.defradb.libp2p.protocol.autonat;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.libp2p.address.Multiaddr;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class AddressVerdictsTest {
  private static final Multiaddr ONE = Multiaddr.parse("/ip4/192.0.2.1/tcp/1");
  private static final Multiaddr OTHER = Multiaddr.parse("/ip4/192.0.2.1/tcp/2");
  private static final long MINUTE = Duration.ofMinutes(1).toNanos();

  private final AddressVerdicts verdicts = new AddressVerdicts();

  @Test
  void givenTwoAddresses_whenOneIsReached_thenTheOtherIsCheckedByItself() {
    verdicts.count(ONE, true, 0);
    assertThat(verdicts.isReachable(ONE)).isTrue();
    assertThat(verdicts.isReachable(OTHER)).isFalse();
    assertThat(verdicts.isUnreachable(OTHER)).isFalse();
    assertThat(verdicts.due(List.of(ONE, OTHER), 1)).containsExactly(OTHER);
    assertThat(verdicts.due(List.of(ONE, OTHER), MINUTE)).containsExactly(OTHER, ONE);
  }

  @Test
  void givenAnAddressThatWasReachedOften_whenOneDialFails_thenItStaysReachable() {
    for (int i = 0; i < 3; i++) {
      verdicts.count(ONE, true, 0);
    }
    verdicts.count(ONE, false, 0);
    assertThat(verdicts.isReachable(ONE)).isTrue();
    for (int i = 0; i < 3; i++) {
      verdicts.count(ONE, false, 0);
    }
    assertThat(verdicts.isUnreachable(ONE)).isTrue();
    verdicts.count(ONE, true, 0);
    assertThat(verdicts.isReachable(ONE)).isTrue();
  }

  @Test
  void givenEqualResults_whenTheyRepeat_thenTheAddressIsCheckedRarely() {
    verdicts.count(ONE, true, 0);
    assertThat(verdicts.pause(List.of(ONE), 0)).isEqualTo(Duration.ofSeconds(30));
    verdicts.count(ONE, true, 0);
    verdicts.count(ONE, true, 0);
    assertThat(verdicts.pause(List.of(ONE), 0)).isEqualTo(Duration.ofMinutes(15));
  }
}
