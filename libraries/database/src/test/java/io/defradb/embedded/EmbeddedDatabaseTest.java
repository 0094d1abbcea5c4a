package io.defradb.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EmbeddedDatabaseTest {
  private static final String LAKES =
      "type Lake { name: String @index(unique: true)  areaKm2: Float  depthM: Int }";

  @TempDir Path folder;
  private EmbeddedDatabase database;

  @BeforeEach
  void open() {
    database = EmbeddedDatabase.builder().open();
    database.addSchema(LAKES);
  }

  @AfterEach
  void close() {
    database.close();
  }

  @Test
  void givenVariables_whenADocumentIsCreatedAndQueried_thenTheResponseIsJsonAndPlainMaps() {
    GraphqlResponse created =
        database.execute(
            "mutation($lake: LakeMutationInputArg!) { create_Lake(input: [$lake]) { name } }",
            Map.of("lake", Map.of("name", "Ladoga", "areaKm2", 17_700, "depthM", 230)));
    GraphqlResponse found =
        database.execute(
            "query($least: Int) { Lake(filter: {depthM: {_ge: $least}}) { name areaKm2 } }",
            Map.of("least", 200));

    assertThat(created.errors()).isEmpty();
    assertThat(found.json())
        .isEqualTo("{\"data\":{\"Lake\":[{\"areaKm2\":17700,\"name\":\"Ladoga\"}]}}");
    assertThat(found.data())
        .isEqualTo(Map.of("Lake", List.of(Map.of("name", "Ladoga", "areaKm2", 17_700.0))));
  }

  @Test
  void givenARequestThatFails_whenItIsExecuted_thenTheResponseHasTheErrorsAndNothingIsChanged() {
    GraphqlResponse unknown = database.execute("{ River { name } }");
    GraphqlResponse twice =
        database.execute(
            "mutation { a: create_Lake(input: [{name: \"Saimaa\"}]) { name }"
                + " b: create_Lake(input: [{name: \"Saimaa\", depthM: 85}]) { name } }");

    assertThat(unknown.errors()).singleElement().asString().contains("River");
    assertThat(unknown.data()).isEmpty();
    assertThat(twice.errors()).singleElement().asString().contains("unique");
    assertThat(database.execute("{ Lake { name } }").json()).isEqualTo("{\"data\":{\"Lake\":[]}}");
  }

  @Test
  void givenAClosedDatabase_whenItIsUsed_thenItSaysThatItIsClosed() {
    EmbeddedTransaction transaction = database.begin();
    database.close();
    database.close();

    assertThatThrownBy(() -> database.execute("{ Lake { name } }"))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("closed");
    assertThatThrownBy(transaction::commit).isInstanceOf(IllegalStateException.class);
  }

  @Test
  void givenAFolder_whenItIsOpenedAgain_thenSchemaAndDocumentsAreThere() {
    Path directory = folder.resolve("not").resolve("there");
    String id;
    try (EmbeddedDatabase first = EmbeddedDatabase.open(directory)) {
      first.addSchema(LAKES);
      id = first.collection("Lake").create(Map.of("name", "Baikal", "depthM", 1642));
    }
    try (EmbeddedDatabase again = EmbeddedDatabase.open(directory)) {
      assertThat(again.collectionNames()).containsExactly("Lake");
      assertThat(again.collection("Lake").get(id)).get().extracting("depthM").isEqualTo(1642L);
    }
  }

  @Test
  void givenAnEncryptedFolder_whenTheKeyIsMissingOrWrong_thenItIsNotOpened() {
    byte[] key =
        "an AES key with 32 secret bytes.".getBytes(java.nio.charset.StandardCharsets.US_ASCII);
    EmbeddedDatabaseBuilder builder =
        EmbeddedDatabase.builder().directory(folder).encryptionKey(key).syncWrites(true);
    try (EmbeddedDatabase first = builder.open()) {
      first.addSchema(LAKES);
    }

    key[0]++;
    assertThatThrownBy(() -> EmbeddedDatabase.open(folder)).satisfies(this::isKeyMismatch);
    assertThatThrownBy(() -> EmbeddedDatabase.builder().directory(folder).encryptionKey(key).open())
        .satisfies(this::isKeyMismatch);
    try (EmbeddedDatabase again = builder.open()) {
      assertThat(again.collectionNames()).containsExactly("Lake");
    }
  }

  private void isKeyMismatch(Throwable failure) {
    assertThat(((DefraException) failure).code()).isEqualTo(ErrorCode.ENCRYPTION_KEY_MISMATCH);
  }

  @Test
  void givenASigningKey_whenADocumentIsCreated_thenItsCommitIsSigned() {
    byte[] key = new byte[32];
    key[31] = 7;
    String commits = "{ _commits { signature { identity } } }";
    try (EmbeddedDatabase signing = EmbeddedDatabase.builder().signingKey(key).open()) {
      signing.addSchema(LAKES);
      signing.collection("Lake").create(Map.of("name", "Vänern"));

      assertThat(signing.execute(commits).json()).contains("identity\":\"").doesNotContain("null");
    }
    database.collection("Lake").create(Map.of("name", "Vänern"));
    assertThat(database.execute(commits).json()).contains("\"signature\":null");
  }

  @Test
  void givenWholeCommitsAreSigned_whenADocumentIsCreated_thenItHasOneSignature() {
    byte[] key = new byte[32];
    key[31] = 7;
    try (EmbeddedDatabase signing =
        EmbeddedDatabase.builder().signingKey(key).signWholeCommits(true).open()) {
      signing.addSchema(LAKES);
      signing.collection("Lake").create(Map.of("name", "Vänern", "depthM", 106));

      assertThat(signing.execute("{ _commits { fieldName signature { identity } } }").json())
          .containsOnlyOnce("identity")
          .contains("\"_C\",\"signature\":{");
    }
  }

  @Test
  void givenAnExport_whenItIsImportedElsewhere_thenTheDocumentsAreThere() {
    database.collection("Lake").create(Map.of("name", "Inari", "areaKm2", 1040.3));
    database.collection("Lake").create(Map.of("name", "Päijänne", "depthM", 95));
    Path file = folder.resolve("lakes.json");
    database.exportTo(file);

    try (EmbeddedDatabase other = EmbeddedDatabase.builder().open()) {
      other.addSchema(LAKES);
      other.importFrom(file);

      String all = "{ Lake(order: {name: ASC}) { _docID name areaKm2 depthM } }";
      assertThat(other.execute(all).json()).isEqualTo(database.execute(all).json());
      assertThat((List<?>) other.execute(all).data().get("Lake")).hasSize(2);
    }
  }

  @Test
  void givenAMissingFile_whenItIsImported_thenTheExceptionNamesIt() {
    assertThatThrownBy(() -> database.importFrom(folder.resolve("none.json")))
        .isInstanceOf(DefraException.class)
        .hasMessageContaining("none.json");
  }

  @Test
  void givenFloatsWithoutFraction_whenQueried_thenTheyAreDoublesAndIntegersAreLongs() {
    try (var database = EmbeddedDatabase.builder().open()) {
      database.addSchema("type T { f: Float  g: [Float32!]  i: Int  j: JSON }");
      database.collection("T").create(Map.of("f", 2, "g", new float[] {-3, 0.5f}, "i", 4, "j", 5));

      GraphqlResponse response =
          database.execute("{ T { f g i j }  _avg(T: {field: i})  _sum(T: {field: i}) }");

      Map<String, Object> row = Map.of("f", 2.0, "g", List.of(-3.0, 0.5), "i", 4L, "j", 5L);
      assertThat(response.data()).isEqualTo(Map.of("T", List.of(row), "_avg", 4.0, "_sum", 4L));
      assertThat(response.json()).contains("\"f\":2,");
    }
  }

  @Test
  void givenAnEncryptedFolder_whenOpenedWithoutAKey_thenTheErrorSaysWhereANodeHasIt(
      @TempDir Path encrypted) {
    EmbeddedDatabase.builder().directory(encrypted).encryptionKey(new byte[32]).open().close();

    assertThatThrownBy(() -> EmbeddedDatabase.open(encrypted))
        .hasMessageContainingAll("encryptionKey()", "keyring export encryption-key");
  }
}
