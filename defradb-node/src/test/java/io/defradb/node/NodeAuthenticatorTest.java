package io.defradb.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.client.NodeAnswer;
import io.defradb.client.NodeTokens;
import io.defradb.crypto.KeyType;
import io.defradb.identity.BearerTokens;
import io.defradb.identity.Identity;
import io.defradb.identity.UnfitTokenException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** The node and the time for which a bearer token is valid. */
class NodeAuthenticatorTest {
  private static final Instant NOW = Instant.parse("2026-01-02T03:04:05Z");
  private static final String PROXY = "db.example.org";

  private final Identity ann = Identity.generate(KeyType.ED25519, new SplittableRandom(1));
  private final NodeAuthenticator first = node("did:key:first", 9181);
  private final NodeAuthenticator second = node("did:key:second", 9182);

  private static NodeAuthenticator node(String did, int port, String... audiences) {
    return new NodeAuthenticator(() -> NOW, did, new InetSocketAddress(port), List.of(audiences));
  }

  /** Returns a token of the tools for an address at which the first node responds. */
  private String ofTools(String audience) {
    var identity =
        new NodeAnswer(200, "{\"DID\":\"did:key:first\"}".getBytes(StandardCharsets.UTF_8));
    return new NodeTokens(ann, audience, BearerTokens.LIFETIME, null, () -> NOW, () -> identity)
        .get();
  }

  private String plain(String audience, Instant from) {
    return BearerTokens.mint(ann, audience, from, BearerTokens.LIFETIME);
  }

  private void assertAccepted(NodeAuthenticator node, String token, String host) {
    assertThat(node.authenticate("Bearer " + token, host).principal().did()).isEqualTo(ann.did());
  }

  private static void assertRejected(
      NodeAuthenticator node, String token, String host, String cause) {
    assertThatThrownBy(() -> node.authenticate("Bearer " + token, host))
        .isInstanceOfSatisfying(
            UnfitTokenException.class, it -> assertThat(it.explanation()).contains(cause));
  }

  @Test
  void givenATokenOfTheTools_whenSentWithItsHostName_thenOnlyItsNodeAcceptsIt() {
    for (String host : List.of("127.0.0.1:9181", "localhost:8080", PROXY)) {
      assertAccepted(first, ofTools(host), host);
      assertRejected(second, ofTools(host), host, "for another node");
      assertRejected(node("", 9181), ofTools(host), host, "for another node");
    }
  }

  @Test
  void givenATokenForTheAddressOfAStoppedNode_whenSent_thenOnlyTheNodeThereAcceptsIt() {
    for (String host :
        List.of("127.0.0.1:9181", "localhost:9181", "[::1]:9181", "203.0.113.7:9181")) {
      String token = BearerTokens.mint(ann, host, NOW, BearerTokens.LIFETIME, null, host);
      assertRejected(second, token, host, "for another node");
      if (host.startsWith("203")) {
        assertRejected(first, token, host, "for another node");
      } else {
        assertAccepted(first, token, host);
      }
    }
  }

  @Test
  void givenATokenOfAnotherProgram_whenSentThroughAProxy_thenItIsAccepted() {
    assertAccepted(first, plain(PROXY, NOW), PROXY);
    assertAccepted(first, plain("127.0.0.1:8080", NOW), "127.0.0.1:8080");
  }

  @Test
  void givenListedAudiences_whenTokensAreSent_thenExactlyThoseAreAccepted() {
    NodeAuthenticator balanced = node("did:key:second", 9182, PROXY);

    assertAccepted(balanced, ofTools(PROXY), PROXY);
    assertRejected(balanced, plain("127.0.0.1:9181", NOW), "127.0.0.1:9181", "--token-audiences");
  }

  @Test
  void givenAClockThatIsAhead_whenItsTokenIsSent_thenAMinuteIsAllowedAndMoreIsNamed() {
    assertAccepted(first, plain(PROXY, NOW.plusSeconds(60)), PROXY);
    assertRejected(first, plain(PROXY, NOW.plusSeconds(61)), PROXY, "clock shows " + NOW);
    assertRejected(
        first, plain(PROXY, NOW.minus(BearerTokens.LIFETIME)), PROXY, "expired at " + NOW);
  }
}
