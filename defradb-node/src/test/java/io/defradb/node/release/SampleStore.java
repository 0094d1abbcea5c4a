package io.defradb.node.release;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.defradb.lens.LensModules;
import io.defradb.node.testing.Person;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The content of the stored samples ({@code src/test/resources/stores}), as requests to a node.
 * {@link #fill} uses every feature with stored data, and {@link #READS} read all of it. In requests
 * {@code '} stands for a quote.
 *
 * @param host name and port of the node's HTTP API
 */
record SampleStore(String host) {
  /** Requests in the form {@code <who> <request>}: GraphQL in braces, or a method with its path. */
  static final List<String> READS =
      List.of(
          "nobody GET /api/v0/collections?get_inactive=true",
          "nobody GET /api/v0/schema",
          "nobody GET /api/v0/collections/indexes",
          "nobody {Author(order:{name:ASC}){_docID name born books(order:{title:ASC}){title}"
              + " contact{email}}}",
          "nobody {Book(showDeleted:true,order:{title:ASC}){_deleted _docID title year rating"
              + " inPrint tags scores meta cover place sold balance author{name}"
              + " _version{cid height signature{type identity}}}}",
          "nobody {Book(filter:{year:{_gt:1990}}){title}}",
          "nobody {Book(filter:{tags:{_any:{_eq:'sea'}}}){title}}",
          "nobody {Book(filter:{meta:{pages:{_gt:100}}}){title}}",
          "nobody {Book(filter:{author:{name:{_eq:'Ann'}}},order:{title:ASC}){title}}",
          "nobody {Contact(filter:{email:{_eq:'ann@a.example'}}){author{name}}}",
          "nobody {Book(order:{_alias:{near:DESC}}){title"
              + " near:_similarity(place:{vector:[1,0,0]})}}",
          "nobody {_count(Book:{}) _sum(Book:{field:sold})}",
          "nobody {User(order:{name:ASC}){name email}}",
          "nobody {Live(order:{label:ASC}){label by}}",
          "nobody {Kept(order:{label:ASC}){label}}",
          "nobody {Secret(order:{hint:ASC}){text hint}}",
          "nobody {Ledger(order:{entry:ASC}){entry}}",
          "nobody {_commits(order:{height:ASC}){cid height docID fieldName delta links{cid name}"
              + " signature{type identity value}}}",
          "nobody {Note{text}}",
          "ann {Note(order:{text:ASC}){_docID text _version{cid}}}",
          "bob {Note{text}}",
          "bob {_commits(order:{height:ASC}){cid docID}}",
          "nobody GET /api/v0/p2p/replicators",
          "nobody GET /api/v0/p2p/collections",
          "nobody GET /api/v0/ingest/positions",
          "nobody GET /api/v0/changes?kinds=document,collection,schema,access"
              + "&include=before,after,delta");

  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Map<String, Person> PEOPLE =
      Map.of("nobody", Person.NOBODY, "ann", Staff.ANN, "bob", Staff.BOB);

  /** A peer that never responds, because its private key does not exist. */
  private static final String ABSENT_PEER =
      "{\"ID\":\"12D3KooWEGYUbYX8cKYeXZxH3gYjzXHkkWQYZ3yfGZrfuUWsrCvX\","
          + "\"Addrs\":[\"/ip4/127.0.0.1/tcp/25199\"]}";

  /** Stores contain the paths of modules, so this path is the same on every machine. */
  private static final Path MODULES = Path.of("/tmp/defradb-test-lenses");

  private static final String POLICY =
      """
      name: notes
      resources:
        note:
          permissions:
            read: {expr: owner + reader}
            update: {expr: owner}
            delete: {expr: owner}
          relations:
            owner: {types: [actor]}
            reader: {types: [actor]}
      """;
  private static final String SDL =
      """
      type Author {name: String born: DateTime books: [Book] contact: Contact}
      type Contact {email: String @index(unique: true) author: Author @primary}
      type Book @index(includes: [{field: "year", direction: DESC}, {field: "title"}]) {
        title: String year: Int rating: Float inPrint: Boolean @default(bool: true)
        tags: [String!] @index scores: [Int] meta: JSON @index cover: Blob
        place: [Float32!] @constraints(size: 3)
        sold: Int @crdt(type: pcounter) balance: Float @crdt(type: pncounter)
        author: Author
      }
      type Ledger @branchable {entry: String}
      type Secret {text: String hint: String}
      type User {name: String @index}
      """;

  /** Creates the module that the samples refer to, unless it exists. */
  static String lens(String arguments) throws IOException {
    Files.createDirectories(MODULES);
    String path =
        Files.exists(MODULES.resolve("merging.wasm"))
            ? "file://" + MODULES.resolve("merging.wasm")
            : LensModules.write(MODULES, "merging", LensModules.merging());
    return "{\"Lenses\":[{\"Path\":\"" + path + "\",\"Arguments\":" + arguments + "}]}";
  }

  /** Returns the body of the response to one of {@link #READS}. */
  String read(String line) throws IOException, InterruptedException {
    int blank = line.indexOf(' ');
    String who = line.substring(0, blank);
    String request = line.substring(blank + 1);
    return request.startsWith("{")
        ? graphql(who, request)
        : send(who, "GET", request.substring("GET ".length()), "");
  }

  /** Fills a store, and returns the requests that read all of it. */
  List<String> fill() throws IOException, InterruptedException {
    new SampleRetention(this).fill();
    var requests = new ArrayList<>(READS);
    requests.addAll(SampleRetention.READS);
    String since = "/changes?since=" + newestSeq() + "&"; // earlier entries are gone
    requests.replaceAll(request -> request.replace("/changes?", since));
    send("nobody", "POST", "/api/v0/schema", SDL);
    fillBooks();
    fillVersions();
    fillViews();
    graphql("nobody", "mutation{create_Secret(encrypt:true,input:{text:'t1',hint:'h1'}){text}}");
    graphql(
        "nobody",
        "mutation{create_Secret(encryptFields:[text],input:{text:'t2',hint:'h2'}){text}}");
    graphql("nobody", "mutation{create_Ledger(input:[{entry:'e1'},{entry:'e2'}]){entry}}");
    graphql(
        "nobody", "mutation{update_Ledger(filter:{entry:{_eq:'e1'}},input:{entry:'e3'}){entry}}");
    fillNotes();
    ingest(0, 2);
    send(
        "nobody",
        "POST",
        "/api/v0/p2p/replicators",
        "{\"Info\":" + ABSENT_PEER + ",\"Collections\":[\"Ledger\"],\"Trusted\":false}");
    send("nobody", "POST", "/api/v0/p2p/collections", "[\"Author\"]");
    register("reader", 3);
    return requests;
  }

  private void fillBooks() throws IOException, InterruptedException {
    String ann = create("Author", "name:'Ann',born:'1950-02-03T04:05:06.789+01:00'");
    String bob = create("Author", "name:'Bob'");
    create("Contact", "email:'ann@a.example',author:'" + ann + "'");
    create(
        "Book",
        "title:'Waves',year:1999,rating:4.5,tags:['sea','wind'],scores:[1,null,9007199254740993],"
            + "meta:{pages:300,parts:[{n:1},{n:'two'}]},cover:'00ff',place:[1,0.5,0],sold:3,"
            + "balance:-1.25,author:'"
            + ann
            + "'");
    create("Book", "title:'Hills',year:1980,inPrint:false,place:[0,1,0],author:'" + ann + "'");
    create("Book", "title:'Gone',year:2001,author:'" + bob + "'");
    graphql(
        "nobody",
        "mutation{update_Book(filter:{title:{_eq:'Waves'}},input:{sold:4,balance:2}){title}}");
    graphql("nobody", "mutation{delete_Book(filter:{title:{_eq:'Gone'}}){title}}");
  }

  private void fillVersions() throws IOException, InterruptedException {
    graphql("nobody", "mutation{create_User(input:[{name:'Old'}]){name}}");
    String patch =
        "[{\\\"op\\\":\\\"add\\\",\\\"path\\\":\\\"/User/Fields/-\\\","
            + "\\\"value\\\":{\\\"Name\\\":\\\"email\\\",\\\"Kind\\\":\\\"String\\\"}}]";
    String body =
        "{\"Patch\":\""
            + patch
            + "\",\"SetAsDefaultVersion\":true,\"Migration\":"
            + lens("{\"email\":\"none\"}")
            + "}";
    send("nobody", "PATCH", "/api/v0/schema", body);
    graphql("nobody", "mutation{create_User(input:[{name:'New',email:'n@a.example'}]){name}}");
  }

  private void fillViews() throws IOException, InterruptedException {
    String view = "{\"Query\":\"Book{label: title}\",\"SDL\":\"type %s\",\"Transform\":%s}";
    String live = "Live @materialized(if: false) {label: String by: String}";
    String transform = lens("{\"by\":\"lens\"}");
    send("nobody", "POST", "/api/v0/view", view.formatted(live, transform));
    send(
        "nobody",
        "POST",
        "/api/v0/view",
        view.formatted("Kept @materialized {label: String}", "null"));
    send("nobody", "POST", "/api/v0/view/refresh", "");
  }

  private void fillNotes() throws IOException, InterruptedException {
    String policy =
        JSON.readTree(send("ann", "POST", "/api/v0/acp/document/policy", POLICY))
            .get("PolicyID")
            .asText();
    send(
        "nobody",
        "POST",
        "/api/v0/schema",
        "type Note @policy(id: \"" + policy + "\", resource: \"note\") {text: String}");
    String shared = docId(graphql("ann", "mutation{create_Note(input:{text:'shared'}){_docID}}"));
    graphql("ann", "mutation{create_Note(input:{text:'own'}){_docID}}");
    send(
        "ann",
        "POST",
        "/api/v0/acp/document/relationship",
        "{\"CollectionName\":\"Note\",\"DocID\":\""
            + shared
            + "\",\"Relation\":\"reader\",\"TargetActor\":\""
            + PEOPLE.get("bob").did()
            + "\"}");
  }

  /** Sends records of a topic from one offset to another and returns the response. */
  String ingest(int from, int to) throws IOException, InterruptedException {
    var operations = new StringBuilder();
    for (int offset = from; offset <= to; offset++) {
      operations
          .append(offset == from ? "" : ",")
          .append("{\"op\":\"upsert\",\"collection\":\"User\",\"offset\":" + offset)
          .append(",\"key\":{\"name\":\"u" + offset + "\"},\"document\":{\"email\":\"e\"}}");
    }
    String position =
        "{\"sink\":\"users\",\"clusterId\":\"c1\",\"topic\":\"users\",\"topicId\":\"t1\","
            + "\"partition\":0}";
    return send(
        "nobody",
        "POST",
        "/api/v0/ingest",
        "{\"position\":" + position + ",\"digest\":\"d\",\"operations\":[" + operations + "]}");
  }

  void register(String consumer, long seq) throws IOException, InterruptedException {
    String feedId =
        JSON.readTree(send("nobody", "GET", "/api/v0/changes/info", "")).get("feedId").asText();
    String body = "{\"feedId\":\"" + feedId + "\",\"seq\":" + seq + ",\"ttlSeconds\":86400}";
    send("nobody", "PUT", "/api/v0/changes/consumers/" + consumer, body);
  }

  long newestSeq() throws IOException, InterruptedException {
    return JSON.readTree(send("nobody", "GET", "/api/v0/changes/info", ""))
        .get("newestSeq")
        .asLong();
  }

  String create(String type, String input) throws IOException, InterruptedException {
    return docId(graphql("nobody", "mutation{create_" + type + "(input:{" + input + "}){_docID}}"));
  }

  private static String docId(String response) throws IOException {
    JsonNode docId = JSON.readTree(response).findValue("_docID");
    return docId.asText();
  }

  String graphql(String who, String request) throws IOException, InterruptedException {
    String query = JSON.writeValueAsString(request.replace('\'', '"'));
    String response = send(who, "POST", "/api/v0/graphql", "{\"query\":" + query + "}");
    if (response.contains("\"errors\"")) {
      throw new IllegalStateException(request + " answered " + response);
    }
    return response;
  }

  /** Returns the body of a response whose status must be 200. */
  String send(String who, String method, String path, String body)
      throws IOException, InterruptedException {
    HttpResponse<String> response = PEOPLE.get(who).sendRequest(host, host, method, path, body);
    if (response.statusCode() != 200) {
      throw new IllegalStateException(method + " " + path + " answered " + response.body());
    }
    return response.body().strip();
  }
}
