package io.defradb.node.login;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.client.ClientSettings;
import io.defradb.client.DefraClient;
import io.defradb.crypto.KeyType;
import io.defradb.http.login.ApiKey;
import io.defradb.http.login.LoginSettings;
import io.defradb.identity.BearerTokens;
import io.defradb.node.DefraNode;
import io.defradb.node.NodeConfig;
import io.defradb.node.testing.BackedUpNode;
import io.defradb.node.testing.Person;
import io.defradb.node.testing.TestNodes;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Requests of other machines arrive as from a reverse proxy on loopback. */
@Tag("slow")
class OtherMachinesTest {
  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private static final String TYPES = "/api/v0/collections";

  @TempDir Path root;

  private static DefraNode start(NodeConfig base, @Nullable String key) {
    var logins =
        new LoginSettings(false, Duration.ZERO, null, null, List.of("127.0.0.1"), false, key);
    return DefraNode.start(
        new NodeConfig(
            base.rootDirectory(),
            base.api().with(logins, null),
            base.store(),
            base.keys(),
            base.net(),
            base.acp(),
            5,
            true,
            null));
  }

  private DefraNode startOnDisk(@Nullable String key) {
    return start(TestNodes.config(root, false, null, 0), key);
  }

  private static HttpResponse<String> send(
      DefraNode node, String login, String method, String path, String body) throws Exception {
    var request =
        HttpRequest.newBuilder(URI.create(node.url() + path))
            .method(method, HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')))
            .header("X-Forwarded-For", "192.0.2.2");
    return HTTP.send(
        (login.isEmpty() ? request : request.header("Authorization", login)).build(),
        HttpResponse.BodyHandlers.ofString());
  }

  private static int status(DefraNode node, String login, String path) throws Exception {
    return send(node, login, "GET", path, "").statusCode();
  }

  private String keyInFile() throws Exception {
    return Files.readString(root.resolve("admin.key")).strip();
  }

  private static String newKey(DefraNode node, String login, String body) throws Exception {
    String response = send(node, login, "POST", "/api/v0/api-keys", body).body();
    return BackedUpNode.JSON.readTree(response).get("key").asText();
  }

  @Test
  void givenNoSettings_whenAStrangerCalls_thenItGetsOnlyTheHealthCheck() throws Exception {
    try (DefraNode node = DefraNode.builder().withConsole().start()) {
      String token =
          BearerTokens.mint(
              Person.make(KeyType.SECP256K1).identity(),
              node.url().getAuthority(),
              Instant.now(),
              Duration.ofHours(1));

      assertThat(status(node, "", "/health-check")).isEqualTo(200);
      for (String path : List.of("/", "/metrics", "/openapi.json", TYPES)) {
        assertThat(status(node, "", path)).as(path).isEqualTo(401);
        assertThat(status(node, token, path)).as(path).isEqualTo(403);
      }
      assertThat(TestNodes.sendRequest(node, "GET", TYPES, "").statusCode()).isEqualTo(200);
      assertThat(node.administratorKey()).isEmpty();
    }
  }

  /** Node.js sends Accept-Language, as a page does whose host name was rebound to the node. */
  @Test
  void givenAnUnknownHostName_whenAProgramReadsLikeAPage_thenItNeedsAKey() throws Exception {
    try (DefraNode node = startOnDisk(null)) {
      String token =
          BearerTokens.mint(
              Person.make(KeyType.SECP256K1).identity(),
              "db.example",
              Instant.now(),
              Duration.ofHours(1));

      assertThat(readByName(node, keyInFile())).startsWith("HTTP/1.1 200");
      assertThat(readByName(node, token)).startsWith("HTTP/1.1 403").contains("--allowed-hosts");
    }
  }

  private static String readByName(DefraNode node, String token) throws Exception {
    String request =
        "GET %s HTTP/1.1\r\nHost: db.example\r\nAccept-Language: *\r\nAuthorization: Bearer %s\r\nConnection: close\r\n\r\n";
    try (var socket = new Socket(node.url().getHost(), node.url().getPort())) {
      socket
          .getOutputStream()
          .write(request.formatted(TYPES, token).getBytes(StandardCharsets.UTF_8));
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  @Test
  void givenAWrongKey_whenAnotherMachineCalls_thenTheResponseSaysSo() throws Exception {
    try (DefraNode node = startOnDisk(null)) {
      assertThat(send(node, "Bearer undefined", "GET", TYPES, "").body())
          .contains("key or token is wrong");
    }
  }

  @Test
  void givenTheTextOfTheKeyFile_whenAJavaClientSendsIt_thenItsLineEndIsIgnored() throws Exception {
    try (DefraNode node = startOnDisk(null)) {
      String text = Files.readString(root.resolve("admin.key"));

      client(node, text).addSchema("type Note { n: Int }");

      assertThat(send(node, keyInFile(), "GET", TYPES, "").body()).contains("Note");
      assertThatThrownBy(() -> client(node, text + text).addSchema("type Other { n: Int }"))
          .hasMessageContaining("neither an API key nor a token")
          .hasMessageNotContaining(keyInFile());
    }
  }

  private static DefraClient client(DefraNode node, String key) {
    Duration patience = Duration.ofSeconds(30);
    return new DefraClient(new ClientSettings(node.url(), () -> key, patience, patience));
  }

  @Test
  void givenAnonymousAccess_whenAStrangerCalls_thenItIsServedButCreatesNoKey() throws Exception {
    try (DefraNode node = DefraNode.builder().allowAnonymous().start()) {
      assertThat(status(node, "", TYPES)).isEqualTo(200);
      assertThat(send(node, "", "POST", "/api/v0/api-keys", "{'name':'admin'}").statusCode())
          .isEqualTo(403);
    }
  }

  @Test
  void givenTheAdministratorsKey_whenItCreatesAKey_thenRolesRestrictThatKey() throws Exception {
    try (DefraNode node = startOnDisk(null)) {
      String admin = keyInFile();
      String basic =
          Base64.getEncoder().encodeToString(("x:" + admin).getBytes(StandardCharsets.UTF_8));
      send(node, admin, "POST", "/api/v0/schema", "type Order { n: Int } type Wage { n: Int }");
      send(node, admin, "PUT", "/api/v0/roles/clerk", "{'read':['Order'],'write':['Order']}");
      send(node, admin, "PUT", "/api/v0/roles/kafka", "{'read':['*'],'write':['*']}");
      String clerk = newKey(node, admin, "{'name':'shop','roles':['clerk']}");
      String kafka = newKey(node, admin, "{'name':'kafka','roles':['kafka']}");

      assertThat(Files.getPosixFilePermissions(root.resolve("admin.key")))
          .isEqualTo(PosixFilePermissions.fromString("rw-------"));
      assertThat(status(node, "Basic " + basic, "/openapi.json")).isEqualTo(200);
      assertThat(status(node, clerk, "/metrics")).isEqualTo(200);
      assertThat(status(node, clerk, TYPES + "/Order")).isEqualTo(200);
      assertThat(status(node, clerk, TYPES + "/Wage")).isEqualTo(403);
      assertThat(status(node, clerk, "/api/v0/changes/consumers")).isEqualTo(403);
      assertThat(status(node, kafka, "/api/v0/changes/consumers")).isEqualTo(200);
      for (String path : List.of("/api/v0/schema", "/api/v0/purge", "/api/v0/api-keys")) {
        assertThat(send(node, kafka, "POST", path, "").body())
            .as(path)
            .contains("administrator's key");
      }
      assertThat(send(node, admin, "POST", "/api/v0/purge", "").statusCode()).isEqualTo(200);
      assertThat(status(node, admin, TYPES)).isEqualTo(200);
    }
  }

  @Test
  void givenAStoreInMemory_whenItStartsAgain_thenTheKeyStays() throws Exception {
    start(TestNodes.inMemory(root), null).close();
    String key = keyInFile();

    try (DefraNode node = start(TestNodes.inMemory(root), null)) {
      assertThat(status(node, key, TYPES)).isEqualTo(200);
    }
  }

  @Test
  void givenARevokedKeyOrADeletedFile_whenTheNodeStarts_thenItWritesANewKey() throws Exception {
    String revoked;
    try (DefraNode node = startOnDisk(null)) {
      revoked = keyInFile();
      newKey(node, revoked, "{'name':'admin'}");
      send(node, revoked, "DELETE", "/api/v0/api-keys/" + ApiKey.idOf(revoked), "");
    }
    try (DefraNode node = startOnDisk(null)) {
      assertThat(status(node, revoked, TYPES)).isEqualTo(403);
      assertThat(status(node, keyInFile(), TYPES)).isEqualTo(200);
    }
    Files.delete(root.resolve("admin.key"));
    try (DefraNode node = startOnDisk(null)) {
      assertThat(status(node, keyInFile(), TYPES)).isEqualTo(200);
    }
  }

  @Test
  void givenAConfiguredKey_whenItIsRevoked_thenARestartDoesNotBringItBack() throws Exception {
    String key = ApiKey.newText(new SecureRandom());
    try (DefraNode node = startOnDisk(key)) {
      assertThat(send(node, key, "DELETE", "/api/v0/api-keys/" + ApiKey.idOf(key), "").statusCode())
          .isEqualTo(200);
    }

    try (DefraNode node = startOnDisk(key)) {
      assertThat(status(node, key, TYPES)).isEqualTo(403);
    }
    assertThat(root.resolve("admin.key")).doesNotExist();
  }
}
