package io.defradb.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.client.ClientSettings;
import io.defradb.client.DefraClient;
import io.defradb.client.NodeAnswer;
import io.defradb.client.TrustedCertificates;
import io.defradb.client.oneshot.OneShotClient;
import io.defradb.error.DefraException;
import io.defradb.http.tls.TlsSettings;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.TrustManagerFactory;
import org.assertj.core.api.Assertions;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class TlsTest {
  private static final Endpoint HELLO =
      TestServer.endpoint(TestServer.get("/hello"), call -> Response.text(200, "hello"));

  private static TestServer server(Path first, Path second) {
    return new TestServer(
        HttpSettings.of("127.0.0.1", 0, List.of(), List.of(), new TlsSettings(first, second)),
        HELLO);
  }

  private static Path resource(String name) {
    try {
      return Path.of(Objects.requireNonNull(TlsTest.class.getResource("/tls/" + name)).toURI());
    } catch (URISyntaxException impossible) {
      throw new IllegalStateException(impossible);
    }
  }

  private static HttpClient client(String protocol) throws Exception {
    KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
    trusted.load(null, null);
    try (InputStream certificate = TlsTest.class.getResourceAsStream("/tls/server.crt")) {
      trusted.setCertificateEntry(
          "server", CertificateFactory.getInstance("X.509").generateCertificate(certificate));
    }
    var managers = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    managers.init(trusted);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, managers.getTrustManagers(), null);
    var parameters = new SSLParameters();
    parameters.setProtocols(new String[] {protocol});
    return HttpClient.newBuilder().sslContext(context).sslParameters(parameters).build();
  }

  private static String get(HttpClient client, TestServer server) throws Exception {
    URI uri = URI.create("https://localhost:" + server.address().getPort() + "/api/v0/hello");
    return client
        .send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString())
        .body();
  }

  @ParameterizedTest
  @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
  void givenAPairInEitherOrder_whenQueriedOverTls_thenItAnswers(String protocol) throws Exception {
    try (var server = server(resource("server.crt"), resource("server.key"));
        var swapped = server(resource("server.key"), resource("server.crt"))) {
      assertThat(get(client(protocol), server)).isEqualTo("hello");
      assertThat(get(client(protocol), swapped)).isEqualTo("hello");
    }
  }

  @Test
  void givenAClient_whenItTrustsTheCertificate_thenItAsks_elseTheNodeIsNoneOfItsOwn()
      throws Exception {
    try (var server = server(resource("server.crt"), resource("server.key"))) {
      SSLContext trusting = TrustedCertificates.read(resource("server.crt"));
      assertThat(client(server, trusting).exchange("GET", "/api/v0/hello", null).text())
          .isEqualTo("hello");
      Assertions.assertThatThrownBy(
              () -> client(server, null).exchange("GET", "/api/v0/hello", null))
          .isInstanceOf(DefraException.class)
          .hasMessageContaining("no response from the node");
    }
  }

  @Test
  void givenACertificateForANameAlone_whenACommandAsksByThatName_thenItIsAnswered() {
    try (var server = server(resource("by-name.crt"), resource("by-name.key"))) {
      String url = "https://localhost:" + server.address().getPort();
      assertThat(sendRequest(url, resource("by-name.crt")).text()).isEqualTo("hello");
      Assertions.assertThatThrownBy(() -> sendRequest(url, resource("server.crt")))
          .hasMessageContaining("x509: certificate signed by unknown authority")
          .hasMessageContaining("SSL_CERT_FILE");
    }
  }

  private static NodeAnswer sendRequest(String url, Path trusted) {
    Duration wait = Duration.ofSeconds(30);
    return new OneShotClient(OneShotClient.parse(url), Map.of(), wait, wait, trusted)
        .send("GET", "/hello", Map.of(), null);
  }

  private static DefraClient client(TestServer server, @Nullable SSLContext trusted) {
    return new DefraClient(
        new ClientSettings(
            URI.create("https://localhost:" + server.address().getPort()),
            () -> "",
            Duration.ofSeconds(30),
            Duration.ofSeconds(30),
            trusted));
  }

  @Test
  void givenAFileWithoutACertificate_whenTrusted_thenItIsRefused() {
    Assertions.assertThatThrownBy(() -> TrustedCertificates.read(resource("server.key")))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void givenATlsPort_whenQueriedInPlainHttp_thenItSaysSo() throws IOException {
    try (var server = server(resource("server.crt"), resource("server.key"));
        RawClient client = server.connect()) {
      client.request("GET", "/api/v0/hello", "", "");
      assertThat(client.readAll())
          .startsWith("HTTP/1.0 400 Bad Request\r\n")
          .endsWith("\r\n\r\nClient sent an HTTP request to an HTTPS server.\n");
    }
  }

  @Test
  void givenAMissingFile_whenStarted_thenTheErrorNamesIt() {
    Assertions.assertThatThrownBy(() -> server(Path.of("/nope.crt"), Path.of("/nope.key")))
        .hasMessage("open /nope.crt: no such file or directory");
  }
}
