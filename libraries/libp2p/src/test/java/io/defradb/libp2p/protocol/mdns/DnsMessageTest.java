package io.defradb.libp2p.protocol.mdns;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.multiformats.Bytes;
import io.defradb.testing.Seeds;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;

class DnsMessageTest {
  private static final DnsMessage RESPONSE =
      new DnsMessage(
          true,
          List.of(),
          List.of(new DnsRecord.Pointer("_p2p._udp.local", "abc._p2p._udp.local")),
          List.of(
              new DnsRecord.Texts("abc._p2p._udp.local", List.of(Bytes.utf8("a=1"), Bytes.EMPTY)),
              new DnsRecord.Service("abc._p2p._udp.local", "abc.local", 9171),
              new DnsRecord.Address("abc.local", Bytes.hex("0a000001"))));

  @Test
  void givenAMessage_whenEncoded_thenItIsReadAgain() {
    assertThat(DnsReader.decode(DnsWriter.encode(RESPONSE))).isEqualTo(RESPONSE);
    DnsMessage query = DnsMessage.query("_p2p._udp.local");
    assertThat(DnsReader.decode(DnsWriter.encode(query))).isEqualTo(query);
  }

  /** The header, the question {@code _p2p._udp.local PTR IN}, and an answer that refers to it. */
  @Test
  void givenCompressedNames_whenRead_thenTheyAreComplete() {
    Bytes message =
        Bytes.hex(
            "000084000001000100000000"
                + "045f703270045f756470056c6f63616c00000c0001"
                + "c00c000c0001000000780005"
                + "02"
                + "6162"
                + "c00c");
    assertThat(DnsReader.decode(message).answers())
        .containsExactly(new DnsRecord.Pointer("_p2p._udp.local", "ab._p2p._udp.local"));
  }

  @Test
  void givenANameThatPointsToItself_whenRead_thenItIsMalformed() {
    Bytes message = Bytes.hex("000084000001000000000000" + "c00c000c0001");
    assertThatThrownBy(() -> DnsReader.decode(message)).hasMessageContaining("malformed");
  }

  @Test
  void givenAnExpiredRecord_whenRead_thenItIsSkipped() {
    Bytes message =
        Bytes.hex("000084000000000100000000" + "016100" + "000c0001" + "00000000" + "0000");
    assertThat(DnsReader.decode(message).answers()).isEmpty();
  }

  @ParameterizedTest
  @Seeds(count = 4)
  void givenAnyBytes_whenRead_thenTheyAreAMessageOrMalformed(long seed) {
    var random = new Random(seed);
    Bytes valid = DnsWriter.encode(RESPONSE);
    for (int i = 0; i < 20_000; i++) {
      byte[] bytes = valid.toArray();
      for (int turns = random.nextInt(6); turns >= 0; turns--) {
        bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
      }
      try {
        DnsReader.decode(Bytes.wrap(bytes).slice(0, random.nextInt(bytes.length) + 1));
      } catch (DefraException fault) {
        assertThat(fault.code()).isEqualTo(ErrorCode.PEER_FAULT);
      }
    }
  }
}
