package io.defradb.node.login;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.http.SocketClient;
import io.defradb.http.audit.AuditSettings;
import io.defradb.node.login.LoginNode.Kind;
import java.net.http.WebSocketHandshakeException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** GraphQL over WebSocket has the logins, roles and records of any other request. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
class SocketLoginsTest {
  private static final String BOOKS = "subscription {Book {title}}";

  private LoginNode node;
  private Caller owner;

  @BeforeAll
  void start(@TempDir Path root) throws Exception {
    node = new LoginNode(root, AuditSettings.Level.READ);
    owner = node.owner;
    owner.ok("POST", "/schema", "type Book {title: String} type Wage {amount: Int}");
    owner.ok("PUT", "/roles/clerk", "{'read':['Book'],'write':['Book']}");
  }

  @AfterAll
  void stop() {
    node.close();
  }

  private SocketClient connect(Caller caller, String... headers) {
    return new SocketClient(caller.http(), node.url(), headers);
  }

  private static String payload(Caller caller) {
    String token = caller.token().get();
    return token.isEmpty() ? "{}" : "{'Authorization':'Bearer " + token + "'}";
  }

  private static String firstReply(SocketClient client, String payload) throws Exception {
    try (client) {
      return client.send("{'type':'connection_init','payload':" + payload + "}").next();
    }
  }

  @ParameterizedTest
  @EnumSource
  void givenALogin_inThePayloadOrAHeader_thenItsRolesApplyAndItIsAudited(Kind kind)
      throws Exception {
    Caller caller = node.login(kind, "ann", "clerk");
    String token = caller.token().get();
    String[] header = token.isEmpty() ? new String[0] : new String[] {"Authorization", token};
    try (SocketClient reader = connect(caller).init(payload(caller));
        SocketClient writer = connect(caller, header).init("{}")) {
      reader.follow("1", BOOKS);
      writer.subscribe("1", "mutation {create_Book(input: {title: '" + kind + "'}) {title}}");

      assertThat(reader.event()).isEqualTo("[{title:" + kind + "}]");
      assertThat(reader.subscribe("2", "subscription {Wage {amount}}").next())
          .contains("'type':'error'", "MISSING_ROLE");
    }
    assertThat(node.audit())
        .filteredOn(line -> line.path("user").asText().equals(caller.did()))
        .map(line -> line.get("event").asText() + line.path("read") + line.get("ok"))
        .contains("read[\"Book\"]true", "denied[\"Wage\"]false");
  }

  @Test
  void givenNoOrAWrongLogin_thenTheConnectionIsClosedWithTheCause() throws Exception {
    Caller nobody = node.anonymous;

    assertThat(firstReply(connect(nobody), "{}")).startsWith("closed 4403 authentication required");
    assertThat(firstReply(connect(nobody), payload(nobody.withToken("wrong"))))
        .startsWith("closed 4403 forbidden");
    assertThat(firstReply(connect(nobody), payload(node.login(Kind.OIDC, "stranger"))))
        .startsWith("closed 4403")
        .contains("has no role");
    assertThat(node.audit()).anyMatch(line -> line.get("event").asText().equals("login-failed"));
  }

  @Test
  void givenPagesOfOtherOrigins_thenOnlyAllowedOnesConnectAndWithTheirOwnLogin() throws Exception {
    Caller certified = node.login(Kind.CERTIFICATE, "page", "clerk");

    assertThatThrownBy(() -> connect(certified, "Origin", "https://b.example"))
        .cause()
        .isInstanceOfSatisfying(
            WebSocketHandshakeException.class,
            rejected -> assertThat(rejected.getResponse().statusCode()).isEqualTo(403));
    assertThat(firstReply(connect(certified, "Origin", "https://a.example"), "{}"))
        .startsWith("closed 4403");
    assertThat(firstReply(connect(certified, "Origin", "https://a.example"), payload(owner)))
        .contains("connection_ack");
    assertThat(firstReply(connect(certified, "Origin", node.url()), "{}"))
        .contains("connection_ack");
  }

  @Test
  void givenARevokedKey_thenTheConnectionEndsBeforeItsNextEvent() throws Exception {
    JsonNode key = node.key("revoked", "clerk");
    Caller shop = node.anonymous.withToken(key.get("key").asText());
    try (SocketClient listening = connect(shop).init(payload(shop));
        SocketClient querying = connect(shop).init(payload(shop))) {
      listening.follow("1", BOOKS);

      owner.ok("DELETE", "/api-keys/" + key.get("id").asText(), "");
      owner.ok("POST", "/collections/Book", "{'title':'after'}");

      assertThat(listening.next()).startsWith("closed 4403");
      assertThat(querying.subscribe("1", "{Book {title}}").next()).startsWith("closed 4403");
    }
  }

  @Test
  void givenAnIdleConnection_whenItsLoginExpires_thenItIsClosed() throws Exception {
    String key =
        owner.ok("POST", "/api-keys", "{'name':'brief','expiresIn':'2s'}").get("key").asText();
    try (SocketClient client = connect(node.anonymous)) {
      String reply =
          client
              .send("{'type':'connection_init','payload':{'authorization':'" + key + "'}}")
              .next();

      // On a busy machine the key can expire before the login.
      assertThat(reply.contains("connection_ack") ? client.next() : reply)
          .startsWith("closed 4403")
          .contains("expired");
    }
  }

  @Test
  void givenAnAdministrator_thenItListsAndCancelsOperationsAndConnections() throws Exception {
    Caller caller = node.login(Kind.API_KEY, "listed", "clerk");
    try (SocketClient client = connect(caller).init(payload(caller))) {
      client.follow("1", BOOKS);
      List<JsonNode> listed =
          owner.ok("GET", "/activity/requests", "").findParents("user").stream()
              .filter(request -> request.get("user").asText().equals(caller.did()))
              .toList();
      assertThat(listed)
          .map(request -> request.get("method").asText())
          .containsExactly("GET", "POST");

      owner.ok("DELETE", "/activity/requests/" + listed.get(1).get("id"), "");
      assertThat(client.next()).contains("'id':'1','type':'error'", "has cancelled");
      owner.ok("DELETE", "/activity/requests/" + listed.get(0).get("id"), "");
      assertThat(client.next()).startsWith("closed 1008");
    }
  }
}
