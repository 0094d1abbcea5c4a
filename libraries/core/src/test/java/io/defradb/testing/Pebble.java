package io.defradb.testing;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Runs Pebble, the test authority of Let's Encrypt, on loopback. Its own DNS server resolves every
 * name to 127.0.0.1.
 */
public final class Pebble implements AutoCloseable {
  private final int port = FreePorts.next();
  private final int managementPort = FreePorts.next();
  private final int challengePort = FreePorts.next();
  private final Path folder;
  private final Programs programs;

  /** Starts the servers, or skips the test if they are not installed. */
  public Pebble(Path folder, Duration certificateLifetime) throws Exception {
    Programs.assumeInstalled("pebble", "pebble-challtestsrv", "openssl");
    this.folder = folder;
    this.programs = new Programs(folder, Map.of("PEBBLE_VA_NOSLEEP", "1"));
    try {
      start(certificateLifetime);
    } catch (Exception | AssertionError failure) {
      close();
      throw failure;
    }
  }

  private void start(Duration lifetime) throws Exception {
    programs
        .run(
            "",
            Programs.words(
                "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=ca"
                    + " -addext subjectAltName=IP:127.0.0.1 -keyout server.key -out server.crt"))
        .successfulOutput();
    Files.writeString(
        folder.resolve("pebble.json"),
        """
        {"pebble": {"listenAddress": "127.0.0.1:%s", "managementListenAddress": "127.0.0.1:%s",
          "certificate": "server.crt", "privateKey": "server.key", "httpPort": %s,
          "certificateValidityPeriod": %4$s, "profiles": {"default": {"validityPeriod": %4$s}}}}
        """
            .formatted(port, managementPort, challengePort, lifetime.toSeconds()));
    int dnsPort = FreePorts.next();
    String dns = "127.0.0.1:" + dnsPort;
    var resolver =
        new ArrayList<>(
            Programs.words("pebble-challtestsrv -defaultIPv6= -http01= -https01= -tlsalpn01="));
    resolver.addAll(List.of("-management=127.0.0.1:0", "-dns01=" + dns));
    if (programs.run("", Programs.words("pebble-challtestsrv -h")).err().contains("-doh")) {
      resolver.add("-doh="); // only newer versions have this server
    }
    programs.start("dns", "", resolver);
    programs.start("pebble", "", Programs.words("pebble -config pebble.json -dnsserver " + dns));
    for (int listening : List.of(dnsPort, port, managementPort)) {
      await().ignoreExceptions().untilAsserted(() -> new Socket("127.0.0.1", listening).close());
    }
  }

  public URI directory() {
    return URI.create("https://127.0.0.1:" + port + "/dir");
  }

  /** Returns the URL of the root of the issued certificates. */
  public URI root() {
    return URI.create("https://127.0.0.1:" + managementPort + "/roots/0");
  }

  /** Returns the self-signed certificate of Pebble's own servers. */
  public Path serverCertificate() {
    return folder.resolve("server.crt");
  }

  public Path serverKey() {
    return folder.resolve("server.key");
  }

  /** Returns the port that Pebble uses instead of port 80. */
  public int challengePort() {
    return challengePort;
  }

  /** Returns the flags with which a node uses this authority. */
  public List<String> flags() {
    return List.of(
        "--acme-directory=" + directory(),
        "--acme-ca-file=" + serverCertificate(),
        "--acme-http-address=127.0.0.1:" + challengePort,
        "--tls-accept-terms");
  }

  public long countOrders() throws IOException {
    return programs.read("pebble.out").lines().filter(it -> it.contains("Added order")).count();
  }

  @Override
  public void close() {
    programs.close();
  }
}
