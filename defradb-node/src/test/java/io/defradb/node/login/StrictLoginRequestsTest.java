package io.defradb.node.login;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.http.audit.AuditSettings;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** A mistake in a request about API keys or roles is an error. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class StrictLoginRequestsTest {
  private LoginNode node;

  @BeforeAll
  void start(@TempDir Path root) throws Exception {
    node = new LoginNode(root, AuditSettings.Level.READ);
  }

  @AfterAll
  void stop() {
    node.close();
  }

  @Test
  void givenAnUnknownMember_whenSentToAnyOperation_thenItIsRejected() throws Exception {
    JsonNode paths = Caller.JSON.readTree(node.owner.page("/openapi.json").body()).get("paths");
    for (Map.Entry<String, JsonNode> path : paths.properties()) {
      for (Map.Entry<String, JsonNode> method : path.getValue().properties()) {
        if (method.getValue().at("/tags/0").asText().equals("login")) {
          HttpResponse<String> response =
              node.owner.call(
                  method.getKey().toUpperCase(Locale.ROOT),
                  path.getKey().replaceAll("\\{\\w+}", "a"),
                  "{'surplus':1}");

          assertThat(response.statusCode()).as(path.getKey()).isEqualTo(400);
          assertThat(response.body()).containsAnyOf("surplus", "takes no body");
        }
      }
    }
  }

  @Test
  void givenANullLifetime_whenAKeyIsCreated_thenItIsRejected() throws Exception {
    assertThat(node.owner.call("POST", "/api-keys", "{'name':'a','expiresIn':null}").body())
        .contains("expiresIn is empty or null");
  }

  @Test
  void givenAMisspelledName_whenARoleIsRevoked_thenItFails() throws Exception {
    node.owner.ok("PUT", "/roles/reader", "{'read':['*']}");
    node.owner.ok("POST", "/roles/reader/principals", "{'principal':'did:key:ann'}");

    assertThat(revoke("raeder", "did:key:ann")).isEqualTo(404);
    assertThat(revoke("reader", "did:key:an")).isEqualTo(404);
    assertThat(revoke("reader", "did:key:ann")).isEqualTo(200);
  }

  @Test
  void givenAMisspelledCollection_whenARoleIsSet_thenItIsRejected() throws Exception {
    assertThat(node.owner.call("PUT", "/roles/typo", "{'write':['Bok']}").body())
        .contains("collection not found", "Bok");
    assertThat(node.owner.ok("GET", "/roles", "").toString()).doesNotContain("typo");
  }

  private int revoke(String role, String principal) throws Exception {
    return node.owner
        .call("DELETE", "/roles/" + role + "/principals", "{'principal':'" + principal + "'}")
        .statusCode();
  }
}
