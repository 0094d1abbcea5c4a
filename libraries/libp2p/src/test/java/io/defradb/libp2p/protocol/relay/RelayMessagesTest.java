package io.defradb.libp2p.protocol.relay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.error.DefraException;
import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.testing.MemoryHosts;
import io.defradb.multiformats.Bytes;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The bytes of the relay protocol. */
class RelayMessagesTest {
  private static final PeerId PEER = PeerId.of(MemoryHosts.key("peer").publicKey());
  private static final CircuitLimit LIMIT = new CircuitLimit(Duration.ofMinutes(2), 1 << 17);

  @Test
  void givenRequestsOfARelaysClient_whenEncoded_thenTheyHaveTheSpecifiedBytes() {
    assertThat(HopMessage.RESERVE.encode()).isEqualTo(Bytes.hex("0800"));
    assertThat(HopMessage.connect(PEER).encode())
        .isEqualTo(Bytes.hex("08011228" + "0a26" + PEER.bytes().toHex()));
    assertThat(HopMessage.status(RelayStatus.NO_RESERVATION).encode())
        .isEqualTo(Bytes.hex("080228cc01"));
  }

  @Test
  void givenAnyMessage_whenEncodedAndDecoded_thenItIsTheSame() {
    var reservation =
        new Reservation(
            1_800_000_000L, List.of(Multiaddr.parse("/ip4/192.0.2.1/tcp/1")), Bytes.hex("01"));
    for (HopMessage message :
        List.of(
            HopMessage.RESERVE,
            HopMessage.connect(PEER),
            HopMessage.accepted(reservation, LIMIT),
            HopMessage.accepted(null, CircuitLimit.NONE),
            HopMessage.status(RelayStatus.PERMISSION_DENIED))) {
      assertThat(HopMessage.decode(message.encode())).isEqualTo(message);
    }
    for (StopMessage message :
        List.of(StopMessage.connect(PEER, LIMIT), StopMessage.status(RelayStatus.OK))) {
      assertThat(StopMessage.decode(message.encode())).isEqualTo(message);
    }
  }

  @Test
  void givenAnUnknownType_whenDecoded_thenItFails() {
    assertThatThrownBy(() -> HopMessage.decode(Bytes.hex("0809")))
        .isInstanceOf(DefraException.class);
    assertThatThrownBy(() -> StopMessage.decode(Bytes.hex(""))).isInstanceOf(DefraException.class);
  }
}
