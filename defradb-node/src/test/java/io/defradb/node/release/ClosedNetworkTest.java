package io.defradb.node.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.defradb.client.ClientSettings;
import io.defradb.client.DefraClient;
import io.defradb.client.TrustedCertificates;
import io.defradb.http.TestAuthority;
import io.defradb.node.testing.Person;
import io.defradb.proxy.HttpProxy;
import io.defradb.testing.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * A hub behind nginx, under a path, and a real Squid with a password. Only Squid can resolve the
 * hub's name.
 */
@Tag("long")
class ClosedNetworkTest {
  private static final String NGINX =
      """
      daemon off; master_process off; pid nginx.pid; events {}
      http {
        access_log off;
        client_body_temp_path tmp; proxy_temp_path tmp; fastcgi_temp_path tmp; uwsgi_temp_path tmp; scgi_temp_path tmp;
        server {
          listen 127.0.0.1:%d ssl;
          ssl_certificate server.pem; ssl_certificate_key server.pem;
          location /defra/ {
            proxy_pass http://%s/;
            proxy_http_version 1.1;
            proxy_set_header Host $http_host;
            proxy_set_header Upgrade $http_upgrade;
            proxy_set_header Connection $http_connection;
            proxy_set_header X-Forwarded-For $proxy_add_x_forwarded_for;
          }
        }
      }
      """;

  private static final String SQUID =
      """
      http_port 127.0.0.1:%1$d
      %4$s
      hosts_file %2$s/squid.hosts
      dns_nameservers 127.0.0.1
      visible_hostname squid.test
      pid_filename none
      access_log none
      cache_log /dev/null
      cache deny all
      pinger_enable off
      auth_param basic program /usr/lib/squid/basic_ncsa_auth %2$s/passwords
      acl users proxy_auth REQUIRED
      acl hub port %3$d
      http_access allow users hub
      http_access deny all
      """;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  private final int hubPort = FreePorts.next();
  private final int proxyPort = FreePorts.next();
  private final String url = "https://hub.test:" + hubPort + "/defra";
  private String proxyHost = "127.0.0.1";
  private Path authority;

  @BeforeEach
  void writeFiles() throws Exception {
    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxr-xr-x"));
    TestAuthority root = TestAuthority.root();
    TestAuthority server = root.server("hub.test");
    authority = Files.writeString(folder.resolve("ca.pem"), root.certificatePem());
    Files.writeString(folder.resolve("server.pem"), server.certificatePem() + server.pkcs8());
    Files.writeString(folder.resolve("hosts"), "127.0.0.1 localhost\n");
    Files.writeString(folder.resolve("squid.hosts"), "127.0.0.1 hub.test\n");
    Files.writeString(folder.resolve("passwords"), "ann:$apr1$abcdefgh$M2T3erDstkD7SsE2QQnfH0\n");
  }

  private Daemon nginx(NodeProcess hub) throws IOException {
    return nginx(hub, "");
  }

  private Daemon nginx(NodeProcess hub, String directives) throws IOException {
    Files.writeString(
        folder.resolve("nginx.conf"),
        NGINX
            .formatted(hubPort, hub.host())
            .replace("proxy_http_version", directives + " proxy_http_version"));
    return new Daemon(
        folder.resolve("nginx.log"),
        hubPort,
        "/usr/sbin/nginx",
        "-p",
        folder + "/",
        "-c",
        "nginx.conf",
        "-e",
        "stderr");
  }

  private Daemon squid(SiteNetwork site) throws IOException {
    proxyHost = site.gatewayAddress;
    return squid();
  }

  private Daemon squid() throws IOException {
    Path file =
        Files.writeString(
            folder.resolve("squid.conf"),
            SQUID.formatted(
                proxyPort,
                folder,
                hubPort,
                proxyHost.equals("127.0.0.1") ? "" : "http_port " + proxyHost + ":" + proxyPort));
    return new Daemon(
        folder.resolve("squid.log"),
        proxyPort,
        "/usr/sbin/squid",
        "-N",
        "-d",
        "1",
        "-n",
        "test" + proxyPort,
        "-f",
        file.toString());
  }

  private String proxy(String password) {
    return "http://ann:" + password + "@" + proxyHost + ":" + proxyPort;
  }

  private Map<String, String> environment(String password) {
    return Map.of(
        "HTTPS_PROXY",
        proxy(password),
        "SSL_CERT_FILE",
        authority.toString(),
        "JAVA_TOOL_OPTIONS",
        "-Djdk.net.hosts.file=" + folder.resolve("hosts"));
  }

  private static ConditionFactory soon() {
    return await().atMost(Duration.ofMinutes(2));
  }

  /** The directive is half of nginx's default, and the timeout of other load balancers. */
  @Test
  void givenAQuietLink_whenTheProxyClosesIdleConnectionsAfterThirtySeconds_thenTheLinkStays()
      throws Exception {
    try (var hub = new NodeProcess(folder.resolve("hub"));
        var device = new NodeProcess(folder.resolve("device"));
        var nginx = nginx(hub, "proxy_read_timeout 30s; access_log closed.log;");
        var squid = squid()) {
      hub.start("--no-mdns", "--peers-on-api");
      hub.sendText(
          Person.NOBODY,
          "POST",
          "/fleet/apply",
          "{name: plants, hubs: [{name: hub, address: '%s'}], schema: 'type Note { text: String }'}"
              .formatted(url));
      String token =
          hub.send("POST", "/fleet/invite", "{'name':'pi','role':'device'}").get("token").asText();
      device.environment.putAll(environment("s3cret"));
      device.start("--no-mdns", "--peer-ca-file", authority.toString(), "--join", token);
      FleetFile.awaitState(hub, "pi", "ok");
      Path closed = folder.resolve("closed.log"); // nginx logs a WebSocket when it ends
      String before = Files.readString(closed);

      await()
          .during(Duration.ofSeconds(100))
          .atMost(Duration.ofSeconds(110))
          .until(() -> Files.readString(closed).equals(before));
      exchange(device, hub, "after the silence");
    }
  }

  private static void exchange(NodeProcess from, NodeProcess to, String text) throws Exception {
    from.create(Person.NOBODY, "Note", "text:'" + text + "'");
    soon()
        .untilAsserted(
            () -> assertThat(to.graphql("{Note{text}}").findValuesAsText("text")).contains(text));
  }

  @Test
  void givenADeviceWhoseOnlyWayOutIsAProxy_thenItJoinsAndSyncsAcrossRestartsOfBothProxies()
      throws Exception {
    try (var site = new SiteNetwork();
        var hub = new NodeProcess(folder.resolve("hub"));
        var device = new NodeProcess(folder.resolve("device"));
        var nginx = nginx(hub);
        var squid = squid(site)) {
      device.moveTo(site);
      device.environment.put("DEFRA_API_ALLOW_ANONYMOUS", "true"); // the test calls from outside
      hub.start("--no-mdns", "--peers-on-api");
      String yaml =
          "{name: plants, hubs: [{name: hub, address: '%s'}], schema: 'type Note { text: String }'}"
              .formatted(url);
      long number = hub.sendText(Person.NOBODY, "POST", "/fleet/plan", yaml).get("number").asLong();
      hub.sendText(Person.NOBODY, "POST", "/fleet/apply?number=" + number, yaml);
      String invitation =
          "{'name':'pi','role':'device','labels':{},'uses':1,'lifetimeSeconds':3600}";
      String token = hub.send("POST", "/fleet/invite", invitation).get("token").asText();

      device.environment.putAll(environment("wrong"));
      device.start("--no-mdns", "--peer-ca-file", authority.toString(), "--join", token);
      soon()
          .untilAsserted(() ->
              assertThat(device.get("/fleet/status").toString())
                  .contains(proxyHost + ":" + proxyPort + " rejects the user or the password"));
      device.stop();
      device.environment.putAll(environment("s3cret"));
      device.start("--no-mdns", "--peer-ca-file", authority.toString(), "--join", token);
      FleetFile.awaitState(hub, "pi", "ok");
      exchange(device, hub, "up");

      squid.close();
      soon()
          .untilAsserted(() ->
              assertThat(device.get("/fleet/status").toString())
                  .contains(proxyHost + ":" + proxyPort + " is unavailable"));
      squid.start();
      exchange(hub, device, "down");
      nginx.close();
      nginx.start();
      exchange(device, hub, "again");
      assertThat(Files.readString(folder.resolve("device.log"))).doesNotContain("s3cret");
    }
  }

  @Test
  void givenAProxy_thenCommandsAndClientsPassItOrNameItsRefusal() throws Exception {
    try (var hub = new NodeProcess(folder.resolve("hub"));
        var nginx = nginx(hub);
        var squid = squid()) {
      hub.start("--no-p2p", "--trusted-proxies", "127.0.0.1");
      hub.addSchema("type Note { text: String }");
      assertThat(command("s3cret")).contains("\"Note\": []");
      assertThat(command("wrong")).contains("rejects the user or the password (status 407)");
      assertThat(client("s3cret").changesInfo().has("feedId")).isTrue();
      assertThatThrownBy(() -> client("wrong").changesInfo())
          .hasMessageContaining("rejects the user or the password");
    }
  }

  private String command(String password) throws IOException {
    ProcessBuilder builder =
        NodeProcess.command(
            List.of(
                "client",
                "query",
                "--rootdir",
                folder.resolve("none").toString(),
                "--url",
                url,
                "{Note{text}}"));
    builder.redirectErrorStream(true).environment().putAll(environment(password));
    builder.environment().put("DEFRA_TOKEN", hubKey());
    return new String(builder.start().getInputStream().readAllBytes(), StandardCharsets.UTF_8);
  }

  private String hubKey() throws IOException {
    return Files.readString(folder.resolve("hub/admin.key"));
  }

  private DefraClient client(String password) throws IOException {
    String key = hubKey();
    Duration timeout = Duration.ofSeconds(30);
    return new DefraClient(
        new ClientSettings(
            URI.create(url),
            () -> key,
            timeout,
            timeout,
            TrustedCertificates.read(authority),
            HttpProxy.parse(proxy(password), "")));
  }
}
