package io.defradb.cli.training;

import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Sends typical GraphQL requests to a node during the training run in which the JVM records its AOT
 * cache. The requests create, change, read and query documents. They depend only on their number,
 * so that every package is made from the same ones.
 */
final class Workload {
  static final String COLLECTION = "Person";

  private static final String TYPES =
      """
      type Person {
        name: String @index
        age: Int
        points: Float
        verified: Boolean
        city: String
        pets: [Pet]
      }
      type Pet { name: String  owner: Person }
      """;

  private static final String COMMIT_FIELDS =
      " { cid height fieldName delta links { cid } signature { type identity value } }";

  private static final String CREATE_FROM_VARIABLE =
      "mutation($input: [PersonMutationInputArg!]) "
          + "{ create_Person(input: $input) { _docID name } }";
  private static final int KINDS_OF_REQUESTS = 12;
  private static final int ROUNDS_PER_SCAN = 20;

  private static final Pattern CREATED = Pattern.compile("\"_docID\":\\s*\"(bae-[0-9a-f-]+)\"");

  private final HttpClient http = HttpClient.newHttpClient();
  private final URI node;
  private String lastCreated = "";

  Workload(URI node) {
    this.node = node;
  }

  void addTypes() throws IOException, InterruptedException {
    send("schema", TYPES);
    query("{ __schema { queryType { name } types { name fields { name } } } }", "");
  }

  void run(int requests) throws IOException, InterruptedException {
    for (int i = 0; i < requests; i++) {
      if (i % KINDS_OF_REQUESTS == 0) {
        query(CREATE_FROM_VARIABLE, variables(i));
      } else {
        query(request(i), "");
      }
    }
  }

  /** Connects without a request, as a health check of a load balancer does. */
  void connectAndLeave() throws IOException {
    new Socket(node.getHost(), node.getPort()).close();
  }

  private String request(int number) {
    String name = "person" + number / KINDS_OF_REQUESTS * KINDS_OF_REQUESTS;
    String document = "(docID: \"" + lastCreated + "\")";
    return switch (number % KINDS_OF_REQUESTS) {
      case 1, 2, 5, 9 -> "mutation { create_Person(input: {" + person(number) + "}) { _docID } }";
      case 3 ->
          "query { Person(filter: {name: {_eq: \"" + name + "\"}}) { _docID name age city } }";
      case 4 ->
          "mutation { update_Person(filter: {name: {_eq: \""
              + name
              + "\"}}, input: {age: "
              + number % 90
              + "}) { _docID age } }";
      case 6 -> scan(number / KINDS_OF_REQUESTS, document);
      case 7, 8, 10 -> "{ Person" + document + " { name age points city } }";
      default -> latestCommits(document);
    };
  }

  /** Returns a scan now and then. A loop gets compiled soon enough without a profile. */
  private static String scan(int round, String document) {
    return switch (round % ROUNDS_PER_SCAN) {
      case 0 -> "query { Person(order: {age: DESC}, limit: 10) { name points pets { name } } }";
      case 1 -> "query { _commits(limit: 5) { cid height links { cid name } } }";
      default -> latestCommits(document);
    };
  }

  private static String latestCommits(String document) {
    return "{ _latestCommits" + document + COMMIT_FIELDS + " }";
  }

  /** Returns the further members of a request that creates its document from a variable. */
  private String variables(int number) {
    String person = person(number).replaceAll("(\\w+):", "\"$1\":");
    return ", \"variables\": {\"input\": [{" + person + "}]}";
  }

  private String person(int number) {
    return "name: \"person"
        + number
        + "\", age: "
        + number % 90
        + ", points: "
        + number
        + ".5, verified: true, city: \"Oslo\"";
  }

  private void query(String graphql, String members) throws IOException, InterruptedException {
    String quoted = graphql.replace("\\", "\\\\").replace("\"", "\\\"");
    String response = send("graphql", "{\"query\": \"" + quoted + "\"" + members + "}");
    if (response.contains("\"errors\"")) {
      throw new IOException("request failed: " + graphql + ": " + response);
    }
    Matcher created = CREATED.matcher(response);
    if (graphql.contains("create_") && created.find()) {
      lastCreated = created.group(1);
    }
  }

  private String send(String path, String body) throws IOException, InterruptedException {
    var request =
        HttpRequest.newBuilder(node.resolve("/api/v0/" + path))
            .timeout(Duration.ofMinutes(1))
            .POST(HttpRequest.BodyPublishers.ofString(body))
            .build();
    HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
    if (response.statusCode() != 200) {
      throw new IOException("request failed: " + body + ": " + response.body());
    }
    return response.body();
  }
}
