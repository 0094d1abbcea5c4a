package io.defradb.node.changes;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.defradb.crypto.KeyType;
import io.defradb.node.DefraNode;
import io.defradb.node.testing.Person;
import io.defradb.node.testing.TestNodes;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The batches of offline clients are applied once, and never overwrite an unseen value. */
class OfflineClientTest {
  private static final ObjectMapper JSON = new ObjectMapper();

  @TempDir Path root;
  private DefraNode node;

  @BeforeEach
  void start() throws Exception {
    node = DefraNode.start(TestNodes.inMemory(root));
    TestNodes.sendRequest(
        node,
        "POST",
        "/api/v0/schema",
        """
        type Task {
          id: String @key
          title: String @index(unique: true)
          note: String
          votes: Int @crdt(type: pcounter)
        }\
        """);
    assertThat(send(0).statusCode()).isEqualTo(200);
  }

  @AfterEach
  void stop() {
    node.close();
  }

  @Test
  void givenABatch_whenItIsSentManyTimesAtOnce_thenItCountsOnceAndAllGetItsResults()
      throws Exception {
    Callable<String> request = () -> send(1, upsert("a", "'increments':{'votes':3}")).body();
    ExecutorService threads = Executors.newFixedThreadPool(4);
    List<String> bodies = new ArrayList<>();
    try {
      for (Future<String> body : threads.invokeAll(Collections.nCopies(8, request))) {
        bodies.add(body.get());
      }
    } finally {
      threads.shutdown();
    }

    assertThat(bodies).containsOnly(request.call());
    assertThat(tasks("votes")).isEqualTo("[{'votes':3}]");
  }

  @Test
  void givenAFieldWithAnUnexpectedValue_whenUpdated_thenItStaysAndTheOthersAreWritten()
      throws Exception {
    String docId =
        results(1, upsert("a", "'document':{'title':'new','note':'n'}")).at("/0/docID").asText();
    String update =
        "{'op':'update','collection':'Task','docID':'%s','document':{'title':'mine','note':null},'expected':{'title':'old','note':'n'},'increments':{'votes':1}}"
            .formatted(docId);

    JsonNode results = results(2, update);

    assertThat(results.at("/0/conflicts").toString()).isEqualTo("[\"title\"]");
    assertThat(results(2, update)).isEqualTo(results);
    assertThat(tasks("title note votes")).isEqualTo("[{'note':null,'title':'new','votes':1}]");
  }

  @Test
  void givenRejectedOperations_thenTheyLeaveNothingAndTheOthersAreApplied() throws Exception {
    String[] operations = {
      upsert("a", "'document':{'title':'same'},'increments':{'votes':1}"),
      upsert("b", "'document':{'title':'same'}"),
      "{'op':'delete','collection':'Task','docID':'none'}",
      "{'op':'upsert','collection':'Task','key':{'note':'undeclared'}}",
      upsert("c", "'increments':{'votes':2}")
    };

    for (int attempt = 0; attempt < 2; attempt++) {
      assertThat(results(1, operations))
          .map(result -> result.path("code").asText())
          .containsExactly("", "UNIQUE_VIOLATION", "DOCUMENT_NOT_FOUND", "INVALID_ARGUMENT", "");
    }
    assertThat(tasks("id votes")).isEqualTo("[{'id':'a','votes':1},{'id':'c','votes':2}]");
  }

  @Test
  void givenAUsedNumberOrAnotherCaller_whenABatchIsSent_thenNothingIsApplied() throws Exception {
    String vote = upsert("a", "'increments':{'votes':1}");
    results(2, vote);

    assertThat(send(1, vote).statusCode()).isEqualTo(409);
    assertThat(send(2, vote, vote).body()).contains("POSITION_MISMATCH");
    assertThat(post(Person.make(KeyType.SECP256K1), batch(3, vote)).statusCode()).isEqualTo(410);
    assertThat(tasks("votes")).isEqualTo("[{'votes':1}]");
  }

  @Test
  void givenAMalformedBatch_thenItIsRejectedAsAWhole() throws Exception {
    String vote = upsert("a", "'increments':{'votes':1}");
    for (String body :
        List.of(
            "",
            "{'client':'c'}",
            batch(0, vote),
            batch(1, vote) + "x",
            batch(1, vote, upsert("b", "'offset':1")),
            batch(1, vote, upsert("b", "'docID':'bae'")),
            batch(1, vote, "{'op':'delete','collection':'Task','docID':'bae','expected':{}}"))) {
      assertThat(post(Person.NOBODY, body).statusCode()).as(body).isEqualTo(400);
    }
    assertThat(send(1, Collections.nCopies(101, vote).toArray(String[]::new)).statusCode())
        .isEqualTo(413);
    assertThat(tasks("id")).isEqualTo("[]");
  }

  private static String upsert(String id, String values) {
    return "{'op':'upsert','collection':'Task','key':{'id':'%s'},%s}".formatted(id, values);
  }

  private static String batch(int number, String... operations) {
    return "{'client':'c','batch':%d,'operations':[%s]}"
        .formatted(number, String.join(",", operations));
  }

  private JsonNode results(int number, String... operations) throws Exception {
    HttpResponse<String> response = send(number, operations);
    assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    return JSON.readTree(response.body()).path("results");
  }

  private HttpResponse<String> send(int number, String... operations) throws Exception {
    return post(Person.NOBODY, batch(number, operations));
  }

  private HttpResponse<String> post(Person caller, String body) throws Exception {
    return caller.sendRequest(node, "POST", "/api/v0/ingest/client", body.replace('\'', '"'));
  }

  private String tasks(String fields) throws Exception {
    String response = Person.NOBODY.graphql(node, "{Task(order:{id:ASC}){" + fields + "}}");
    return JSON.readTree(response).at("/data/Task").toString().replace('"', '\'');
  }
}
