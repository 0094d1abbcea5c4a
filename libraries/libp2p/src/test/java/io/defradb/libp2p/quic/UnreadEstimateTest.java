package io.defradb.libp2p.quic;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.libp2p.muxer.BufferedBytes;
import io.defradb.libp2p.muxer.HostResourceLimits;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class UnreadEstimateTest {
  private final HostResourceLimits host = new HostResourceLimits(1 << 20, 1);
  private final UnreadEstimate estimate = new UnreadEstimate(new BufferedBytes(host, 1 << 20));

  @Test
  void givenAWaitingStream_whenUpdated_thenOnlyWhatArrivedSinceItsWaitBeganCounts() {
    assertThat(estimate.update(16_000, 0, OptionalLong.empty())).isTrue();
    assertThat(host.bytes()).isZero();
    OptionalLong first = OptionalLong.of(estimate.rest());
    assertThat(estimate.update(32_000, 0, first)).isTrue();
    assertThat(host.bytes()).isEqualTo(15_000);
    OptionalLong second = OptionalLong.of(estimate.rest());
    estimate.update(48_000, 10_000, second);
    assertThat(host.bytes()).isEqualTo(5_000);
    assertThat(estimate.update(3 << 20, 10_000, second)).isFalse();
    assertThat(estimate.update(3 << 20, 10_000, OptionalLong.empty())).isTrue();
    assertThat(host.bytes()).isZero();
  }
}
