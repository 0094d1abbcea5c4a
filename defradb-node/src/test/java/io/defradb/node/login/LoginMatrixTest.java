package io.defradb.node.login;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.http.audit.AuditSettings;
import io.defradb.node.login.LoginNode.Kind;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Calls every operation of a node that requires a login, with every kind of login and of role. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
class LoginMatrixTest {
  private static final String POLICY =
      """
      name: notes
      resources:
        note:
          permissions:
            read: {expr: owner + reader}
            update: {expr: owner}
            delete: {expr: owner}
          relations: {owner: {types: [actor]}, reader: {types: [actor]}}
      """;

  private record Call(String method, String path, String body) {}

  private record Operation(String method, String path, String permission) {
    HttpResponse<String> callAs(Caller caller) throws Exception {
      return caller.call(method, path.replace("{name}", "None").replaceAll("\\{\\w+}", "0"), "");
    }
  }

  private final List<Operation> operations = new ArrayList<>();
  private LoginNode node;
  private String payId;
  private String payCid;

  @BeforeAll
  void start(@TempDir Path root) throws Exception {
    node = new LoginNode(root, AuditSettings.Level.READ);
    Caller owner = node.owner;
    String policy = owner.ok("POST", "/acp/document/policy", POLICY).get("PolicyID").asText();
    owner.ok(
        "POST",
        "/schema",
        "type Person { name: String pays: [Pay] } type Pay @branchable { text: String @index person: Person }"
            + " type Note @policy(id: '"
            + policy
            + "', resource: 'note') { text: String }");
    String personId = create(owner, "Person", "name:'Ann'");
    payId = create(owner, "Pay", "text:'hidden',person:'" + personId + "'");
    payCid = Caller.JSON.readTree(owner.graphql("{Pay{_version{cid}}}")).findValue("cid").asText();
    for (String view : List.of("Computed @materialized(if: false)", "Stored @materialized")) {
      owner.ok("POST", "/view", "{'Query':'Pay{text}','SDL':'type " + view + " {text: String}'}");
    }
    owner.ok("POST", "/view/refresh", "");
    owner.ok("PUT", "/roles/other", "{'read':['Person','Note'],'write':['Person','Note']}");
    owner.ok("PUT", "/roles/reader", "{'read':['Pay','Person','Stored']}");
    owner.ok("PUT", "/roles/creator", "{'write':['Pay']}");
    owner.ok("PUT", "/roles/writer", "{'read':['*'],'write':['Pay']}");
    for (Map.Entry<String, JsonNode> path :
        Caller.JSON.readTree(owner.page("/openapi.json").body()).get("paths").properties()) {
      for (Map.Entry<String, JsonNode> method : path.getValue().properties()) {
        operations.add(
            new Operation(
                method.getKey().toUpperCase(Locale.ROOT),
                path.getKey(),
                method.getValue().path("x-permission").asText()));
      }
    }
    assertThat(operations).hasSizeGreaterThan(90);
  }

  @AfterAll
  void stop() {
    node.close();
  }

  private static String create(Caller caller, String type, String input) throws Exception {
    String response =
        caller.graphql("mutation{create_" + type + "(input:{" + input + "}){_docID}}");
    assertThat(response).contains("bae-");
    return Caller.JSON.readTree(response).findValue("_docID").asText();
  }

  @Test
  void givenNoLogin_thenOnlyTheHealthCheckResponds() throws Exception {
    for (Operation operation : operations) {
      assertThat(operation.callAs(node.anonymous).statusCode()).as("%s", operation).isEqualTo(401);
    }
    for (String path : List.of("/", "/metrics", "/openapi.json", "/api/v0/none")) {
      assertThat(node.anonymous.withHeaders("Accept", "text/html").page(path).statusCode())
          .as(path)
          .isEqualTo(401);
    }
    assertThat(node.anonymous.page("/health-check").statusCode()).isEqualTo(200);
  }

  @ParameterizedTest
  @EnumSource(names = {"TOKEN", "OIDC", "CERTIFICATE"})
  void givenALoginWithoutARole_thenEveryOperationIsRejected(Kind kind) throws Exception {
    Caller stranger = node.login(kind, "stranger");

    for (Operation operation : operations) {
      HttpResponse<String> response = operation.callAs(stranger);
      assertThat(response.statusCode()).as("%s", operation).isEqualTo(403);
      assertThat(response.body()).contains(stranger.did() + " has no role");
    }
  }

  @ParameterizedTest
  @EnumSource
  void givenAnOperationWithAPermission_thenItNeedsARelationshipToTheNodeAndIsAudited(Kind kind)
      throws Exception {
    Caller user = node.login(kind, "user", "writer");
    Caller connector = node.relate(node.login(kind, "connector"), "connector");
    Caller administrator = node.relate(node.login(kind, "administrator"), "admin");

    for (Operation operation : operations) {
      String permission = operation.permission();
      if (permission.isEmpty() || permission.startsWith("nac-")) { // see NodeAccessTest
        continue;
      }
      assertThat(operation.callAs(user).body())
          .as("%s", operation)
          .contains("Permission: " + permission);
      assertThat(operation.callAs(connector).statusCode() == 403)
          .as("%s", operation)
          .isEqualTo(!permission.startsWith("feed-"));
      assertThat(operation.callAs(administrator).statusCode())
          .as("%s", operation)
          .isNotIn(401, 403);
    }
    assertThat(user.call("POST", "/acp/node/disable", "").body()).contains("not authorized");
    assertThat(
            user.call("POST", "/acp/node/relationship", "{'Relation':'admin','TargetActor':'*'}")
                .body())
        .contains("not authorized");
    assertThat(
            node.audit().stream()
                .filter(line -> line.path("user").asText().equals(administrator.did())))
        .hasSize(
            (int)
                operations.stream()
                    .filter(it -> !it.permission().isEmpty() && !it.permission().startsWith("nac-"))
                    .count());
  }

  private static Call query(String text) {
    return new Call("POST", "/graphql", Caller.body(text));
  }

  private List<Call> reads() {
    String ccip =
        HexFormat.of().formatHex("{\"query\":\"{Pay{text}}\"}".getBytes(StandardCharsets.UTF_8));
    return List.of(
        query("{Pay{text}}"),
        query("{Pay(docID:'" + payId + "'){text}}"),
        query("{Pay(filter:{text:{_eq:'hidden'}}){text}}"),
        query("{Pay(order:{text:DESC}){text}}"),
        query("{Pay(cid:'" + payCid + "'){text}}"),
        query("{Person{pays{text}}}"),
        query("{Person(filter:{pays:{text:{_eq:'hidden'}}}){hidden:name}}"),
        query("{hidden:_count(Pay:{})}"),
        query("{Computed{text}}"),
        query("{Stored{text}}"),
        query("{commits{docID}}"),
        query("{commits(cid:'" + payCid + "'){docID}}"),
        query("{latestCommits(docID:'" + payId + "'){docID}}"),
        new Call("GET", "/collections/Pay", ""),
        new Call("GET", "/collections/Pay/" + payId, ""),
        new Call("GET", "/changes?since=0&include=after", ""),
        new Call("GET", "/changes?since=0&collections=Pay", ""),
        new Call("GET", "/changes/snapshot?collections=Pay", ""),
        new Call("GET", "/changes/documents/" + payId, ""),
        new Call("POST", "/ccip", "{'sender':'0x0','data':'0x" + ccip + "'}"));
  }

  private boolean sees(Caller caller, Call call) throws Exception {
    String body = caller.call(call.method(), call.path(), call.body()).body();
    return body.contains("hidden") || body.contains("68696464656e") || body.contains(payId);
  }

  @ParameterizedTest
  @EnumSource
  void givenEveryWayToRead_thenOnlyARoleThatReadsTheCollectionSeesIt(Kind kind) throws Exception {
    Caller reader = node.login(kind, "reader", "reader");
    Caller outsider = node.login(kind, "outsider", "other", "creator");

    for (Call call : reads()) {
      assertThat(sees(reader, call)).as("%s", call).isTrue();
      assertThat(sees(outsider, call)).as("%s", call).isFalse();
    }
    assertThat(outsider.graphql("subscription{Pay{text}}"))
        .contains("no role of the caller may read");
    assertThat(outsider.graphql("query @explain(type:execute){Pay{text}}"))
        .contains("no role of the caller may read");
    assertThat(outsider.graphql("{Person{name}}")).contains("Ann");
  }

  @ParameterizedTest
  @EnumSource
  void givenEveryWayToWrite_thenOnlyARoleThatWritesTheCollectionChangesIt(Kind kind)
      throws Exception {
    Caller reader = node.relate(node.login(kind, "viewer", "reader"), "connector");
    Caller creator = node.relate(node.login(kind, "creator", "creator"), "connector");
    Caller writer = node.relate(node.login(kind, "writer", "writer"), "connector");
    List<Call> writes =
        List.of(
            new Call("PATCH", "/collections/Pay/ID", "{'text':'changed'}"),
            new Call("DELETE", "/collections/Pay/ID", ""),
            new Call(
                "PATCH",
                "/collections/Pay",
                "{'filter':{'_docID':{'_eq':'ID'}},'updater':'{\\'text\\':\\'changed\\'}'}"),
            new Call("DELETE", "/collections/Pay", "{'filter':{'_docID':{'_eq':'ID'}}}"),
            query("mutation{update_Pay(docID:'ID',input:{text:'changed'}){text}}"),
            query("mutation{delete_Pay(docID:'ID'){text}}"),
            query(
                "mutation{upsert_Pay(filter:{_docID:{_eq:'ID'}},create:{},update:{text:'changed'}){text}}"),
            new Call(
                "POST",
                "/ingest",
                "{'position':{'sink':'"
                    + kind
                    + "','clusterId':'','topic':'t','topicId':'','partition':0},"
                    + "'operations':[{'op':'delete','collection':'Pay','offset':1,'docID':'ID'}]}"));

    for (Call call : writes) {
      String text = kind + "-" + writes.indexOf(call);
      String docId = create(writer, "Pay", "text:'" + text + "'");
      String path = call.path().replace("/ID", "/" + docId);
      String body = call.body().replace("'ID", "'" + docId);
      for (Caller denied : List.of(reader, creator)) {
        assertThat(denied.call(call.method(), path, body).body())
            .as("%s", call)
            .contains("no role of the caller may");
      }
      String read = "{Pay(docID:'" + docId + "'){text}}";
      assertThat(writer.graphql(read)).as("%s", call).contains(text);
      writer.ok(call.method(), path, body);
      assertThat(writer.graphql(read)).as("%s", call).doesNotContain(text);
    }
    String created = "{'text':'by " + kind + "'}";
    assertThat(reader.status("POST", "/collections/Pay", created)).isEqualTo(403);
    creator.ok("POST", "/collections/Pay", created);
    assertThat(creator.graphql("mutation{create_Pay(input:{text:'blind " + kind + "'}){text}}"))
        .isEqualTo("{\"data\":{\"create_Pay\":[]}}");
    assertThat(reader.graphql("{Pay{text}}")).contains("by " + kind, "blind " + kind);
  }

  @ParameterizedTest
  @EnumSource
  void givenAPolicy_thenEveryKindOfLoginOwnsAndSharesDocumentsWithinItsRoles(Kind kind)
      throws Exception {
    Caller author = node.login(kind, "author", "other");
    Caller colleague = node.login(kind, "colleague", "other");
    Caller withoutRole = node.login(kind, "payroll", "reader");
    String docId = create(author, "Note", "text:'of " + kind + "'");
    assertThat(colleague.graphql("{Note{_docID}}")).doesNotContain(docId);

    for (Caller caller : List.of(colleague, withoutRole)) {
      author.ok(
          "POST",
          "/acp/document/relationship",
          "{'CollectionName':'Note','DocID':'"
              + docId
              + "','Relation':'reader','TargetActor':'"
              + caller.did()
              + "'}");
    }

    assertThat(colleague.graphql("{Note{_docID}}")).contains(docId);
    assertThat(withoutRole.graphql("{Note{_docID}}")).doesNotContain(docId);
    assertThat(node.owner.graphql("{Note{_docID}}")).doesNotContain(docId);
    assertThat(author.call("GET", "/changes?since=0&collections=Note", "").body())
        .contains("\"user\":\"" + author.did() + "\"");
  }
}
