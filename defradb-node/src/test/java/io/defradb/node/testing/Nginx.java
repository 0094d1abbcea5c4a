package io.defradb.node.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.defradb.http.TestAuthority;
import io.defradb.testing.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** A real nginx on loopback, with a plain port and a TLS port for {@code localhost}. */
public final class Nginx implements AutoCloseable {
  private static final Path PROGRAM = Path.of("/usr/sbin/nginx");
  private static final String CONFIGURATION =
"""
daemon off; master_process off; pid nginx.pid; events {}
http {
  access_log off; client_max_body_size 0;
  client_body_temp_path tmp; proxy_temp_path tmp; fastcgi_temp_path tmp; uwsgi_temp_path tmp; scgi_temp_path tmp;
  server {
    listen 127.0.0.1:%d; listen 127.0.0.1:%d ssl;
    ssl_certificate server.pem; ssl_certificate_key server.pem;
    location / { proxy_pass %s; proxy_set_header Host $http_host; %s }
  }
}
""";

  public final String plainUrl;
  public final String secureUrl;

  /** The PEM file of the authority that has issued its certificate. */
  public final Path authorityFile;

  private final Process process;

  /** Starts the proxy, or skips the test if nginx is not installed. */
  public Nginx(Path folder, String upstream, String directives) throws Exception {
    assumeTrue(Files.isExecutable(PROGRAM), "nginx is not installed: run .ci/install");
    int plain = FreePorts.next();
    int secure = FreePorts.next();
    this.plainUrl = "http://127.0.0.1:" + plain;
    this.secureUrl = "https://localhost:" + secure;
    TestAuthority authority = TestAuthority.root();
    TestAuthority server = authority.server(TestAuthority.ec("secp256r1"));
    this.authorityFile =
        Files.writeString(
            Files.createDirectories(folder).resolve("ca.pem"), authority.certificatePem());
    Files.writeString(folder.resolve("server.pem"), server.certificatePem() + server.pkcs8());
    Files.writeString(
        folder.resolve("nginx.conf"), CONFIGURATION.formatted(plain, secure, upstream, directives));
    this.process =
        new ProcessBuilder(
                PROGRAM.toString(), "-p", folder + "/", "-c", "nginx.conf", "-e", "stderr")
            .redirectErrorStream(true)
            .redirectOutput(folder.resolve("log").toFile())
            .start();
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> !process.isAlive() || Files.exists(folder.resolve("nginx.pid")));
    assertThat(process.isAlive()).as(Files.readString(folder.resolve("log"))).isTrue();
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
