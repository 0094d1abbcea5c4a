package io.defradb.http.acme;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.defradb.engine.DaemonThreads;
import io.defradb.http.tls.TlsContext;
import io.defradb.http.tls.TlsSettings;
import io.defradb.testing.FreePorts;
import io.defradb.testing.Pebble;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Certificates come from Pebble, at times that a manual clock decides. */
@Tag("long")
class CertificateRenewalTest {
  @TempDir static Path authority;
  @AutoClose private static Pebble pebble;

  @TempDir Path folder;
  private Instant now = Instant.now();
  private long earlierOrders;

  @BeforeAll
  static void start() throws Exception {
    pebble = new Pebble(authority, Duration.ofDays(90));
  }

  @BeforeEach
  void countEarlierOrders() throws IOException {
    earlierOrders = pebble.countOrders();
  }

  @Test
  void givenAStoredCertificate_whenTheNodeRestarts_thenItIsUsedForTwoThirdsOfItsLifetime()
      throws Exception {
    AcmeSettings settings = settings("db.test");
    open(settings);
    X509Certificate first = stored(settings).certificate();
    CertificateRenewal renewal = open(settings);

    now = now.plus(Duration.ofDays(59));
    assertThat(renewal.renewIfDue()).isFalse();
    now = now.plus(Duration.ofDays(2));
    assertThat(renewal.renewIfDue()).isTrue();
    assertThat(renewal.renewIfDue()).as("a clock that is ahead causes no loop").isFalse();

    assertThat(orders()).isEqualTo(2);
    assertThat(stored(settings).certificate().getPublicKey()).isNotEqualTo(first.getPublicKey());
    for (Path file : List.of(settings.certificateFile(), settings.accountFile())) {
      assertThat(Files.getPosixFilePermissions(file))
          .isEqualTo(PosixFilePermissions.fromString("rw-------"));
    }
  }

  @Test
  void givenOtherNamesOrADamagedFile_thenANewCertificateIsObtained() throws Exception {
    open(settings("db.test"));
    AcmeSettings more = settings("Bücher.test", "db.test");
    open(more);
    Files.writeString(more.certificateFile(), "damaged");
    open(more);

    assertThat(orders()).isEqualTo(3);
    assertThat(stored(more).names()).containsExactlyInAnyOrder("db.test", "xn--bcher-kva.test");
  }

  @Test
  void givenAFailingRenewal_thenTheCertificateStaysUntilARetrySucceeds() throws Exception {
    AcmeSettings settings = settings("db.test");
    CertificateRenewal renewal = open(settings);
    X509Certificate first = stored(settings).certificate();
    var pauses = new ArrayList<Long>();
    try (var other = new ServerSocket()) {
      other.bind(settings.challengeAddress());
      for (int i = 0; i < 3; i++) {
        now = renewal.nextAttempt();
        assertThat(renewal.renewIfDue()).isFalse();
        pauses.add(Duration.between(now, renewal.nextAttempt()).toSeconds());
      }
    }
    assertThat(pauses).containsExactly(5L, 10L, 20L);
    assertThat(renewal.failures()).isEqualTo(3);
    assertThat(stored(settings).certificate()).isEqualTo(first);

    now = renewal.nextAttempt();
    assertThat(renewal.renewIfDue()).isTrue();
    assertThat(stored(settings).certificate()).isNotEqualTo(first);
  }

  @Test
  void givenAnUnreachableNode_whenItIsRestartedForAnHour_thenItSendsFourOrders() throws Exception {
    AcmeSettings unreachable = settings(pebble.directory(), FreePorts.next(), "db.test");
    for (int i = 0; i < 360; i++) {
      assertThatThrownBy(() -> open(unreachable))
          .hasMessageContainingAll("could not validate db.test", "refused", "RetryAfter");
      now = now.plusSeconds(10);
    }
    assertThat(orders()).isEqualTo(4);

    now = now.plus(Duration.ofMinutes(5));
    open(settings("db.test"));
    assertThat(unreachable.attemptsFile()).doesNotExist();
  }

  /** Pebble has no rate limits, so another server sends the response. */
  @ParameterizedTest
  @ValueSource(ints = {429, 503})
  void givenRetryAfter_thenNoRequestIsSentBeforeThatTime(int status) throws Exception {
    var tls =
        (JdkSslContext)
            SslContextBuilder.forServer(
                    pebble.serverCertificate().toFile(), pebble.serverKey().toFile())
                .sslProvider(SslProvider.JDK)
                .build();
    var requests = new AtomicInteger();
    var server = HttpsServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    server.setHttpsConfigurator(new HttpsConfigurator(tls.context()));
    server.createContext(
        "/",
        exchange -> {
          requests.incrementAndGet();
          exchange.getResponseHeaders().add("Retry-After", "86400");
          exchange.sendResponseHeaders(status, -1);
          exchange.close();
        });
    server.start();
    try {
      URI directory = URI.create("https://127.0.0.1:" + server.getAddress().getPort());
      AcmeSettings settings = settings(directory, pebble.challengePort(), "db.test");
      var counts = new ArrayList<Integer>();
      for (int hours : List.of(0, 23, 2)) {
        now = now.plus(Duration.ofHours(hours));
        assertThatThrownBy(() -> open(settings)).hasMessageContaining("HTTP " + status);
        counts.add(requests.get());
      }
      assertThat(counts).containsExactly(1, 1, 2);
    } finally {
      server.stop(0);
    }
  }

  private long orders() throws IOException {
    return pebble.countOrders() - earlierOrders;
  }

  private CertificateRenewal open(AcmeSettings settings) {
    return CertificateRenewal.open(settings, () -> now, new DaemonThreads("acme"));
  }

  private AcmeSettings settings(String... domains) {
    return settings(pebble.directory(), pebble.challengePort(), domains);
  }

  private AcmeSettings settings(URI directory, int port, String... domains) {
    return new AcmeSettings(
        folder,
        List.of(domains),
        "ops" + domains.length + "@db.test",
        directory,
        pebble.serverCertificate(),
        new InetSocketAddress("127.0.0.1", port));
  }

  private static TlsContext stored(AcmeSettings settings) {
    return new TlsContext(new TlsSettings(settings.certificateFile(), settings.certificateFile()));
  }
}
