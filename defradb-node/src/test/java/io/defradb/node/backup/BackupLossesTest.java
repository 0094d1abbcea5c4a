package io.defradb.node.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.defradb.crypto.KeyType;
import io.defradb.node.DefraNode;
import io.defradb.node.testing.Person;
import io.defradb.node.testing.TestNodes;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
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

/** Exports and imports that would lose something fail, unless the caller accepts that. */
@Tag("slow")
class BackupLossesTest {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String POLICY =
      "{'name':'p','resources':{'book':{'permissions':{'read':{'expr':'owner + reader'},"
          + "'update':{'expr':'owner'},'delete':{'expr':'owner'}},"
          + "'relations':{'owner':{'types':['actor']},'reader':{'types':['actor']}}}}}";
  private static final String HISTORY = ",'history':true";
  private static final String VALUES = ",'valuesOnly':true";
  private static final String PARTIAL = ",'partial':true";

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

  private String error(Person person, DefraNode at, String way, String more) throws Exception {
    HttpResponse<String> response = post(person, at, "backup/" + way, request(more));
    assertThat(response.statusCode()).isBetween(400, 403);
    return response.body();
  }

  private void addBook(Person... readers) throws Exception {
    String created = ann.graphql(node, "mutation{create_Book(input:{n:1}){_docID}}");
    for (Person reader : readers) {
      post(
          ann,
          node,
          "acp/document/relationship",
          "{'CollectionName':'Book','DocID':'%s','Relation':'reader','TargetActor':'%s'}"
              .formatted(JSON.readTree(created).findValue("_docID").asText(), reader.did()));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"", HISTORY, VALUES})
  void givenADocumentOfAnotherOwner_whenExported_thenOnlyAPartialExportWritesAFile(String kind)
      throws Exception {
    addBooks(node);
    addBook();

    for (Person stranger : List.of(bob, Person.NOBODY)) {
      assertThat(error(stranger, node, "export", kind)).contains("documents of Book", "--partial");
    }
    assertThat(root.toFile().list()).noneMatch(name -> name.startsWith("backup"));
    assertThat(warnings(bob, node, "export", kind + PARTIAL).toString()).contains("of Book");
    assertThat(warnings(ann, node, "export", kind)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", HISTORY})
  void givenAnOwnersExport_whenImported_thenOnlyTheOwnerRestoresItsRights(String kind)
      throws Exception {
    addBooks(node);
    addBooks(other);
    addBook(bob);
    warnings(ann, node, "export", kind);

    assertThat(error(Person.NOBODY, other, "import", kind + PARTIAL)).contains("identity");
    assertThat(error(bob, other, "import", kind)).contains("as their owner", "--partial");
    assertThat(warnings(ann, other, "import", kind)).isEmpty();

    assertThat(bob.graphql(other, "{Book{n}}")).contains("\"n\":1");
    assertThat(Person.NOBODY.graphql(other, "{Book{n}}")).contains("[]");
  }

  @Test
  void givenTwoReaders_whenOneExports_thenItDoesNotLearnOfTheOther() throws Exception {
    Person eve = Person.make(KeyType.ED25519);
    addBooks(node);
    addBook(bob, eve);

    assertThat(error(bob, node, "export", HISTORY)).contains("lacks relationships");
    warnings(bob, node, "export", HISTORY + PARTIAL);

    assertThat(Files.readString(root.resolve("backup"), StandardCharsets.ISO_8859_1))
        .contains(bob.did())
        .doesNotContain(eve.did());
  }

  @Test
  void givenAProtectedBranchableType_whenItsOwnerMovesIt_thenAllCommitsArrive() throws Exception {
    String id =
        JSON.readTree(post(ann, node, "acp/document/policy", POLICY).body())
            .at("/PolicyID")
            .asText();
    post(
        ann,
        node,
        "schema",
        "type Book @branchable @policy(id:'" + id + "',resource:'book'){n:Int}");
    addBook();

    warnings(ann, node, "export", "");
    warnings(ann, other, "import", "");

    assertThat(ann.graphql(other, "{commits{cid}}"))
        .isEqualTo(ann.graphql(node, "{commits{cid}}"))
        .contains("cid");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", VALUES, PARTIAL})
  void givenATypeWithoutThePolicy_whenImported_thenNoDocumentBecomesPublic(String kind)
      throws Exception {
    addBooks(node);
    addBook();
    post(ann, other, "schema", "type Book {n: Int}");
    warnings(ann, node, "export", "");

    assertThat(error(ann, other, "import", kind)).contains("this node has none");
    assertThat(ann.graphql(other, "{Book{n}}")).contains("[]");
  }

  @Test
  void givenAnEncryptedField_whenExportedAndImported_thenItStaysEncrypted() throws Exception {
    post(ann, node, "schema", "type Note {text: String} type Open {n: Int}");
    ann.graphql(node, "mutation{create_Note(input:{text:'x'}, encryptFields:[text]){text}}");
    post(ann, node, "collections/Open", "{'n':1}");

    assertThat(error(ann, node, "export", VALUES)).contains("encrypted documents of Note");
    assertThat(warnings(ann, node, "export", VALUES + ",'collections':['Open']")).isEmpty();
    assertThat(warnings(ann, node, "export", "")).isEmpty();
    assertThat(error(ann, other, "import", VALUES)).contains("encryption of the documents in Note");
    warnings(ann, other, "import", "");

    String request = "{Note{text} commits{cid delta}}";
    assertThat(ann.graphql(other, request)).isEqualTo(ann.graphql(node, request));
  }

  @Test
  void givenALinkToAChangedDocument_whenItsEndsAreExportedApart_thenItSurvives() throws Exception {
    post(ann, node, "schema", "type Author {n: Int posts: [Post]} type Post {author: Author}");
    String created = ann.graphql(node, "mutation{create_Author(input:{n:1}){_docID}}");
    String author = JSON.readTree(created).findValue("_docID").asText();
    post(ann, node, "collections/Post", "{'author_id':'" + author + "'}");
    ann.graphql(node, "mutation{update_Author(input:{n:2}){n}}");

    String authors = VALUES + ",'collections':['Author']";
    assertThat(error(ann, node, "export", authors)).contains("Post.author");
    assertThat(
            post(ann, node, "backup/export", request(authors + PARTIAL + ",'warnings':true"))
                .body())
        .startsWith("{\"warnings\":[\"an import of only the values");
    for (String name : List.of("Author", "Post")) {
      assertThat(warnings(ann, node, "export", ",'collections':['" + name + "']")).isEmpty();
      assertThat(warnings(ann, other, "import", "")).isEmpty();
    }

    assertThat(ann.graphql(other, "{Post{author{n}}}")).contains("\"n\":2");
  }

  @Test
  void givenAFieldThatTheNodeLacks_whenImported_thenItIsNamed() throws Exception {
    post(ann, node, "schema", "type Note {n: Int}");
    post(ann, other, "schema", "type Note {n: Int}");
    post(ann, node, "collections/Note", "{'n':1}");
    post(ann, node, "schema", "extend type Note {later: Int}");
    ann.graphql(node, "mutation{update_Note(input:{later:2}){n}}");
    warnings(ann, node, "export", "");

    assertThat(error(ann, other, "import", "")).contains("Note.later", "Add the fields");
    assertThat(ann.graphql(other, "{Note{n}}")).contains("[]");
    assertThat(warnings(ann, other, "import", PARTIAL).toString()).contains("Note.later");
  }

  @Test
  void givenAUniqueValueThatIsTaken_whenImported_thenNothingIsStored() throws Exception {
    for (DefraNode each : List.of(node, other)) {
      post(ann, each, "schema", "type Note {n: Int @index(unique: true) m: Int}");
    }
    post(ann, node, "collections/Note", "{'n':1,'m':1}");
    post(ann, other, "collections/Note", "{'n':1,'m':2}");
    warnings(ann, node, "export", "");

    assertThat(error(ann, other, "import", "")).contains("unique index of Note");
    assertThat(ann.graphql(other, "{Note{m}}")).doesNotContain("\"m\":1");
  }

  @Test
  void givenAMergeThatViolatedAUniqueIndex_whenAnEmptyNodeImports_thenAllArrives()
      throws Exception {
    for (DefraNode each : List.of(node, other)) {
      post(ann, each, "schema", "type Note {n: Int @index(unique: true) m: Int}");
    }
    post(ann, node, "collections/Note", "{'n':1,'m':1}");
    post(ann, other, "collections/Note", "{'n':1,'m':2}");
    warnings(ann, node, "export", "");
    warnings(ann, other, "import", PARTIAL);
    warnings(ann, other, "export", "");

    try (DefraNode empty = DefraNode.builder().start()) {
      post(Person.NOBODY, empty, "schema", "type Note {n: Int @index(unique: true) m: Int}");

      assertThat(warnings(Person.NOBODY, empty, "import", "").toString())
          .contains("unique index of Note");
      assertThat(Person.NOBODY.graphql(empty, "{Note{m}}")).contains("\"m\":1", "\"m\":2");
    }
  }

  @Test
  void givenATypeWithoutAnActiveVersion_whenAllIsExported_thenItIsNamed() throws Exception {
    String id =
        JSON.readTree(post(ann, node, "schema", "type Note {n: Int}").body())
            .at("/0/VersionID")
            .asText();
    post(ann, node, "collections/Note", "{'n':1}");
    String patch = "[{'op':'replace','path':'/" + id + "/IsActive','value':false}]";
    ann.sendRequest(
        node, "PATCH", "/api/v0/collections", JSON.writeValueAsString(patch.replace('\'', '"')));

    assertThat(error(ann, node, "export", "")).contains("Note, which has no active version");
  }

  @Test
  void givenAFileOfTheOtherKind_whenImported_thenTheErrorNamesTheFlag() throws Exception {
    warnings(ann, node, "export", HISTORY);
    assertThat(error(ann, node, "import", VALUES)).contains("without --values-only");

    warnings(ann, node, "export", VALUES);
    assertThat(error(ann, node, "import", HISTORY)).contains("without --history");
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
