package io.defradb.connect.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.sun.net.httpserver.HttpServer;
import io.defradb.client.NodeTokens;
import io.defradb.crypto.KeyType;
import io.defradb.identity.BearerTokens;
import io.defradb.identity.Identity;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Instant;
import java.util.EnumMap;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Effects of a connector's settings on its requests to the node. */
class NodeConnectionConfigTest {
  private static final Instant NOW = Instant.parse("2026-01-02T03:04:05Z");

  private final BlockingQueue<String> authorizations = new LinkedBlockingQueue<>();
  private final Map<NodeSetting, String> values = new EnumMap<>(NodeSetting.class);
  private HttpServer node;

  @BeforeEach
  void start() throws Exception {
    node = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    node.createContext(
        "/health-check",
        call -> {
          String header = call.getRequestHeaders().getFirst("Authorization");
          authorizations.add(header == null ? "" : header);
          call.sendResponseHeaders(200, -1);
          call.close();
        });
    node.start();
    for (NodeSetting setting : NodeSetting.values()) {
      values.put(setting, setting.initial());
    }
    values.put(NodeSetting.URL, "http://" + address());
  }

  @AfterEach
  void stop() {
    node.stop(0);
  }

  private String address() {
    return "127.0.0.1:" + node.getAddress().getPort();
  }

  private String authorizationAt(Instant time) throws InterruptedException {
    NodeConnectionConfig.of(values::get).client(() -> time).isHealthy();
    return authorizations.take();
  }

  @Test
  void givenNoKey_whenTheNodeIsQueried_thenAsNobody() throws Exception {
    assertThat(authorizationAt(NOW)).isEmpty();
  }

  @Test
  void givenAKeyOfEitherType_whenTheNodeIsQueried_thenItKnowsWho() throws Exception {
    for (KeyType type : new KeyType[] {KeyType.SECP256K1, KeyType.ED25519}) {
      Identity identity = Identity.generate(type, new SplittableRandom(7));
      values.put(NodeSetting.IDENTITY_KEY, identity.privateKey().raw().toHex());
      values.put(NodeSetting.IDENTITY_KEY_TYPE, type.word());
      String token = authorizationAt(NOW).substring("Bearer ".length());
      assertThat(BearerTokens.verify(token, address(), NOW.plusSeconds(60)).did())
          .isEqualTo(identity.did());
    }
  }

  @Test
  void givenAClientThatLivesOn_whenItAsksLater_thenItsTokenIsYoung() throws Exception {
    Identity identity = Identity.generate(KeyType.SECP256K1, new SplittableRandom(8));
    values.put(NodeSetting.IDENTITY_KEY, identity.privateKey().raw().toHex());
    Instant[] now = {NOW};
    var client = NodeConnectionConfig.of(values::get).client(() -> now[0]);
    client.isHealthy();
    authorizations.take();
    now[0] = NOW.plusSeconds(86_400);
    client.isHealthy();
    String token = authorizations.take().substring("Bearer ".length());
    assertThat(BearerTokens.verify(token, address(), now[0]).did()).isEqualTo(identity.did());
  }

  @Test
  void givenAWrongValue_whenRequired_thenTheReasonIsGivenAndNoSecret() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> NodeSetting.URL.require("nowhere"))
        .withMessageContaining("must be an address such as http://127.0.0.1:9181");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> NodeSetting.IDENTITY_KEY.require("secret!"))
        .withMessageContaining("hexadecimal")
        .withMessageNotContaining("secret!");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> NodeSetting.TRUSTED.require("/nowhere.pem"))
        .withMessageContaining("must be PEM file");
  }

  /** The node compares a token with the Host header, from which Java omits standard ports. */
  @ParameterizedTest
  @CsvSource({
    "https://DB.example:443, db.example",
    "http://db.example:80/, db.example",
    "https://db.example, db.example",
    "https://db.example:80, db.example:80",
    "http://[::1]:9181, [::1]:9181"
  })
  void givenAUrl_thenTokensAreForItsHostHeader(URI url, String host) {
    assertThat(NodeTokens.audience(url)).isEqualTo(host);
  }

  @Test
  void givenAnApiKey_thenItIsSentAndNeverPrinted() throws Exception {
    values.put(NodeSetting.API_KEY, "defra_0123_secret");

    assertThat(authorizationAt(NOW)).isEqualTo("Bearer defra_0123_secret");
    assertThat(NodeConnectionConfig.of(values::get).toString()).doesNotContain("secret");
  }

  @Test
  void givenTwoLoginsOrAnIncompleteOne_thenTheSettingIsNamed() {
    assertThat(NodeLogin.conflicts(Set.of(NodeSetting.IDENTITY_KEY, NodeSetting.API_KEY)::contains))
        .containsOnlyKeys(NodeSetting.API_KEY);
    assertThat(
            NodeLogin.conflicts(
                Set.of(NodeSetting.OIDC_TOKEN_URL, NodeSetting.OIDC_CLIENT_ID)::contains))
        .containsOnlyKeys(NodeSetting.OIDC_CLIENT_SECRET);
    assertThatIllegalArgumentException()
        .isThrownBy(() -> NodeSetting.OIDC_TOKEN_URL.require("http://login.example/token"))
        .withMessageContaining("loopback");
  }
}
