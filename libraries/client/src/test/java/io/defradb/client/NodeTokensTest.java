package io.defradb.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.crypto.KeyType;
import io.defradb.identity.BearerTokens;
import io.defradb.identity.Identity;
import java.time.Instant;
import java.util.Base64;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** The node that a token names. */
class NodeTokensTest {
  private final Identity ann = Identity.generate(KeyType.ED25519, new SplittableRandom(1));
  private Instant now = Instant.parse("2026-01-02T03:04:05Z");
  private String node = "did:key:first";

  private NodeAnswer identity() {
    return new NodeAnswer(200, ("{\"DID\":\"" + node + "\"}").getBytes(UTF_8));
  }

  private static String claims(String token) {
    return new String(Base64.getUrlDecoder().decode(token.split("\\.", -1)[1]), UTF_8);
  }

  @Test
  void givenANodeThatIsReplacedWithinHalfASecond_thenTheNextTokenNamesTheNewNode() {
    var tokens = new NodeTokens(ann, "db", BearerTokens.LIFETIME, null, () -> now, this::identity);
    assertThat(claims(tokens.get())).contains("did:key:first");

    node = "did:key:second";
    now = now.plusMillis(500);

    assertThat(claims(tokens.get())).contains("did:key:second");
  }
}
