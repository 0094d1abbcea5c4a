package io.defradb.cli.start;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.defradb.cli.Main;
import io.defradb.client.TrustedCertificates;
import io.defradb.testing.FreePorts;
import io.defradb.testing.JavaCommand;
import io.defradb.testing.Pebble;
import io.defradb.testing.Programs;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.cert.CertPathValidator;
import java.security.cert.CertificateFactory;
import java.security.cert.PKIXParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node that is started with {@code --tls-domain} serves its clients across renewals. */
@Tag("long")
class AcmeNodeTest {
  /** Includes the backoff after a certificate that a busy machine has received late. */
  private static final Duration PATIENCE = Duration.ofMinutes(3);

  private final int httpPort = FreePorts.next();
  private final int webSocketPort = FreePorts.next();

  @TempDir Path folder;

  @Test
  void givenClients_whenTheCertificateIsRenewedAndTheAuthorityStops_thenTheyKeepWorking()
      throws Exception {
    try (var programs = new Programs(folder, Map.of())) {
      X509Certificate root;
      try (var pebble = new Pebble(folder.resolve("pebble"), Duration.ofSeconds(10))) {
        root = root(pebble);
        programs.start("node", "", command(pebble));
        await()
            .untilAsserted(() ->
                assertThat(programs.read("node.err")).contains("https://127.0.0.1:" + httpPort));
        try (SSLSocket lasting = connect(httpPort)) {
          X509Certificate first = served(httpPort, root);
          await()
              .atMost(PATIENCE)
              .until(() -> {
                assertHealthy(lasting);
                return !served(httpPort, root).equals(first);
              });
          assertHealthy(lasting);
          assertThat(served(webSocketPort, root).getNotAfter()).isAfter(first.getNotAfter());
        }
      }
      await().atMost(PATIENCE).until(() -> metric("defradb_tls_renewal_failures_total") > 0);
      X509Certificate kept = served(httpPort, root);
      assertThat(served(webSocketPort, root)).isEqualTo(kept);
      assertThat(metric("defradb_tls_certificate_expiry_seconds"))
          .isEqualTo(kept.getNotAfter().getTime() / 1e3);
    }
  }

  private List<String> command(Pebble pebble) {
    var command = JavaCommand.running(Main.class, "-XX:TieredStopAtLevel=1");
    command.addAll(
        Programs.words("start --store memory --no-keyring --no-mdns --tls-domain db.test"));
    command.add("--url=127.0.0.1:" + httpPort);
    command.add("--p2paddr=/ip4/127.0.0.1/tcp/" + webSocketPort + "/tls/ws");
    command.addAll(pebble.flags());
    return command;
  }

  private static X509Certificate root(Pebble pebble) throws Exception {
    var client =
        HttpClient.newBuilder()
            .sslContext(TrustedCertificates.read(pebble.serverCertificate()))
            .build();
    try (InputStream pem =
        client
            .send(
                HttpRequest.newBuilder(pebble.root()).build(),
                HttpResponse.BodyHandlers.ofInputStream())
            .body()) {
      return (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(pem);
    }
  }

  /**
   * Returns the certificate of a port. It verifies the chain as of the time of issue, because a
   * busy machine can pause for longer than the certificate's lifetime.
   */
  private static X509Certificate served(int port, X509Certificate root) throws Exception {
    try (SSLSocket socket = connect(port)) {
      var chain = List.of(socket.getSession().getPeerCertificates());
      var leaf = (X509Certificate) chain.get(0);
      var rules = new PKIXParameters(Set.of(new TrustAnchor(root, null)));
      rules.setRevocationEnabled(false);
      rules.setDate(leaf.getNotBefore());
      CertPathValidator.getInstance("PKIX")
          .validate(CertificateFactory.getInstance("X.509").generateCertPath(chain), rules);
      assertThat(leaf.getSubjectAlternativeNames()).containsExactly(List.of(2, "db.test"));
      return leaf;
    }
  }

  private static SSLSocket connect(int port) throws Exception {
    var context = SSLContext.getInstance("TLS");
    context.init(null, InsecureTrustManagerFactory.INSTANCE.getTrustManagers(), null);
    var socket = (SSLSocket) context.getSocketFactory().createSocket("127.0.0.1", port);
    socket.setSoTimeout(60_000);
    socket.startHandshake();
    return socket;
  }

  private static void assertHealthy(Socket socket) throws IOException {
    send(socket, "GET /health-check HTTP/1.1\r\nHost: db.test\r\n\r\n");
    var response = new StringBuilder();
    while (response.indexOf("Healthy") < 0) {
      int next = socket.getInputStream().read();
      assertThat(next).as("the connection is open after %s", response).isNotNegative();
      response.append((char) next);
    }
  }

  private double metric(String name) throws Exception {
    try (SSLSocket socket = connect(httpPort)) {
      send(socket, "GET /metrics HTTP/1.1\r\nHost: db.test\r\nConnection: close\r\n\r\n");
      String page = new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      String line = page.lines().filter(it -> it.startsWith(name)).findAny().orElseThrow();
      return Double.parseDouble(line.substring(name.length()));
    }
  }

  private static void send(Socket socket, String request) throws IOException {
    socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
  }
}
