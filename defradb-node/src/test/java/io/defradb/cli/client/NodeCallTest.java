package io.defradb.cli.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.defradb.cli.command.Call;
import io.defradb.cli.command.Console;
import io.defradb.crypto.KeyType;
import io.defradb.identity.BearerTokens;
import io.defradb.identity.Identity;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The tokens that a command sends for its identity. */
class NodeCallTest {
  @TempDir Path folder;

  private final Identity identity = Identity.generate(KeyType.SECP256K1, new SecureRandom());
  private final Map<String, List<String>> flags = new HashMap<>();
  private Instant now = Instant.parse("2026-01-01T00:00:00Z");
  private String address = "";
  private volatile String token = "";
  private HttpServer server;

  @BeforeEach
  void startServer() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/api/v0/collections",
        exchange -> {
          String header = exchange.getRequestHeaders().getFirst("Authorization");
          token = header.substring("Bearer ".length());
          exchange.sendResponseHeaders(200, -1);
          exchange.close();
        });
    server.start();
    address = "127.0.0.1:" + server.getAddress().getPort();
    flags.put("url", List.of(address));
    flags.put("identity", List.of(identity.privateKey().raw().toHex()));
  }

  @AfterEach
  void stopServer() {
    server.stop(0);
  }

  /** An upload of many documents is one command with many requests. */
  @Test
  void givenACommandLongerThanATokenIsValid_whenItSendsRequests_thenEachHasAValidToken() {
    NodeCall node = NodeCall.of(call(), () -> now);
    for (int i = 0; i < 3; i++) {
      node.send("POST", "/collections/U", Map.of(), new byte[0]);
      assertThat(BearerTokens.verify(token, address, now).did()).isEqualTo(identity.did());
      now = now.plus(Duration.ofMinutes(10));
    }
  }

  @Test
  void givenASourceHubAccount_whenARequestIsSent_thenItsTokenAuthorizesThatAccount() {
    flags.put("source-hub-address", List.of("source1abc"));
    NodeCall.of(call()).get("/collections", Map.of());
    String claims = token.split("\\.", -1)[1];
    assertThat(new String(Base64.getUrlDecoder().decode(claims), StandardCharsets.UTF_8))
        .contains("\"authorized_account\":\"source1abc\"");
  }

  private Call call() {
    var nowhere = new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8);
    var console = new Console(InputStream.nullInputStream(), nowhere, nowhere, Map.of(), folder);
    return new Call(console, List.of("defradb", "client"), List.of(), flags);
  }
}
