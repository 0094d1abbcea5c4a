package io.defradb.system.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.defradb.crypto.KeyType;
import io.defradb.http.login.LoginSettings;
import io.defradb.node.DefraNode;
import io.defradb.node.NodeConfig;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;
import org.openqa.selenium.support.ui.WebDriverWait;

/**
 * Requests that pages of other sites can send to a node through the browser of a user with access
 * to it. Each name below {@code .test} resolves to this machine, as if its owner had configured it
 * that way.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@EnabledIf(value = "isBrowserThere", disabledReason = "no Chromium with its driver")
@Tag("slow")
class OtherSitesTest {
  private static final String COUNT = "{\"query\":\"{_count(Note: {})}\"}";

  private Path home;
  private ChromeDriver browser;

  static boolean isBrowserThere() {
    return ConsoleTest.isBrowserThere();
  }

  @BeforeAll
  void open(@TempDir Path folder) {
    home = folder;
    var options = new ChromeOptions();
    options.setBinary("/usr/bin/chromium");
    options.addArguments(
        "--headless=new",
        "--no-sandbox",
        "--disable-gpu",
        "--disable-quic",
        "--no-first-run",
        "--disable-background-networking",
        "--disable-features=HttpsUpgrades",
        "--ignore-certificate-errors",
        "--host-resolver-rules=MAP *.test 127.0.0.1",
        "--user-data-dir=" + home.resolve("browser"));
    browser =
        new ChromeDriver(
            new ChromeDriverService.Builder()
                .usingDriverExecutable(Path.of("/usr/bin/chromedriver").toFile())
                .build(),
            options);
  }

  @AfterAll
  void close() {
    browser.quit();
  }

  private DefraNode start(boolean isSecure) throws Exception {
    Path root = Files.createTempDirectory(home, "node");
    NodeConfig.Tls tls = isSecure ? certificate(root, "db.test") : null;
    return DefraNode.start(config(root, tls, isSecure ? List.of() : List.of("db.test")));
  }

  private static NodeConfig config(
      Path root, NodeConfig.@Nullable Tls tls, List<String> allowedHosts) {
    return new NodeConfig(
        root,
        new NodeConfig.Api(
            "127.0.0.1",
            0,
            List.of(),
            tls,
            true,
            allowedHosts,
            NodeConfig.Api.QUERY_TIMEOUT,
            null,
            List.of(),
            LoginSettings.OPTIONAL,
            null,
            NodeConfig.Api.SLOW_QUERY),
        new NodeConfig.Store(true, root.resolve("data"), false, NodeConfig.Durability.OS),
        new NodeConfig.Keys(null, true, KeyType.SECP256K1),
        new NodeConfig.Net(
            false, List.of(), List.of(), false, false, false, List.of(Duration.ofSeconds(1))),
        new NodeConfig.Acp(false, "none", null),
        5,
        true,
        null);
  }

  /** Creates a self-signed certificate for {@code name} with the JDK's keytool. */
  private static NodeConfig.Tls certificate(Path folder, String name) throws Exception {
    Path store = folder.resolve("store.p12");
    int code =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString(),
                "-genkeypair",
                "-alias",
                "node",
                "-keyalg",
                "EC",
                "-dname",
                "CN=" + name,
                "-ext",
                "san=dns:" + name,
                "-storetype",
                "PKCS12",
                "-storepass",
                "secret",
                "-keystore",
                store.toString())
            .redirectErrorStream(true)
            .redirectOutput(folder.resolve("keytool.log").toFile())
            .start()
            .waitFor();
    assertThat(code).isZero();
    KeyStore keys = KeyStore.getInstance("PKCS12");
    try (InputStream in = new ByteArrayInputStream(Files.readAllBytes(store))) {
      keys.load(in, "secret".toCharArray());
    }
    return new NodeConfig.Tls(
        pem(folder, "CERTIFICATE", keys.getCertificate("node").getEncoded()),
        pem(folder, "PRIVATE KEY", keys.getKey("node", "secret".toCharArray()).getEncoded()));
  }

  private static Path pem(Path folder, String kind, byte[] der) throws Exception {
    String text =
        "-----BEGIN %s-----%n%s%n-----END %s-----%n"
            .formatted(kind, Base64.getMimeEncoder().encodeToString(der), kind);
    return Files.writeString(folder.resolve(kind.replace(' ', '-') + ".pem"), text);
  }

  /** Starts a site with one page. */
  private static HttpServer site(String page) throws Exception {
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          byte[] body = page.getBytes(StandardCharsets.UTF_8);
          exchange.getResponseHeaders().add("Content-Type", "text/html");
          exchange.sendResponseHeaders(200, body.length);
          exchange.getResponseBody().write(body);
          exchange.close();
        });
    server.start();
    return server;
  }

  /** Returns the response, with its status, that a page of the node's own origin gets. */
  private String fetch(String body) {
    return (String)
        browser.executeAsyncScript(
            """
            const done = arguments[arguments.length - 1];
            fetch('/api/v0/graphql', { method: 'POST', body: arguments[0] })
              .then(async answer => done(answer.status + ' ' + await answer.text()));
            """,
            body);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void givenAnImageThatIsAMutation_whenAnotherSiteShowsIt_thenNothingIsWritten(boolean isSecure)
      throws Exception {
    try (DefraNode node = start(isSecure)) {
      String own = (isSecure ? "https" : "http") + "://db.test:" + node.httpAddress().getPort();
      browser.get(own + "/");
      String type = "type Note { title: String }";
      assertThat(
              browser.executeAsyncScript(
                  "const done = arguments[1]; fetch('/api/v0/schema', {method: 'POST', body:"
                      + " arguments[0]}).then(answer => done(answer.status))",
                  type))
          .isEqualTo(200L);
      String mutation = "mutation{create_Note(input:{title:%22x%22}){title}}";
      String image = own + "/api/v0/graphql?query=" + mutation;
      for (String policy : List.of("unsafe-url", "no-referrer")) {
        HttpServer site =
            site(
                "<img referrerpolicy="
                    + policy
                    + " src='"
                    + image
                    + "' onerror=\"document.title='ended'\">");
        try {
          browser.get("http://other.test:" + site.getAddress().getPort() + "/");
          new WebDriverWait(browser, Duration.ofMinutes(1))
              .until(driver -> driver.getTitle().equals("ended"));
        } finally {
          site.stop(0);
        }
      }
      browser.get(own + "/");
      assertThat(fetch(COUNT)).startsWith("200 ").contains("\"_count\":0");
      assertThat(fetch("{\"query\":\"mutation{create_Note(input:{}){title}}\"}"))
          .startsWith("200 ")
          .contains("create_Note");
      assertThat(fetch(COUNT)).contains("\"_count\":1");
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void givenANameThatAnotherPointedHere_whenAPageOfItAsks_thenItReadsNothing(boolean isSecure)
      throws Exception {
    try (DefraNode node = start(isSecure)) {
      String scheme = isSecure ? "https" : "http";
      browser.get(scheme + "://other.test:" + node.httpAddress().getPort() + "/");
      assertThat(browser.getPageSource()).contains("--allowed-hosts");
      assertThat(fetch(COUNT)).startsWith("403 ").contains("--allowed-hosts");
    }
  }
}
