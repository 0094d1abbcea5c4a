package io.defradb.node.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.defradb.crypto.KeyType;
import io.defradb.node.DefraNode;
import io.defradb.node.testing.Person;
import io.defradb.node.testing.TestNodes;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Exports say what they leave out, and imports what they cannot restore. */
@Tag("slow")
class BackupWarningsTest {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String POLICY =
      "{'name':'p','resources':{'book':{'permissions':{'read':{'expr':'owner'},"
          + "'update':{'expr':'owner'},'delete':{'expr':'owner'}},"
          + "'relations':{'owner':{'types':['actor']}}}}}";
  private static final String HISTORY = ",'history':true";

  @TempDir Path root;
  private final Person ann = Person.make(KeyType.ED25519);
  private final Person bob = Person.make(KeyType.ED25519);
  private DefraNode node;
  private DefraNode other;

  @BeforeEach
  void start() {
    node = DefraNode.start(TestNodes.protecting(TestNodes.inMemory(root.resolve("node"))));
    other = DefraNode.start(TestNodes.protecting(TestNodes.inMemory(root.resolve("other"))));
  }

  @AfterEach
  void stop() {
    node.close();
    other.close();
  }

  private static HttpResponse<String> post(Person person, DefraNode to, String path, String body)
      throws Exception {
    return person.sendRequest(to, "POST", "/api/v0/" + path, body.replace('\'', '"'));
  }

  private String request(String more) {
    return "{'filepath':'" + root.resolve("backup") + "'" + more + "}";
  }

  private List<String> warnings(Person person, DefraNode at, String way, String more)
      throws Exception {
    HttpResponse<String> response = post(person, at, "backup/" + way, request(more));
    assertThat(response.body()).isEmpty();
    assertThat(response.statusCode()).isEqualTo(200);
    return response.headers().allValues("Defra-Warning");
  }

  private void addBooks(DefraNode to) throws Exception {
    String id =
        JSON.readTree(post(ann, to, "acp/document/policy", POLICY).body()).at("/PolicyID").asText();
    post(ann, to, "schema", "type Book @policy(id: '" + id + "', resource: 'book') {n: Int}");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", HISTORY})
  void givenProtectedDocuments_whenExportedAndImported_thenTheLossOfOwnersIsReported(String kind)
      throws Exception {
    addBooks(node);
    addBooks(other);
    List<String> withoutDocuments = warnings(bob, node, "export", kind);
    post(ann, node, "collections/Book", "{'n':1}");

    assertThat(warnings(bob, node, "export", kind))
        .isEqualTo(withoutDocuments)
        .satisfiesExactly(
            first -> assertThat(first).startsWith("documents of other owners in Book"),
            second -> assertThat(second).startsWith("owners and relationships"));
    warnings(ann, node, "export", kind);
    assertThat(warnings(bob, other, "import", kind))
        .singleElement()
        .asString()
        .contains("new documents in Book belong to the importing identity");
  }

  @Test
  void givenProtectedDocuments_whenTheyBecomeOpenToEveryone_thenThatIsReported() throws Exception {
    addBooks(node);
    post(ann, node, "collections/Book", "{'n':1}");
    post(ann, other, "schema", "type Book {n: Int}");

    warnings(ann, node, "export", HISTORY);
    assertThat(warnings(ann, other, "import", HISTORY).toString()).contains("this node has none");

    Files.writeString(root.resolve("backup"), "{\"Book\":[{\"n\":2}]}");
    assertThat(warnings(Person.NOBODY, node, "import", "").toString()).contains("have no owner");
  }

  @Test
  void givenAnEncryptedField_whenExported_thenOnlyItsCollectionIsReported() throws Exception {
    post(ann, node, "schema", "type Note {text: String} type Open {n: Int}");
    ann.graphql(node, "mutation{create_Note(input:{text:'x'}, encryptFields:[text]){text}}");
    post(ann, node, "collections/Open", "{'n':1}");

    assertThat(warnings(ann, node, "export", "").toString())
        .contains("encrypted documents in Note are written as plain text");
    assertThat(warnings(ann, node, "export", HISTORY).toString())
        .contains("keys of the encrypted documents in Note:");
    assertThat(warnings(ann, node, "export", ",'collections':['Open']")).isEmpty();
  }

  @Test
  void givenALink_whenOnlyOneOfItsEndsIsExported_thenItIsNamed() throws Exception {
    post(ann, node, "schema", "type Author {n: Int posts: [Post]} type Post {author: Author}");
    String created = ann.graphql(node, "mutation{create_Author(input:{n:1}){_docID}}");
    String author = JSON.readTree(created).findValue("_docID").asText();
    post(ann, node, "collections/Post", "{'author_id':'" + author + "'}");
    assertThat(warnings(ann, node, "export", ",'collections':['Author']")).isEmpty();
    ann.graphql(node, "mutation{update_Author(input:{n:2}){n}}");

    assertThat(warnings(ann, node, "export", "")).isEmpty();
    assertThat(warnings(ann, node, "export", ",'collections':['Author']").toString())
        .contains("Post.author");
    String inBody = request(",'collections':['Post'],'warnings':true");
    assertThat(post(ann, node, "backup/export", inBody).body())
        .startsWith("{\"warnings\":[\"the links Post.author lead into collections");
  }

  @Test
  void givenAFieldThatTheNodeLacks_whenAHistoryIsRestored_thenItIsNamed() throws Exception {
    post(ann, node, "schema", "type Note {n: Int}");
    post(ann, other, "schema", "type Note {n: Int}");
    post(ann, node, "collections/Note", "{'n':1}");
    post(ann, node, "schema", "extend type Note {later: Int}");
    ann.graphql(node, "mutation{update_Note(input:{later:2}){n}}");
    warnings(ann, node, "export", HISTORY);

    assertThat(warnings(ann, other, "import", HISTORY).toString()).contains("Note.later");
  }

  @Test
  void givenAFileOfTheOtherKind_whenImported_thenTheErrorNamesTheFlag() throws Exception {
    warnings(ann, node, "export", HISTORY);
    assertThat(post(ann, node, "backup/import", request("")).body()).contains("with --history");

    warnings(ann, node, "export", "");
    assertThat(post(ann, node, "backup/import", request(HISTORY)).body())
        .contains("without --history");
  }

  @Test
  void givenAnImportThatFailsInATransaction_whenThatIsCommitted_thenNothingIsStored()
      throws Exception {
    post(ann, node, "schema", "type Note {n: Int}");
    Files.writeString(root.resolve("backup"), "{\"Note\":[{\"n\":1},{\"m\":2}]}");
    String id = post(ann, node, "tx", "").body().replaceAll("\\D", "");
    ann.sendIn(node, id, "POST", "/api/v0/backup/import", request("").replace('\'', '"'));

    assertThat(post(ann, node, "tx/" + id, "").body()).contains("discarded");

    assertThat(ann.graphql(node, "query{Note{n}}")).contains("[]");
  }
}
