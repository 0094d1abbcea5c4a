package io.defradb.node.peers;

import static io.defradb.node.testing.TestNodes.sendRequest;
import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.node.DefraNode;
import io.defradb.node.testing.TestNodes;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Errors for request bodies whose values have the wrong type. */
@Tag("slow")
class PeerRequestErrorsTest {
  @TempDir static Path root;
  private static DefraNode node;

  @BeforeAll
  static void start() {
    node = DefraNode.start(TestNodes.networked(root, List.of()));
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  private static String error(String method, String path, String body) throws Exception {
    var response = sendRequest(node, method, "/api/v0" + path, body.replace('\'', '"'));
    assertThat(response.statusCode()).as(response.body()).isEqualTo(400);
    return response.body().strip();
  }

  /** Up to the remedy, the expected texts were returned by the reference (v0.19.0). */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "POST|/p2p/collections|5|number into Go value of type []string" + "; give a JSON array",
        "POST|/p2p/collections|[5]|number into Go value of type string" + "; give a JSON string",
        "DELETE|/p2p/documents|[true]|bool into Go value of type string" + "; give a JSON string",
        "POST|/p2p/documents|'x'|string into Go value of type []string" + "; give a JSON array",
        "POST|/p2p/documents/sync|{'collectionName':5}"
            + "|number into Go struct field .collectionName of type string"
            + "; give a JSON string",
        "POST|/p2p/documents/sync|{'docIDs':'x'}"
            + "|string into Go struct field .docIDs of type []string"
            + "; give a JSON array",
        "POST|/p2p/documents/sync|{'docIDs':[{}]}"
            + "|object into Go struct field .docIDs of type string"
            + "; give a JSON string",
        "POST|/p2p/documents/sync|[]|array into Go value of type struct { CollectionName string"
            + " ^json:~^collectionName~^^; DocIDs []string ^json:~^docIDs~^^;"
            + " Timeout string ^json:~^timeout~^^ }; give a JSON object",
        "POST|/ccip|{'data':'0x5b5d'}|array into Go value of type http.GraphQLRequest"
            + "; give a JSON object",
        "POST|/ccip|{'data':'0x7b227175657279223a357d'}"
            + "|number into Go struct field GraphQLRequest.query of type string"
            + "; give a JSON string",
        "PATCH|/collections|{}|object into Go value of type string" + "; give a JSON string",
      })
  void givenAValueOfAnotherType_whenSent_thenTheErrorIsThatOfTheReference(
      String method, String path, String body, String type) throws Exception {
    String escaped = type.replace("~", "\\\\").replace("^", "\\\"");
    assertThat(error(method, path, body))
        .isEqualTo("{\"error\":\"json: cannot unmarshal " + escaped + "\"}");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "POST|/p2p/compare|{'Limit':1.5}|number 1.5 into Go struct field compareRequest.Limit",
        "POST|/p2p/compare|{'Limit':100001}|the limit is out of range",
        "POST|/p2p/compare|{'Info':{'Addrs':5}}|field compareRequest.Info.Addrs of type []string"
            + "; give a JSON array",
        "POST|/p2p/documents/fetch|{'Documents':{}}|field fetchRequest.Documents",
        "POST|/p2p/documents/fetch|{'Documents':[{'Heads':[5]}]}|Documents.Heads of type string"
            + "; give a JSON string",
        "PUT|/changes/consumers/a|{'feedId':'x','seq':'1','ttlSeconds':9}|consumerRequest.seq",
        "PUT|/changes/consumers/a|{'feedId':'x','ttlSeconds':9}|must be an integer. Name: seq",
        "POST|/schema/versions|{}|object into Go value of type []map[string]interface {}"
            + "; give a JSON array",
      })
  void givenAnInvalidValue_whenSent_thenTheErrorNamesIt(
      String method, String path, String body, String text) throws Exception {
    assertThat(error(method, path, body)).contains(text);
  }
}
