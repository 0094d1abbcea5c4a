package io.defradb.node.login;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.cli.InProcessCli;
import io.defradb.node.testing.ClosedNode;
import io.defradb.node.testing.Nginx;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A node behind a real nginx. */
@Tag("slow")
class ProxyTest {
  private static final String HEADERS =
      "proxy_set_header X-Forwarded-For $proxy_add_x_forwarded_for; proxy_set_header X-Forwarded-Proto $scheme;";
  private static final String BACKUP = "backup create target --include-keys --url ";

  @TempDir Path folder;

  @ParameterizedTest
  @ValueSource(strings = {"proxy_http_version 1.0;", HEADERS})
  void givenAProxyThatIsNotTrusted_thenNoKeysPassIt(String directives) throws Exception {
    try (var node = new ClosedNode(folder.resolve("node"));
        var proxy = new Nginx(folder.resolve("proxy"), node.node.url().toString(), directives)) {
      InProcessCli cli = node.cli.with("SSL_CERT_FILE", proxy.authorityFile.toString());

      assertThat(cli.run(BACKUP + proxy.plainUrl).error()).contains("only with TLS");
      assertThat(cli.run(BACKUP + proxy.secureUrl).error()).contains("--trusted-proxies");
    }
  }

  @Test
  void givenATrustedProxy_thenKeysPassOnlyItsTlsPort() throws Exception {
    try (var node = new ClosedNode(folder.resolve("node"), "127.0.0.0/8");
        var proxy = new Nginx(folder.resolve("proxy"), node.node.url().toString(), HEADERS)) {
      InProcessCli cli = node.cli.with("SSL_CERT_FILE", proxy.authorityFile.toString());

      assertThat(cli.run(BACKUP + proxy.plainUrl).error()).contains("only with TLS");
      assertThat(cli.run(BACKUP + proxy.secureUrl).json().get("keysIncluded").asBoolean()).isTrue();
    }
  }

  @Test
  void givenAClientThatRepeatsARevokedKey_thenOthersBehindTheProxyGetIn() throws Exception {
    try (var node = new ClosedNode(folder.resolve("node"));
        var proxy = new Nginx(folder.resolve("proxy"), node.node.url().toString(), HEADERS)) {
      node.addBooks();
      String stale = node.addKey("old");
      node.cli.run("client api-key revoke " + stale).ok();
      String request = "client collection describe --url " + proxy.plainUrl;

      List<String> errors =
          Stream.generate(() -> node.cli.with("DEFRA_TOKEN", stale).run(request).error())
              .limit(45)
              .toList();

      assertThat(errors).anyMatch(error -> error.contains("too many failed logins"));
      node.cli.with("DEFRA_TOKEN", node.addKey("shop")).run(request).ok();
    }
  }

  /** The addresses are only text in a header. */
  @ParameterizedTest
  @CsvSource({
    "10.0.0.0/8, 127.0.0.1",
    "127.0.0.1, 10.1.1.1",
    "127.0.0.1 10.0.0.0/8 ::1, 203.0.113.9"
  })
  void givenAChainOfProxies_thenTheAuditLogHasTheLastAddressThatIsNotTrusted(
      String trusted, String address) throws Exception {
    try (var node = new ClosedNode(folder.resolve("node"), trusted.split(" "))) {
      node.send(
          "wrong", "GET", "/roles", "", "X-Forwarded-For", "192.0.2.1, 203.0.113.9:4711, 10.1.1.1");

      assertThat(node.audit()).last().returns(address, line -> line.get("address").asText());
    }
  }

  @Test
  @Timeout(60)
  void givenASubscription_thenItsEventsPassTheProxyAtOnce() throws Exception {
    try (var node = new ClosedNode(folder.resolve("node"));
        var proxy = new Nginx(folder.resolve("proxy"), node.node.url().toString(), HEADERS)) {
      node.addBooks();
      String key = node.addKey("shop");
      HttpRequest request =
          HttpRequest.newBuilder(URI.create(proxy.plainUrl + "/api/v0/graphql"))
              .header("Authorization", "Bearer " + key)
              .POST(
                  HttpRequest.BodyPublishers.ofString("{\"query\":\"subscription{Book{title}}\"}"))
              .build();

      try (Stream<String> lines =
          HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofLines()).body()) {
        node.addBook(key, "diary");

        assertThat(lines.filter(line -> line.contains("diary")).findFirst()).isPresent();
      }
    }
  }
}
