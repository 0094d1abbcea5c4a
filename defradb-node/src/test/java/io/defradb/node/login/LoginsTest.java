package io.defradb.node.login;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.acp.Principal;
import io.defradb.cli.InProcessCommand;
import io.defradb.fleet.Confirmation;
import io.defradb.http.audit.AuditSettings;
import io.defradb.http.login.OpenIdProvider;
import io.defradb.identity.BearerTokens;
import io.defradb.node.login.LoginNode.Kind;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Issues, limits and revokes the logins and roles of a node that requires a login. */
@Tag("slow")
class LoginsTest {
  private static final String BOOKS = "/collections/Book";

  private LoginNode node;
  private Caller owner;

  @BeforeEach
  void start(@TempDir Path root) throws Exception {
    node = new LoginNode(root, AuditSettings.Level.ADMIN);
    owner = node.owner;
    owner.ok("POST", "/schema", "type Book { title: String }");
    owner.ok("PUT", "/roles/reader", "{'read':['Book']}");
  }

  @AfterEach
  void stop() {
    node.close();
  }

  @Test
  void givenAnApiKey_thenItSurvivesARestartIsNeverShownAgainAndEndsWhenRevoked() throws Exception {
    JsonNode key = node.key("shop", "reader");
    String text = key.get("key").asText();
    Caller shop = node.anonymous.withToken(text);
    node.node.close();
    node.start(AuditSettings.Level.ADMIN);
    owner = node.signing(node.ownerIdentity);
    assertThat(owner.ok("GET", "/api-keys", "").toString())
        .contains("did:apikey:shop")
        .doesNotContain(text.substring(23));
    assertThat(node.anonymous.withToken(text + "0").status("GET", BOOKS, "")).isEqualTo(403);
    Iterator<String> events = shop.subscribe("subscription{Book{title}}");
    owner.ok("POST", BOOKS, "{'title':'before'}");
    assertThat(events.next()).contains("before");

    owner.ok("DELETE", "/api-keys/" + key.get("id").asText(), "");
    owner.ok("POST", BOOKS, "{'title':'after'}");

    assertThat(shop.status("GET", BOOKS, "")).isEqualTo(403);
    assertThatThrownBy(events::next).isInstanceOf(UncheckedIOException.class);
  }

  @Test
  void givenLimitedLifetimes_thenLongTokensAndExpiredKeysAreRejectedWithTheCause()
      throws Exception {
    String key =
        owner.ok("POST", "/api-keys", "{'name':'brief','expiresIn':'1s'}").get("key").asText();
    String signed =
        BearerTokens.mint(
            node.ownerIdentity,
            URI.create(node.url()).getAuthority(),
            Instant.now(),
            Duration.ofHours(2));
    String issued = node.provider.token("ann", OpenIdProvider.AUDIENCE, Map.of(), 7200);

    for (String token : List.of(signed, issued)) {
      assertThat(owner.withToken(token).call("GET", BOOKS, "").body())
          .contains("must expire within 3600 seconds");
    }
    Awaitility.await()
        .atMost(Duration.ofMinutes(1))
        .until(() ->
            owner.withToken(key).call("GET", BOOKS, "").body().contains("the API key expired"));
  }

  @Test
  void givenRoles_whenGrantsAndRightsChange_thenTheNextRequestHasTheNewRights() throws Exception {
    Caller ann = node.login(Kind.CERTIFICATE, "ann", "reader");
    Caller shop = node.login(Kind.API_KEY, "shop", "reader");
    assertThat(ann.status("POST", BOOKS, "{'title':'a'}")).isEqualTo(403);

    owner.ok("PUT", "/roles/reader", "{'read':['Book'],'write':['Book']}");
    ann.ok("POST", BOOKS, "{'title':'a'}");
    owner.ok("DELETE", "/roles/reader/principals", "{'principal':'did:cert:ann'}");
    assertThat(ann.status("GET", BOOKS, "")).isEqualTo(403);
    owner.ok("POST", "/roles/reader/principals", "{'principal':'*'}");
    assertThat(ann.status("GET", BOOKS, "")).isEqualTo(200);
    assertThat(node.anonymous.status("GET", BOOKS, "")).isEqualTo(401);

    owner.ok("DELETE", "/roles/reader", "");
    owner.ok("PUT", "/roles/reader", "{'read':['Book']}");
    assertThat(ann.status("GET", BOOKS, "")).isEqualTo(403);
    assertThat(shop.status("GET", BOOKS, "")).isEqualTo(403);
    assertThat(owner.call("POST", "/api-keys", "{'name':'a','roles':['raeder']}").body())
        .contains("role not found");
  }

  @Test
  void givenAFleet_thenItsRolesAreThoseOfLoginsToo() throws Exception {
    node.node
        .fleet()
        .apply(
            """
            name: plants
            schema: "type Reading { value: Int } type Wage { value: Int }"
            roles:
              analyst: {read: [Reading]}
            """,
            0,
            Principal.NODE,
            Confirmation.REQUIRED_IF_KNOWN);
    Caller analyst = node.login(Kind.OIDC, "ann", "analyst", "unknown");

    assertThat(analyst.status("GET", "/collections/Reading", "")).isEqualTo(200);
    assertThat(analyst.status("GET", "/collections/Wage", "")).isEqualTo(403);
    assertThat(analyst.status("POST", "/collections/Reading", "{'value':1}")).isEqualTo(403);
    assertThat(owner.call("PUT", "/roles/analyst", "{'read':['*']}").body())
        .contains("the fleet defines this role");
    assertThat(node.login(Kind.OIDC, "bob", "hub").status("GET", "/collections/Wage", ""))
        .isEqualTo(403);
  }

  @Test
  void givenDisabledNodeAccessControl_thenStrangersStayOutAndNoKeysAreIssued() throws Exception {
    owner.ok("PUT", "/roles/reader", "{'read':['Book']}");
    Caller reader = node.login(Kind.API_KEY, "shop", "reader");
    owner.ok("POST", "/acp/node/disable", "");

    assertThat(reader.status("GET", BOOKS, "")).isEqualTo(200);
    assertThat(reader.call("POST", "/schema", "type Other { a: Int }").body())
        .contains("not authorized");
    owner.ok("POST", "/schema", "type Other { a: Int }");
    assertThat(node.login(Kind.TOKEN, "stranger").status("GET", BOOKS, "")).isEqualTo(403);
    assertThat(owner.status("GET", BOOKS, "")).isEqualTo(200);
    assertThat(owner.call("POST", "/api-keys", "{'name':'a'}").body())
        .contains("need node access control");
  }

  @Test
  void givenWrongCredentials_thenTheirAddressIsLimitedAndKnownCallersContinue() throws Exception {
    Caller foreign = node.withForeignCertificate("ann");
    assertThatThrownBy(() -> foreign.status("GET", BOOKS, "")).isInstanceOf(IOException.class);
    Caller guessing = owner.withToken("defra_0123456789abcdef_guess");
    for (int i = 0; i < 20; i++) {
      assertThat(guessing.status("GET", BOOKS, "")).isEqualTo(403);
    }

    HttpResponse<String> limited = guessing.call("GET", BOOKS, "");

    assertThat(limited.statusCode()).isEqualTo(429);
    assertThat(limited.headers().firstValue("Retry-After")).contains("60");
    assertThat(owner.status("GET", BOOKS, "")).isEqualTo(200);
  }

  @Test
  void givenAnUnavailableProvider_thenTheNodeServesOtherLoginsAndAsksItsUsersToRetry()
      throws Exception {
    Caller ann = node.login(Kind.OIDC, "ann", "reader");
    node.provider.setAvailable(false);

    assertThat(ann.status("GET", BOOKS, "")).isEqualTo(503);
    assertThat(owner.status("GET", BOOKS, "")).isEqualTo(200);

    node.provider.setAvailable(true);
    assertThat(ann.status("GET", BOOKS, "")).isEqualTo(200);
  }

  @Test
  void givenCredentialsThatABrowserAddsByItself_thenPagesOfOtherOriginsCannotUseThem()
      throws Exception {
    String password = ":" + node.key("ann", "reader").get("key").asText();
    String basic =
        "Basic " + Base64.getEncoder().encodeToString(password.getBytes(StandardCharsets.UTF_8));
    Caller certified = node.login(Kind.CERTIFICATE, "bob", "reader");

    assertThat(node.anonymous.page("/").headers().firstValue("WWW-Authenticate"))
        .contains("Basic realm=\"DefraDB\"");
    assertThat(
            node.anonymous
                .withHeaders("Authorization", basic, "Accept", "text/html")
                .page("/")
                .body())
        .contains("<title>DefraDB</title>", "src=\"console/main.js\"");
    assertThat(node.anonymous.withHeaders("Authorization", "Basic YTpi").page("/").statusCode())
        .isEqualTo(401);
    for (Map.Entry<String, Integer> origin :
        Map.of(node.url(), 200, "https://a.example", 401).entrySet()) {
      assertThat(
              node.anonymous
                  .withHeaders("Authorization", basic, "Origin", origin.getKey())
                  .status("GET", BOOKS, ""))
          .isEqualTo(origin.getValue());
      assertThat(certified.withHeaders("Origin", origin.getKey()).status("GET", BOOKS, ""))
          .isEqualTo(origin.getValue());
    }
  }

  @Test
  void givenTheCommandLine_thenItManagesAndUsesEveryKindOfLogin() throws Exception {
    Map<String, String> identity =
        Map.of("DEFRA_IDENTITY", node.ownerIdentity.privateKey().raw().toHex());
    run(identity, "role set clerk --read Book --write Book");
    run(identity, "role grant clerk did:cert:bob");
    run(identity, "acp node relationship add -r admin -a did:oidc:ann");
    String key =
        Caller.JSON
            .readTree(run(identity, "api-key create shop --role clerk --expires-in 90d"))
            .get("key")
            .asText();
    Map<String, String> byKey = Map.of("DEFRA_TOKEN", key);
    Map<String, String> byOidc = Map.of("DEFRA_TOKEN", node.provider.token("ann"));
    Map<String, String> byCertificate =
        Map.of("DEFRA_CLIENT_CERT", node.certificate("bob").toString());

    run(byKey, "collection create --name Book {\"title\":\"Emma\"}");

    assertThat(run(byCertificate, "query {Book{title}}")).contains("Emma");
    assertThat(run(byOidc, "acp node relationship list")).contains(owner.did(), "did:oidc:ann");
    assertThat(run(byOidc, "role list")).contains("clerk", "did:cert:bob");
    assertThat(run(byOidc, "request list")).contains("/activity/requests");
    assertThat(run(byOidc, "api-key revoke " + key)).contains("did:apikey:shop");
    assertThatThrownBy(() -> run(byKey, "query {Book{title}}")).hasMessageContaining("forbidden");
    assertThatThrownBy(() -> run(Map.of(), "query {Book{title}}"))
        .hasMessageContaining("authentication required");
    assertThat(Files.readString(node.auditFile)).doesNotContain(key);
  }

  /** Runs a command below {@code client}, and returns its output. Throws its error. */
  private String run(Map<String, String> login, String words) {
    Map<String, String> environment = new HashMap<>(login);
    environment.put("HOME", node.root.toString());
    environment.put("DEFRA_API_ADDRESS", node.url());
    environment.put("SSL_CERT_FILE", node.authorityFile.toString());
    return InProcessCommand.run(environment, node.root, ("client " + words).split(" "));
  }
}
