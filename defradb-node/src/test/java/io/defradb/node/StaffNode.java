package io.defradb.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.defradb.crypto.KeyType;
import io.defradb.lens.LensModules;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;

/** A node with employees whose fields have policies. In requests, {@code '} stands for a quote. */
final class StaffNode implements AutoCloseable {
  static final ObjectMapper JSON = new ObjectMapper();
  static final Person OWNER = Person.make(KeyType.SECP256K1);
  static final Person COLLEAGUE = Person.make(KeyType.SECP256K1);
  static final String POLICY =
      """
      name: staff
      resources:
        employee:
          permissions:
            read: {expr: owner + colleague + auditor + hr}
            update: {expr: owner + colleague + auditor + hr}
            delete: {expr: owner + colleague}
            read_pay: {expr: owner + auditor}
            set_pay: {expr: owner + hr}
          relations:
            owner: {types: [actor]}
            colleague: {types: [actor]}
            auditor: {types: [actor]}
            hr: {types: [actor]}
      """;
  static final String LINK = "@policy(id: 'POLICY', resource: 'employee')";
  static final String SECRET = "@permission(read: 'read_pay', update: 'set_pay')";

  final DefraNode node;
  final Path root;
  private final String policyId;

  StaffNode(NodeConfig config) throws Exception {
    root = Files.createDirectories(config.rootDirectory());
    node = DefraNode.start(TestNodes.protecting(config));
    policyId = JSON.readTree(ok("POST", "/acp/document/policy", POLICY)).get("PolicyID").asText();
  }

  /** Starts a node in memory, with the types Team and Employee. */
  static StaffNode withTypes(Path root, String nameDirective) throws Exception {
    var staff = new StaffNode(TestNodes.inMemory(root));
    assertThat(
            staff.addSchema(
                """
        type Team { title: String members: [Employee] }
        type Employee LINK {
          name: String %s age: Int @index team: Team grade: Int @permission(update: 'set_pay')
          salary: Int SECRET review: String SECRET scores: [Int] SECRET
        }"""
                    .formatted(nameDirective)))
        .contains("VersionID");
    return staff;
  }

  String addSchema(String sdl) throws Exception {
    return call(
            OWNER,
            "POST",
            "/schema",
            sdl.replace("LINK", LINK).replace("SECRET", SECRET).replace("POLICY", policyId))
        .body();
  }

  HttpResponse<String> call(Person person, String method, String path, String body)
      throws Exception {
    return person.sendRequest(node, method, "/api/v0" + path, body.replace('\'', '"'));
  }

  /** Sends a request as the owner, which must succeed. */
  String ok(String method, String path, String body) throws Exception {
    HttpResponse<String> response = call(OWNER, method, path, body);
    assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    return response.body();
  }

  String query(Person person, String request) throws Exception {
    return person.graphql(node, request).replace('"', '\'');
  }

  String create(String type, String input) throws Exception {
    String response =
        OWNER.graphql(node, "mutation{create_" + type + "(input:{" + input + "}){_docID}}");
    assertThat(response).doesNotContain("errors");
    return JSON.readTree(response).findValue("_docID").asText();
  }

  String update(Person person, String docId, String input) throws Exception {
    return query(
        person, "mutation{update_Employee(docID:'" + docId + "',input:{" + input + "}){name}}");
  }

  void relate(String method, String docId, String relation, String actor) throws Exception {
    ok(
        method,
        "/acp/document/relationship",
        "{'CollectionName':'Employee','DocID':'%s','Relation':'%s','TargetActor':'%s'}"
            .formatted(docId, relation, actor));
  }

  byte[] export(Person person, boolean hasHistory) throws Exception {
    Path file = root.resolveSibling(root.getFileName() + ".export");
    Files.deleteIfExists(file);
    var response =
        call(
            person,
            "POST",
            "/backup/export",
            "{'filepath':'%s','history':%s}".formatted(file, hasHistory));
    assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    return Files.readAllBytes(file);
  }

  HttpResponse<String> restore(Person person, byte[] export) throws Exception {
    Path file = Files.write(root.resolveSibling(root.getFileName() + ".import"), export);
    return call(
        person,
        "POST",
        "/backup/import",
        "{'filepath':'%s','history':%s}".formatted(file, export[0] != '{'));
  }

  /**
   * Adds the field {@code city} with a lens that gives unset fields the values of a JSON object.
   */
  void migrate(String defaults) throws Exception {
    ok(
        "PATCH",
        "/schema",
        "{'Patch':'[{\\'op\\':\\'add\\',\\'path\\':\\'/Employee/Fields/-\\',\\'value\\':{\\'Name\\':\\'city\\',\\'Kind\\':\\'String\\'}}]',"
            + "'SetAsDefaultVersion':true,'Migration':{'Lenses':[{'Path':'%s','Arguments':%s}]}}"
                .formatted(LensModules.write(root, "merging", LensModules.merging()), defaults));
  }

  @Override
  public void close() {
    node.close();
  }
}
