package io.defradb.node.reference;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;

/**
 * Writes documents of all kinds to a node: every type of value, relations, counters, histories,
 * deletes, a second version of a collection, indexes, views and a branchable collection. Equal
 * seeds write equal data.
 */
final class MigrationWorkload {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final int AT_ONCE = 50;
  private static final String SDL =
      """
      type Person @index(includes: [{field: "ratio", direction: DESC}, {field: "born"}]) {
        name: String
        mail: String @index(unique: true)
        age: Int @default(int: 18)
        height: Float
        ratio: Float32
        isMember: Boolean
        born: DateTime
        photo: Blob
        extra: JSON
        tags: [String!] @index
        scores: [Int]
        places: [Float!]
        visits: Int @crdt(type: pncounter)
        distance: Float @crdt(type: pcounter)
        boss: Person
        pets: [Pet]
      }
      type Pet { name: String owner: Person }
      type Payment @branchable { cents: Int note: String }
      """;

  private final HttpClient client = HttpClient.newHttpClient();
  private final String url;
  private final Random random;

  /** Creates a workload. {@code url} is the node's address with port. */
  MigrationWorkload(String url, long seed) {
    this.url = url;
    this.random = new Random(seed);
  }

  /** Writes this number of documents, and one with a history of {@code longest} commits. */
  void write(int documents, int longest) throws Exception {
    send("POST", "/schema", SDL);
    List<String> people = create("Person", documents / 2, this::person);
    List<String> deletions = change("Person", people);
    patch("Person", "nick", true);
    people.addAll(
        create("Person", documents / 5, i -> person(documents + i) + ",nick:\"N" + i + "\""));
    create(
        "Pet",
        documents / 5,
        i -> "name:\"pet" + i + "\",owner:\"" + people.get(random.nextInt(people.size())) + "\"");
    run(deletions); // existing links stay, but new links to deleted documents are rejected
    patch("Pet", "color", false); // the active version is not the last one
    List<String> payments =
        create("Payment", documents / 10, i -> "cents:" + i + ",note:\"" + text(20) + "\"");
    List<String> updates = new ArrayList<>();
    for (int i = 0; i < payments.size(); i += 3) {
      updates.add(
          "update_Payment(docID:\"" + payments.get(i) + "\",input:{cents:-" + i + "}){_docID}");
    }
    String busy = people.get(0);
    for (int i = 0; i < longest; i++) {
      updates.add(
          "update_Person(docID:\"" + busy + "\",input:{visits:1,nick:\"" + i + "\"}){_docID}");
    }
    run(updates);
    send(
        "POST",
        "/view",
        "{\"Query\":\"Person { name age }\","
            + "\"SDL\":\"type Adult @materialized(if: false) { name: String age: Int }\"}");
    send(
        "POST",
        "/view",
        "{\"Query\":\"Pet { name }\",\"SDL\":\"type PetName @materialized(if: true) { name: String"
            + " }\"}");
    send("POST", "/view/refresh", "");
  }

  private void patch(String collection, String field, boolean isMadeActive) throws Exception {
    String operation =
        "[{\\\"op\\\":\\\"add\\\",\\\"path\\\":\\\"/%s/Fields/-\\\",\\\"value\\\":"
            + "{\\\"Name\\\":\\\"%s\\\",\\\"Kind\\\":\\\"String\\\"}}]";
    send(
        "PATCH",
        "/schema",
        ("{\"Patch\":\"" + operation + "\",\"SetAsDefaultVersion\":%s}")
            .formatted(collection, field, isMadeActive));
  }

  private interface Input {
    String of(int i);
  }

  private List<String> create(String collection, int count, Input input) throws Exception {
    List<String> docIds = new ArrayList<>();
    for (int from = 0; from < count; from += AT_ONCE) {
      var inputs = new StringBuilder();
      for (int i = from; i < Math.min(count, from + AT_ONCE); i++) {
        inputs.append('{').append(input.of(i)).append("},");
      }
      JsonNode created =
          graphql("mutation{create_" + collection + "(input:[" + inputs + "]){_docID}}");
      created
          .path("create_" + collection)
          .forEach(document -> docIds.add(document.path("_docID").asText()));
    }
    assertThat(docIds).hasSize(count);
    return docIds;
  }

  private String person(int i) {
    var input = new StringBuilder("name:\"" + text(8) + "\",mail:\"m" + i + "@example.org\"");
    optional(input, "age:" + random.nextInt(100));
    optional(input, String.format(Locale.ROOT, "height:%.3f", random.nextDouble() * 2));
    optional(input, "ratio:" + random.nextInt(64) / 8.0);
    optional(input, "isMember:" + random.nextBoolean());
    optional(input, "born:\"19" + (10 + random.nextInt(90)) + "-02-03T04:05:06Z\"");
    optional(input, "photo:\"" + Integer.toHexString(0x1000 + random.nextInt(0xe000)) + "\"");
    optional(input, "extra:{a:[1,\"x\",null,{b:true}],n:" + random.nextInt(9) + "}");
    optional(input, "tags:[\"" + text(2) + "\",\"" + text(2) + "\"]");
    optional(input, "scores:[1,null," + random.nextInt(1000) + "]");
    optional(input, "places:[0.5," + random.nextInt(9) + "]");
    optional(input, "visits:" + (random.nextInt(20) - 10));
    optional(input, "distance:" + random.nextInt(100) / 4.0);
    return input.toString();
  }

  private void optional(StringBuilder input, String field) {
    if (random.nextInt(3) > 0) {
      input.append(',').append(field);
    }
  }

  private String text(int length) {
    var text = new StringBuilder();
    for (int i = 0; i < length; i++) {
      text.append((char) ('a' + random.nextInt(26)));
    }
    return text.append("ä").toString();
  }

  /**
   * Updates a third of the documents up to five times, including counters. Returns the mutations
   * that delete a tenth.
   */
  private List<String> change(String collection, List<String> docIds) throws Exception {
    List<String> changes = new ArrayList<>();
    List<String> deletions = new ArrayList<>();
    for (String docId : docIds) {
      for (int left = random.nextInt(3) == 0 ? 1 + random.nextInt(5) : 0; left > 0; left--) {
        var input = new StringBuilder("name:\"" + text(5) + "\"");
        optional(input, "visits:" + (random.nextInt(9) - 4));
        optional(input, "distance:0.25");
        optional(input, "age:" + (random.nextBoolean() ? "null" : "7"));
        optional(input, "boss:\"" + docIds.get(random.nextInt(docIds.size())) + "\"");
        changes.add(
            "update_" + collection + "(docID:\"" + docId + "\",input:{" + input + "}){_docID}");
      }
      if (random.nextInt(10) == 0 && !docId.equals(docIds.get(0))) {
        deletions.add("delete_" + collection + "(docID:\"" + docId + "\"){_docID}");
      }
    }
    run(changes);
    return deletions;
  }

  /**
   * Runs mutations one after the other, because the reference runs those of one request in any
   * order.
   */
  private void run(List<String> mutations) throws Exception {
    for (String mutation : mutations) {
      graphql("mutation{" + mutation + "}");
    }
  }

  JsonNode graphql(String query) throws Exception {
    JsonNode answer =
        JSON.readTree(
            send("POST", "/graphql", JSON.createObjectNode().put("query", query).toString()));
    assertThat(answer.has("errors")).as("%s: %s", query, answer).isFalse();
    return answer.path("data");
  }

  /** Returns the rows of every response, in an order that does not depend on the node. */
  Set<String> rows(String query) throws Exception {
    Set<String> rows = new TreeSet<>();
    graphql(query).forEach(answer -> answer.forEach(row -> rows.add(row.toString())));
    return rows;
  }

  String send(String method, String path, String body) throws IOException, InterruptedException {
    var request =
        HttpRequest.newBuilder(URI.create("http://" + url + "/api/v0" + path))
            .method(method, HttpRequest.BodyPublishers.ofString(body))
            .build();
    HttpResponse<String> answer = client.send(request, HttpResponse.BodyHandlers.ofString());
    assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
    return answer.body();
  }
}
