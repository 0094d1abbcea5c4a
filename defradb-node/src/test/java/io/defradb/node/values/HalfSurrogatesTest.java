package io.defradb.node.values;

import static io.defradb.node.testing.TestNodes.sendRequest;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.defradb.cli.client.ClientGroup;
import io.defradb.cli.command.Console;
import io.defradb.cli.command.Dispatcher;
import io.defradb.cli.command.Group;
import io.defradb.crypto.KeyType;
import io.defradb.node.DefraNode;
import io.defradb.node.NodeConfig;
import io.defradb.node.testing.Person;
import io.defradb.node.testing.TestNodes;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Half of a surrogate pair is not a character and cannot be encoded in UTF-8. It is rejected in
 * every way in which a string arrives. The reference stores the text of its escape instead.
 */
class HalfSurrogatesTest {
  /** The text in JSON and GraphQL; the last two escapes form a pair. */
  private static final String ESCAPED = "a\\uD800b\\udc80 \\ud800\\u0041 \\ud83d\\ude00";

  private static final ObjectMapper JSON = new ObjectMapper();

  @TempDir Path root;

  /** An interface that writes a document with {@link #ESCAPED} as its only value. */
  enum Way {
    REST {
      @Override
      void write(DefraNode node, Path folder) throws Exception {
        reject(sendRequest(node, "POST", "/api/v0/collections/T", DOCUMENT));
      }
    },
    LITERAL {
      @Override
      void write(DefraNode node, Path folder) throws Exception {
        String query = "mutation{create_T(input:" + LITERALS + "){s}}";
        reject(sendRequest(node, "POST", "/api/v0/graphql", request(query, "{}")));
      }
    },
    /** The escapes belong to the request's JSON, not to GraphQL. */
    CHARACTERS {
      @Override
      void write(DefraNode node, Path folder) throws Exception {
        String query = "mutation{create_T(input:" + LITERALS + "){s}}";
        reject(
            sendRequest(
                node,
                "POST",
                "/api/v0/graphql",
                "{\"query\":\"" + query.replace("\"", "\\\"") + "\"}"));
      }
    },
    VARIABLE {
      @Override
      void write(DefraNode node, Path folder) throws Exception {
        reject(sendRequest(node, "POST", "/api/v0/graphql", request(CREATE, VARIABLES)));
      }
    },
    INGEST {
      @Override
      void write(DefraNode node, Path folder) throws Exception {
        reject(
            sendRequest(
                node,
                "POST",
                "/api/v0/ingest",
                "{\"position\":{\"sink\":\"s\",\"clusterId\":\"c\",\"topic\":\"t\",\"topicId\":\"i\","
                    + "\"partition\":0},\"operations\":[{\"op\":\"upsert\",\"collection\":\"T\","
                    + "\"offset\":0,\"key\":"
                    + DOCUMENT
                    + "}]}"));
      }
    },
    IMPORT {
      @Override
      void write(DefraNode node, Path folder) throws Exception {
        Path file = Files.writeString(folder.resolve("backup.json"), "{\"T\":[" + DOCUMENT + "]}");
        reject(
            sendRequest(node, "POST", "/api/v0/backup/import", "{\"filepath\":\"" + file + "\"}"));
      }
    },
    COMMAND_LINE {
      @Override
      void write(DefraNode node, Path folder) {
        run(node, "client", "collection", "create", "--name", "T", DOCUMENT);
      }
    },
    COMMAND_LINE_VARIABLE {
      @Override
      void write(DefraNode node, Path folder) {
        run(node, "client", "query", CREATE, "--variables", VARIABLES);
      }
    };

    abstract void write(DefraNode node, Path folder) throws Exception;
  }

  private static final String DOCUMENT = "{\"s\":\"" + ESCAPED + "\"}";
  private static final String LITERALS = "{s:\"" + ESCAPED + "\"}";
  private static final String CREATE = "mutation($t:[TMutationInputArg!]){create_T(input:$t){s}}";
  private static final String VARIABLES = "{\"t\":[" + DOCUMENT + "]}";

  @ParameterizedTest
  @EnumSource
  void givenHalfSurrogates_whenTheyComeInAnyWay_thenNothingIsStored(Way way) throws Exception {
    try (DefraNode node = DefraNode.start(TestNodes.inMemory(root))) {
      succeed(sendRequest(node, "POST", "/api/v0/schema", "type T {s: String}"));
      way.write(node, root);
      assertThat(query(node, "{T{s}}").get("T")).isEmpty();
    }
  }

  @Test
  void givenHalfSurrogates_whenTheyAreDefaultsOrKeysOfJson_thenTheyAreRejected() throws Exception {
    try (DefraNode node = DefraNode.start(TestNodes.inMemory(root))) {
      String sdl = "type T {d: String @default(string: \"" + ESCAPED + "\") j: JSON}";
      reject(sendRequest(node, "POST", "/api/v0/schema", sdl));
      succeed(sendRequest(node, "POST", "/api/v0/schema", "type T {j: JSON}"));
      String json = "{\"j\":{\"" + ESCAPED + "\":1}}";
      String create = "mutation($j:JSON){create_T(input:{j:$j}){j}}";

      reject(sendRequest(node, "POST", "/api/v0/collections/T", json));
      reject(sendRequest(node, "POST", "/api/v0/graphql", request(create, json)));

      assertThat(query(node, "{T{j}}").get("T")).isEmpty();
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{\"name\":\"%s\",\"resources\":{\"r\":{\"permissions\":{\"read\":{\"expr\":\"owner\"},"
            + "\"update\":{\"expr\":\"owner\"},\"delete\":{\"expr\":\"owner\"}},\"relations\":"
            + "{\"owner\":{\"types\":[\"actor\"]}}}}}",
        "name: \"%s\"\nresources:\n  r:\n    permissions:\n      read:\n        expr: owner\n"
            + "      update:\n        expr: owner\n      delete:\n        expr: owner\n"
            + "    relations:\n      owner:\n        types:\n          - actor\n"
      })
  void givenHalfSurrogates_whenTheyNameAPolicy_thenItsIdIsThatOfTheStoredText(String policy)
      throws Exception {
    NodeConfig config = TestNodes.protecting(TestNodes.inMemory(root));
    try (DefraNode node = DefraNode.start(config)) {
      Person ann = Person.make(KeyType.SECP256K1);
      String path = "/api/v0/acp/document/policy";
      HttpResponse<String> escaped =
          ann.sendRequest(node, "POST", path, policy.formatted("\\ud800"));
      HttpResponse<String> plain =
          ann.sendRequest(node, "POST", path, policy.formatted("\\\\ud800"));
      succeed(escaped);
      succeed(plain);
      assertThat(escaped.body()).isNotEqualTo(plain.body()).contains("PolicyID");
    }
  }

  private static JsonNode query(DefraNode node, String query) throws Exception {
    return JSON.readTree(sendRequest(node, "POST", "/api/v0/graphql", request(query, "{}")).body())
        .get("data");
  }

  private static String request(String query, String variables) throws Exception {
    return "{\"query\":" + JSON.writeValueAsString(query) + ",\"variables\":" + variables + "}";
  }

  private static void succeed(HttpResponse<String> response) {
    assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    assertThat(response.body()).doesNotContain("\"errors\"");
  }

  private static void reject(HttpResponse<String> response) {
    assertThat(response.body()).contains("half of a surrogate pair");
  }

  private static void run(DefraNode node, String... words) {
    var out = new ByteArrayOutputStream();
    var text = new PrintStream(out, true, StandardCharsets.UTF_8);
    var console =
        new Console(
            new ByteArrayInputStream(new byte[0]),
            text,
            text,
            Map.of("DEFRA_API_ADDRESS", "127.0.0.1:" + node.httpAddress().getPort()),
            Path.of(""));
    var commands = new Group("defradb", "", List.of(), () -> List.of(ClientGroup.group()));
    new Dispatcher(commands).run(console, words);
    assertThat(out.toString(StandardCharsets.UTF_8)).contains("half of a surrogate pair");
  }
}
