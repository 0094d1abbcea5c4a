package io.defradb.libp2p.protocol.dcutr;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.error.DefraException;
import io.defradb.libp2p.address.Multiaddr;
import io.defradb.multiformats.Bytes;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The bytes of direct connection upgrade through relay. */
class PunchMessageTest {
  private static final Multiaddr ADDRESS = Multiaddr.parse("/ip4/192.0.2.1/tcp/4001");

  @Test
  void givenEachMessage_whenEncoded_thenItHasTheSpecifiedBytesAndCanBeRead() {
    PunchMessage connect = PunchMessage.connect(List.of(ADDRESS));
    assertThat(connect.encode()).isEqualTo(Bytes.hex("0864" + "1208" + "04c0000201" + "060fa1"));
    assertThat(PunchMessage.decode(connect.encode(), PunchMessage.Type.CONNECT)).isEqualTo(connect);
    assertThat(PunchMessage.SYNC.encode()).isEqualTo(Bytes.hex("08ac02"));
  }

  @Test
  void givenTheWrongMessageOrManyAddresses_whenRead_thenItFailsOrIsCut() {
    Bytes sync = PunchMessage.SYNC.encode();
    assertThatThrownBy(() -> PunchMessage.decode(sync, PunchMessage.Type.CONNECT))
        .isInstanceOf(DefraException.class);
    var many =
        new PunchMessage(PunchMessage.Type.CONNECT, Collections.nCopies(100, ADDRESS)).encode();
    assertThat(PunchMessage.decode(many, PunchMessage.Type.CONNECT).addresses())
        .hasSize(PunchMessage.ADDRESSES_MAX);
  }
}
