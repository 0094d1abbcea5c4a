package io.defradb.node.sourcehub;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.crypto.KeyType;
import io.defradb.node.testing.Person;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Sends the recorded exchanges about access control to a node with a chain. The recording has no
 * private keys, so new identities replace its DIDs. Every tenth transcript runs, or all with {@code
 * -Dexchanges.step=1}. With {@code -Dexchanges.node=reference}, the Go node gets them.
 */
class SourceHubExchangesTest extends ChainTests {
  private static final Pattern DID = Pattern.compile("did:key:z\\w{80,}");
  private static final boolean IS_REFERENCE =
      System.getProperty("exchanges.node", "").equals("reference");

  private final Map<String, Person> persons = new HashMap<>();

  static Stream<Arguments> transcripts() throws IOException {
    Path folder =
        Path.of(System.getProperty("vectors", "../../shared/vectors"))
            .resolveSibling("conformance/transcripts");
    assumeTrue(Files.isDirectory(folder), "no recording at " + folder);
    List<Arguments> all = new ArrayList<>();
    try (Stream<Path> files = Files.list(folder)) {
      for (Path file :
          files
              .filter(it -> it.getFileName().toString().startsWith("acp__dac"))
              .sorted()
              .toList()) {
        for (String line : Files.readAllLines(file)) {
          JsonNode transcript = ChainNode.JSON.readTree(line);
          String name = transcript.get("test").asText();
          if (!name.endsWith("_LocalACP")) { // they expect that a peer's copy is public
            all.add(Arguments.of(name + "@" + transcript.get("variant").asText(), transcript));
          }
        }
      }
    }
    int step = Integer.getInteger("exchanges.step", 10);
    return IntStream.range(0, all.size()).filter(i -> i % step == 0).mapToObj(all::get);
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("transcripts")
  void givenARecordedTranscript_whenSentWithAChain_thenOnlyTheChainsOwnErrorTextsDiffer(
      String name, JsonNode transcript) throws IOException {
    ChainNode node = node();
    if (IS_REFERENCE) {
      node.startProgram(true);
    } else {
      node.start(node.config("source-hub", false, true, Duration.ofSeconds(5)));
    }
    persons.put(transcript.at("/steps/0/options/node_identity/did").asText(), node.self);
    for (JsonNode recorded : transcript.get("steps")) {
      if (recorded.has("request") && !recorded.has("aux")) {
        JsonNode step =
            ChainNode.JSON.readTree(
                DID.matcher(recorded.toString()).replaceAll(did -> person(did.group()).did()));
        compare(name, step.get("response"), send(node, step.get("request")));
      }
    }
  }

  private Person person(String recordedDid) {
    return persons.computeIfAbsent(recordedDid, any -> Person.make(KeyType.SECP256K1));
  }

  private HttpResponse<String> send(ChainNode node, JsonNode request) throws IOException {
    String token = request.at("/headers/Authorization").asText();
    Person caller =
        token.isEmpty()
            ? Person.NOBODY
            : person(
                ChainNode.JSON
                    .readTree(Base64.getUrlDecoder().decode(token.split("\\.")[1]))
                    .get("iss")
                    .asText());
    String path = request.get("path").asText().substring("/api/v0".length());
    String body =
        request.has("json") ? request.get("json").toString() : request.path("text").asText();
    return ChainNode.send(node.request(caller, request.get("method").asText(), path, body)).join();
  }

  private static void compare(String name, JsonNode expected, HttpResponse<String> response)
      throws IOException {
    assertThat(response.statusCode())
        .as("%s: %s", name, response.body())
        .isEqualTo(expected.get("status").asInt());
    JsonNode actual = ChainNode.JSON.readTree(response.body());
    JsonNode wanted = expected.path("json");
    String error = actual.path("error").asText();
    int chainsPart =
        error.indexOf(IS_REFERENCE ? "tx failed" : "SourceHub has rejected the command");
    if (chainsPart >= 0) {
      assertThat(wanted.path("error").asText())
          .as("%s: %s", name, error)
          .isNotEmpty()
          .startsWith(error.substring(0, chainsPart));
    } else if (expected.has("unordered")) {
      assertThat(sorted(actual)).as(name).isEqualTo(sorted(wanted));
    } else {
      assertThat((Object) actual).as(name).isEqualTo(wanted);
    }
  }

  /** Returns a value whose arrays and objects are equal regardless of their order. */
  private static String sorted(JsonNode value) {
    List<String> parts = new ArrayList<>();
    if (value.isArray()) {
      value.forEach(element -> parts.add(sorted(element)));
    } else {
      value
          .properties()
          .forEach(field -> parts.add(field.getKey() + ":" + sorted(field.getValue())));
    }
    return value.isContainerNode() ? parts.stream().sorted().toList().toString() : value.toString();
  }
}
