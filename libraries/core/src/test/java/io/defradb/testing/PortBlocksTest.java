package io.defradb.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.testing.PortBlocks.Range;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PortBlocksTest {
  private final List<Integer> candidates = PortBlocks.candidates(PortBlocks.ephemeralPorts(), 0);

  /** Owners share nothing but the kernel, as two JVMs do. */
  @Test
  void givenTwoOwnersThatTryTheSameBlocks_whenNoServerHasStarted_thenTheirPortsDiffer()
      throws IOException {
    try (var one = new PortBlocks(candidates);
        var other = new PortBlocks(candidates)) {
      List<Integer> ports = new ArrayList<>();
      for (int i = 0; i < PortBlocks.SIZE; i++) {
        int first = one.take(3);
        ports.addAll(List.of(first, first + 1, first + 2, other.take(1)));
      }
      assertThat(ports).doesNotHaveDuplicates();
    }
  }

  @Test
  void givenAProgramThatUsesAPortOfTheBlock_whenPortsAreTaken_thenThatPortIsOmitted()
      throws IOException {
    try (var blocks = new PortBlocks(candidates);
        var program = new DatagramSocket(blocks.take(1) + 1, InetAddress.getLoopbackAddress())) {
      assertThat(blocks.take(1)).isNotEqualTo(program.getLocalPort());
    }
  }

  @Test
  void givenAWideEphemeralRange_whenBlocksAreOrdered_thenBlocksOutsideItComeFirst() {
    assertThat(PortBlocks.candidates(new Range(1024, 60_999), 77).subList(0, 100))
        .allMatch(block -> block > 60_999);
  }

  @Test
  void givenThatAllPortsAreEphemeral_whenBlocksAreOrdered_thenTheyAreStillOffered() {
    assertThat(PortBlocks.candidates(new Range(1024, 65_535), 77))
        .isNotEmpty()
        .allMatch(block -> block >= 20_000);
  }
}
