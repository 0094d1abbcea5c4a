package io.defradb.node.testing;

import static io.defradb.acp.StaffPolicy.LINK;
import static io.defradb.acp.StaffPolicy.POLICY;
import static io.defradb.acp.StaffPolicy.SECRET;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.defradb.crypto.KeyType;
import io.defradb.lens.LensModules;
import io.defradb.node.DefraNode;
import io.defradb.node.NodeConfig;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;

/** A node with employees whose fields have policies. In requests, {@code '} stands for a quote. */
public final class StaffNode implements AutoCloseable {
  public static final ObjectMapper JSON = new ObjectMapper();
  public static final Person OWNER = Person.make(KeyType.SECP256K1);
  public static final Person COLLEAGUE = Person.make(KeyType.SECP256K1);

  public final DefraNode node;
  public final Path root;
  private final String policyId;

  public StaffNode(NodeConfig config) throws Exception {
    root = Files.createDirectories(config.rootDirectory());
    node = DefraNode.start(TestNodes.protecting(config));
    policyId = JSON.readTree(ok("POST", "/acp/document/policy", POLICY)).get("PolicyID").asText();
  }

  /** Starts a node in memory, with the types Team and Employee. */
  public static StaffNode withTypes(Path root, String nameDirective) throws Exception {
    var staff = new StaffNode(TestNodes.inMemory(root));
    assertThat(
            staff.addSchema(
                """
                type Team { title: String members: [Employee] }
                type Employee LINK {
                  name: String %s age: Int @index team: Team grade: Int @permission(update: 'set_pay')
                  salary: Int SECRET review: String SECRET scores: [Int] SECRET
                }\
                """
                    .formatted(nameDirective)))
        .contains("VersionID");
    return staff;
  }

  public String addSchema(String sdl) throws Exception {
    return call(
            OWNER,
            "POST",
            "/schema",
            sdl.replace("LINK", LINK).replace("SECRET", SECRET).replace("POLICY", policyId))
        .body();
  }

  public HttpResponse<String> call(Person person, String method, String path, String body)
      throws Exception {
    return person.sendRequest(node, method, "/api/v0" + path, body.replace('\'', '"'));
  }

  /** Sends a request as the owner, which must succeed. */
  public String ok(String method, String path, String body) throws Exception {
    HttpResponse<String> response = call(OWNER, method, path, body);
    assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    return response.body();
  }

  public String query(Person person, String request) throws Exception {
    return person.graphql(node, request).replace('"', '\'');
  }

  public String create(String type, String input) throws Exception {
    String response =
        OWNER.graphql(node, "mutation{create_" + type + "(input:{" + input + "}){_docID}}");
    assertThat(response).doesNotContain("errors");
    return JSON.readTree(response).findValue("_docID").asText();
  }

  public String update(Person person, String docId, String input) throws Exception {
    return query(
        person, "mutation{update_Employee(docID:'" + docId + "',input:{" + input + "}){name}}");
  }

  public void relate(String method, String docId, String relation, String actor) throws Exception {
    ok(
        method,
        "/acp/document/relationship",
        "{'CollectionName':'Employee','DocID':'%s','Relation':'%s','TargetActor':'%s'}"
            .formatted(docId, relation, actor));
  }

  /** Exports what a person may read, as commits or as values. */
  public byte[] export(Person person, boolean hasHistory) throws Exception {
    Path file = root.resolveSibling(root.getFileName() + ".export");
    Files.deleteIfExists(file);
    var response =
        call(
            person,
            "POST",
            "/backup/export",
            "{'filepath':'%s','history':%s,'valuesOnly':%s,'partial':true}"
                .formatted(file, hasHistory, !hasHistory));
    assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    return Files.readAllBytes(file);
  }

  public HttpResponse<String> restore(Person person, byte[] export) throws Exception {
    Path file = Files.write(root.resolveSibling(root.getFileName() + ".import"), export);
    return call(
        person,
        "POST",
        "/backup/import",
        "{'filepath':'%s','history':%s,'partial':true}".formatted(file, export[0] != '{'));
  }

  /**
   * Adds the field {@code city} with a lens that gives unset fields the values of a JSON object.
   */
  public void migrate(String defaults) throws Exception {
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
