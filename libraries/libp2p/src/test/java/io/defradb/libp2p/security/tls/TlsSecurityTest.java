package io.defradb.libp2p.security.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.defradb.crypto.PrivateKey;
import io.defradb.error.DefraException;
import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.host.NetworkHost;
import io.defradb.libp2p.host.Stream;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.protocol.ping.Ping;
import io.defradb.libp2p.security.Security;
import io.defradb.libp2p.security.noise.NoiseSecurity;
import io.defradb.libp2p.testing.MemoryHosts;
import io.defradb.libp2p.testing.Received;
import io.defradb.libp2p.testing.TcpHosts;
import io.defradb.multiformats.Bytes;
import io.netty.handler.ssl.util.LazyX509Certificate;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.SecureRandom;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
class TlsSecurityTest {
  private static final String SINK = "/test/sink/1.0.0";

  private final TcpHosts hosts = new TcpHosts();

  @AfterEach
  void close() {
    hosts.close();
  }

  private static List<Security> tls(PrivateKey key) {
    return List.of(new TlsSecurity(key, new SecureRandom(), InstantSource.system()));
  }

  private static List<Security> both(PrivateKey key) {
    return List.of(
        new TlsSecurity(key, new SecureRandom(), InstantSource.system()),
        new NoiseSecurity(key, new SecureRandom()));
  }

  @Test
  void givenTwoHostsWithTls_whenConnected_thenMegabytesGoThroughAndPingsComeBack() {
    NetworkHost one = TcpHosts.listening(hosts.host("one", TlsSecurityTest::tls));
    NetworkHost two = hosts.host("two", TlsSecurityTest::tls);
    var received = new Received();
    two.handle(List.of(SINK), stream -> stream.read(received));
    TcpHosts.listening(two);
    Connection connection = TcpHosts.await(one.connect(TcpHosts.addresses(two)));
    byte[] much = new byte[3 << 20];
    new Random(1).nextBytes(much);
    Stream stream = TcpHosts.await(connection.open(List.of(SINK)));
    stream.write(Bytes.wrap(much));
    stream.closeWrite();
    await().until(received::hasEnded);
    assertThat(received.bytes()).isEqualTo(Bytes.wrap(much));
    assertThat(TcpHosts.await(new Ping(two, new Random(1)).ping(one.id()))).isPositive();
  }

  @Test
  void whenRehearsed_thenItAgreesWithItselfAndWithPeersAfterwards() {
    NetworkHost one =
        hosts.host(
            "one",
            key -> {
              var security = new TlsSecurity(key, new SecureRandom(), InstantSource.system());
              security.rehearse();
              return List.of(security);
            });
    NetworkHost two = TcpHosts.listening(hosts.host("two", TlsSecurityTest::tls));
    TcpHosts.await(one.connect(TcpHosts.addresses(two)));
    assertThat(TcpHosts.await(new Ping(one, new Random(1)).ping(two.id()))).isPositive();
  }

  @Test
  void givenNoRehearsalYet_whenDialled_thenNoiseIsSpokenAndTlsLater() {
    TlsSecurity[] tls = new TlsSecurity[1];
    NetworkHost one =
        TcpHosts.listening(
            hosts.host(
                "one",
                key -> {
                  List<Security> both = both(key);
                  tls[0] = (TlsSecurity) both.get(0);
                  return both;
                }));
    NetworkHost any = hosts.host("any", TlsSecurityTest::both);
    TcpHosts.await(any.connect(TcpHosts.addresses(one)));
    NetworkHost onlyTls = hosts.host("tls", TlsSecurityTest::tls);
    assertThatThrownBy(() -> TcpHosts.await(onlyTls.connect(TcpHosts.addresses(one))))
        .hasMessageContaining("protocols not supported");
    tls[0].rehearse();
    TcpHosts.await(onlyTls.connect(TcpHosts.addresses(one)));
  }

  @Test
  void givenOneSideWithNoiseOnly_whenConnected_thenTheyAgreeOnNoise() {
    NetworkHost one = TcpHosts.listening(hosts.host("one", TlsSecurityTest::both));
    NetworkHost two = TcpHosts.listening(hosts.host("two"));
    TcpHosts.await(one.connect(TcpHosts.addresses(two)));
    assertThat(TcpHosts.await(new Ping(one, new Random(1)).ping(two.id()))).isPositive();
  }

  @Test
  void givenAnotherPeerAtTheAddress_whenDialled_thenTheConnectionIsRefused() {
    NetworkHost one = TcpHosts.listening(hosts.host("one", TlsSecurityTest::tls));
    NetworkHost two = TcpHosts.listening(hosts.host("two", TlsSecurityTest::tls));
    PeerId other = PeerId.of(MemoryHosts.key("other").publicKey());
    assertThatThrownBy(() -> TcpHosts.await(one.connect(new PeerAddresses(other, two.addresses()))))
        .hasMessageContaining("peer id mismatch");
  }

  @Test
  void givenACertificate_whenRead_thenItIsThePeersAndNoChangedOneIs() throws Exception {
    PrivateKey key = MemoryHosts.key("one");
    X509Certificate own = endingInAnEvenByte(key);
    assertThat(PeerCertificate.verifiedPeer(own)).isEqualTo(PeerId.of(key.publicKey()));

    byte[] encoded = own.getEncoded();
    for (int at = 0; at < encoded.length; at++) {
      assertRefused(encoded, at, 1 << at % 8);
    }
    int unusedBits = encoded.length - own.getSignature().length - 1;
    for (int count = 1; count <= 7; count++) {
      assertRefused(encoded, unusedBits, count);
    }
  }

  /** Its issuer and subject are empty. */
  @Test
  void givenACertificateOfRustLibp2p_whenRead_thenItIsItsPeers() {
    byte[] encoded =
        Base64.getDecoder()
            .decode(
                "MIIBgzCCASmgAwIBAgIUVTHqCoj0vxFpCNR8xB/dT3nCotwwCgYIKoZIzj0EAwIwADAgFw03NTAxMDEw"
                    + "MDAwMDBaGA80MDk2MDEwMTAwMDAwMFowADBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IABL2FIzZ/"
                    + "l8URVagcUbu3cxMJkmyAeHgR0uIAWPNsacVULvGsp9Z4++5WHzNoCtNI0+2l8PlROVNRYNYmDHl+"
                    + "e8ejfzB9MHsGCisGAQQBg6JaAQEBAf8EajBoBCQIARIguDcPP+4bXIVfVmyL1/OZo+SL8iUegRIw"
                    + "2RhLpkqPYQoEQAsqd97BNPMiiyqQdPa4NAS9mwHhn19j5LwkHIdkX9oLNgWYbek33ZG0vx3Pztw1"
                    + "cOB8Z5Xq52/f5KC2FcypSw8wCgYIKoZIzj0EAwIDSAAwRQIgLaq2sQy5fNKYyHkqeFNjjyHpJbcZ"
                    + "r0DstyUoWjHblpsCIQC9rug6kXhT+WAHl2bo+PMeQwkK3iy3BplYLgpDYhCOgA==");
    var certificate = new LazyX509Certificate(encoded);
    PeerCertificate.requireValid(certificate, Instant.now());
    assertThat(PeerCertificate.verifiedPeer(certificate))
        .hasToString("12D3KooWNDTt17YjDKK7B8WjxWfTTBN2uyLoAG3YfVi9xjdpeiJu");
  }

  @Test
  void givenACertificate_whenItsTimeIsOverOrNotCome_thenItIsRefused() {
    Instant made = Instant.ofEpochSecond(1_700_000_000);
    X509Certificate own =
        PeerCertificate.make(MemoryHosts.key("one"), new SecureRandom(), made).certificate();
    for (Instant wrong : List.of(made, Instant.EPOCH, made.plus(Duration.ofDays(30_000)))) {
      assertThatCode(() -> PeerCertificate.requireValid(own, wrong)).doesNotThrowAnyException();
    }
    for (Instant other :
        List.of(Instant.EPOCH.minusSeconds(1), made.plus(Duration.ofDays(40_000)))) {
      assertThatThrownBy(() -> PeerCertificate.requireValid(own, other))
          .hasMessageContaining("expired or not valid yet");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "1.2.3.4:critical=0500, false",
    "1.2.3.4=0500, true",
    "KeyUsage:critical=digitalSignature, true"
  })
  void givenAnExtension_whenItIsUnknownAndCritical_thenTheCertificateIsRefused(
      String extension, boolean isValid, @TempDir Path folder) throws Exception {
    X509Certificate certificate = certificateWith(extension, folder.resolve("keys"));
    if (isValid) {
      assertThatCode(() -> PeerCertificate.requireValid(certificate, Instant.now()))
          .doesNotThrowAnyException();
    } else {
      assertThatThrownBy(() -> PeerCertificate.requireValid(certificate, Instant.now()))
          .hasMessageContaining("unknown critical extension");
    }
  }

  private static X509Certificate certificateWith(String extension, Path store) throws Exception {
    String keytool = Path.of(System.getProperty("java.home"), "bin", "keytool").toString();
    String arguments =
        "-genkeypair -keyalg EC -alias a -dname CN=a -storetype PKCS12 -storepass secret"
            + " -startdate -1H -keystore "
            + store
            + " -ext "
            + extension;
    List<String> command = new ArrayList<>(List.of(keytool));
    command.addAll(List.of(arguments.split(" ")));
    Process making = new ProcessBuilder(command).redirectErrorStream(true).start();
    String said = new String(making.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(making.waitFor()).as(said).isZero();
    KeyStore keys = KeyStore.getInstance(store.toFile(), "secret".toCharArray());
    return (X509Certificate) keys.getCertificate("a");
  }

  /**
   * Returns a certificate with an even last byte in its signature, so that dropping the last bit
   * does not change it.
   */
  private static X509Certificate endingInAnEvenByte(PrivateKey key) {
    while (true) {
      X509Certificate made =
          PeerCertificate.make(key, new SecureRandom(), Instant.ofEpochSecond(1_700_000_000))
              .certificate();
      byte[] signature = made.getSignature();
      if (signature[signature.length - 1] % 2 == 0) {
        return made;
      }
    }
  }

  private static void assertRefused(byte[] certificate, int at, int bits) throws Exception {
    byte[] changed = certificate.clone();
    changed[at] ^= (byte) bits;
    var factory = CertificateFactory.getInstance("X.509");
    X509Certificate forged;
    try {
      forged = (X509Certificate) factory.generateCertificate(new ByteArrayInputStream(changed));
    } catch (CertificateException unreadable) {
      return;
    }
    assertThatThrownBy(() -> PeerCertificate.verifiedPeer(forged))
        .as("byte %d, bits %d", at, bits)
        .isInstanceOf(DefraException.class);
  }
}
