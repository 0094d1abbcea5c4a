package io.defradb.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.defradb.crypto.KeyType;
import io.defradb.identity.BearerTokens;
import io.defradb.identity.Identity;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** The node that a token names. */
class NodeTokensTest {
  private final Identity ann = Identity.generate(KeyType.ED25519, new SplittableRandom(1));
  private Instant now = Instant.parse("2026-01-02T03:04:05Z");
  private volatile String node = "did:key:first";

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

  @Test
  void givenANodeThatIsReplacedAtOnce_whenItRejectsAToken_thenTheClientRepeatsWithItsDid()
      throws Exception {
    var server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    var lookups = new AtomicInteger();
    server.createContext(
        "/",
        call -> {
          try (call) {
            call.sendResponseHeaders(
                claims(call.getRequestHeaders().getFirst("Authorization")).contains(node)
                    ? 200
                    : 403,
                -1);
          }
        });
    server.start();
    try {
      var tokens =
          new NodeTokens(
              ann,
              "db",
              BearerTokens.LIFETIME,
              null,
              () -> now,
              () -> {
                lookups.incrementAndGet();
                return identity();
              });
      var client =
          new DefraClient(
              new ClientSettings(
                  URI.create("http://127.0.0.1:" + server.getAddress().getPort()),
                  tokens,
                  Duration.ofMinutes(1),
                  Duration.ofMinutes(1)));
      assertThat(client.exchange("GET", "/", null).status()).isEqualTo(200);

      node = "did:key:second";
      assertThat(client.exchange("GET", "/", null).status()).isEqualTo(200);

      now = now.plusSeconds(60);
      client.exchange("GET", "/", null);
      assertThat(lookups).hasValue(2);
    } finally {
      server.stop(0);
    }
  }
}
