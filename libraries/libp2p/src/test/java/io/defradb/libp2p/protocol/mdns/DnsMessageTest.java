package io.defradb.libp2p.protocol.mdns;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import io.defradb.multiformats.Bytes;
import io.defradb.testing.Seeds;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;

class DnsMessageTest {
  private static final String SERVICE = "045f703270045f756470056c6f63616c00";
  private static final Bytes RESPONSE =
      DnsMessage.response(
          "abc", List.of(Bytes.utf8("a=1"), Bytes.EMPTY), Bytes.hex("0a000001"), 9171);

  @Test
  void givenAMessage_whenEncoded_thenItHasTheBytesOfRfc1035() {
    assertThat(DnsMessage.query())
        .isEqualTo(Bytes.hex("000000000001000000000000" + SERVICE + "000c0001"));
    String instance = "03616263" + SERVICE;
    String host = "03616263056c6f63616c00";
    assertThat(RESPONSE)
        .isEqualTo(
            Bytes.hex(
                "000084000000000100000003"
                    + (SERVICE + "000c0001000000780015" + instance)
                    + (instance + "00108001000000780005" + "03613d3100")
                    + (instance + "00218001000000780011" + "0000000023d3" + host)
                    + (host + "00018001000000780004" + "0a000001")));
  }

  @Test
  void givenAMessage_whenEncoded_thenItIsReadAgain() {
    assertThat(DnsMessage.decode(RESPONSE))
        .contains(new DnsMessage(true, false, List.of("abc"), List.of("a=1", "")));
    assertThat(DnsMessage.decode(DnsMessage.query()))
        .contains(new DnsMessage(false, true, List.of(), List.of()));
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
    assertThat(DnsMessage.decode(message).orElseThrow().instances()).containsExactly("ab");
  }

  @Test
  void givenANameThatPointsToItself_whenRead_thenItIsMalformed() {
    Bytes message = Bytes.hex("000084000001000000000000" + "c00c000c0001");
    assertThat(DnsMessage.decode(message)).isEmpty();
  }

  @Test
  void givenAnExpiredRecord_whenRead_thenItIsSkipped() {
    Bytes message =
        Bytes.hex("000084000000000100000000" + SERVICE + "000c0001" + "00000000" + "00040161c00c");
    assertThat(DnsMessage.decode(message).orElseThrow().instances()).isEmpty();
  }

  @ParameterizedTest
  @Seeds(count = 4)
  void givenAnyBytes_whenRead_thenTheyAreAMessageOrMalformed(long seed) {
    var random = new Random(seed);
    for (int i = 0; i < 20_000; i++) {
      byte[] bytes = RESPONSE.toArray();
      for (int turns = random.nextInt(6); turns >= 0; turns--) {
        bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
      }
      Bytes datagram = Bytes.wrap(bytes).slice(0, random.nextInt(bytes.length) + 1);
      assertThatNoException().isThrownBy(() -> DnsMessage.decode(datagram));
    }
  }
}
