package io.defradb.libp2p.protocol.kad;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.multiformats.Bytes;
import io.defradb.testing.Seeds;
import io.defradb.testing.Vectors;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;

/** Changed and truncated messages are decoded, or rejected as an error of the peer. */
class KadMessagePropertyTest {
  @ParameterizedTest
  @Seeds(count = 4)
  void givenAnyBytes_whenRead_thenTheyAreAMessageOrThePeersError(long seed) {
    var random = new Random(seed);
    JsonNode messages = Vectors.file("net/kad").get("messages");
    for (int i = 0; i < 20_000; i++) {
      JsonNode vector = messages.get(random.nextInt(messages.size()));
      byte[] bytes = Bytes.hex(vector.get("message").asText()).toArray();
      for (int turns = random.nextInt(6); turns >= 0; turns--) {
        bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
      }
      Bytes message = Bytes.wrap(bytes).slice(0, random.nextInt(bytes.length) + 1);
      try {
        KadMessage read = KadMessage.decode(message);
        assertThat(KadMessage.decode(read.encode())).isEqualTo(read);
      } catch (DefraException e) {
        assertThat(e.code()).isEqualTo(ErrorCode.PEER_FAULT);
      }
    }
  }
}
