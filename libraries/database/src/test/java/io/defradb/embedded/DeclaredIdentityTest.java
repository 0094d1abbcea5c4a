package io.defradb.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DeclaredIdentityTest {
  private final EmbeddedDatabase db = EmbeddedDatabase.builder().open();
  private final DocumentCollection articles = db.collection("Article");

  @AfterEach
  void close() {
    db.close();
  }

  @Test
  void givenAKey_thenItIsRequiredUniqueAndImmutable() {
    db.addSchema("type Article { sku: String @key name: String @default(string: \"new\") }");
    String id = articles.create(Map.of("sku", "tea"));

    assertThat(articles.getByKey(Map.of("sku", "tea")))
        .hasValue(Map.of("_docID", id, "sku", "tea", "name", "new"));
    assertThatThrownBy(() -> articles.create(Map.of("name", "x")))
        .hasMessageContaining("a key field is required");
    assertThatThrownBy(() -> articles.create(Map.of("sku", "tea", "name", "x")))
        .hasMessageContainingAll("this key already exists", id);
    assertThatThrownBy(() -> articles.update(id, Map.of("sku", "rum")))
        .hasMessageContaining("a key cannot be changed");
  }

  @Test
  void givenAnUpsert_whenRepeated_thenCountersAreTotals() {
    db.addSchema("type Article @branchable { sku: String @key stock: Int @crdt(type: pncounter) }");
    String id = articles.upsert(Map.of("sku", "tea", "stock", 20));

    assertThat(articles.upsert(Map.of("sku", "tea", "stock", 17))).isEqualTo(id);
    assertThat(articles.get(id).orElseThrow()).containsEntry("stock", 17L);
  }

  @Test
  void givenADeletedKey_whenTheTypeHasAGeneration_thenItReturnsWithItsRelations() {
    db.addSchema("type Article { sku: String @key } type Sale { article: Article }");
    String id = articles.create(Map.of("sku", "tea"));
    db.collection("Sale").create(Map.of("article", id));
    articles.delete(id);
    assertThatThrownBy(() -> articles.create(Map.of("sku", "tea")))
        .hasMessageContaining("extend type Article { generation: Int }");

    db.addSchema("extend type Article { generation: Int }");
    String again = articles.create(Map.of("sku", "tea"));

    assertThat(again).isNotEqualTo(id);
    assertThat(query("{ Article(filter: {sku: {_eq: \"tea\"}}) { _docID } }")).contains(again);
    assertThat(query("{ Sale { article { generation } } }")).contains("\"generation\":1");
  }

  @Test
  void givenOlderDocuments_whenAKeyIsDeclared_thenItFindsThemOrNamesDuplicates() {
    db.addSchema("type Article { sku: String at: DateTime }");
    String old = articles.create(Map.of("sku", "tea", "at", "2026-01-01T01:00:00+01:00"));
    Map<String, String> key = Map.of("sku", "tea", "at", "2026-01-01T00:00:00Z");
    String twin = articles.create(key);
    String keyless = articles.create(Map.of("sku", "tea"));
    String declaration = "extend type Article @key(fields: [\"sku\", \"at\"])";
    assertThatThrownBy(() -> db.addSchema(declaration)).hasMessageContainingAll(old, twin);

    articles.delete(twin);
    db.addSchema(declaration);
    db.addSchema(declaration);

    assertThat(articles.getByKey(key).orElseThrow()).containsEntry("_docID", old);
    assertThat(
            query(
                "{ Article(filter: {sku: {_eq: \"tea\"}, at: {_eq: \"2026-01-01T02:00:00+02:00\"}}) { _docID } }"))
        .contains(old);
    assertThatThrownBy(() -> articles.create(key)).hasMessageContaining(old);
    assertThatThrownBy(() -> articles.update(keyless, key)).hasMessageContaining("the same key");
    assertThatThrownBy(() -> db.addSchema("extend type Article @key(fields: [\"sku\"])"))
        .hasMessageContaining("cannot be changed");
  }

  @Test
  void givenAGeneratedField_thenEqualCreationsAreDifferentDocuments() {
    db.addSchema("type Article { name: String }");
    db.addSchema("extend type Article { id: String @generated }");
    String first = articles.create(Map.of("name", "tea"));

    assertThat(articles.create(Map.of("name", "tea"))).isNotEqualTo(first);
    assertThat(UUID.fromString((String) articles.get(first).orElseThrow().get("id")).version())
        .isEqualTo(4);
    assertThat(articles.get(articles.create(Map.of("id", "mine"))).orElseThrow())
        .containsEntry("id", "mine");
  }

  @Test
  void givenAnExport_whenImported_thenKeysKeepTheirDocIdsAndRelations(@TempDir Path folder) {
    String sdl =
        "type Article { shop: Shop @key n: Int @key note: String } type Shop { id: String @key @generated name: String generation: Int }";
    db.addSchema(sdl);
    DocumentCollection shops = db.collection("Shop");
    shops.delete(shops.create(Map.of("id", "s")));
    articles.create(Map.of("shop", shops.create(Map.of("id", "s")), "n", 1, "note", "a"));
    articles.create(Map.of("shop", shops.create(Map.of("name", "b")), "n", 1));
    Path file = folder.resolve("export.json");
    db.exportTo(file);

    try (var copy = EmbeddedDatabase.builder().open()) {
      copy.addSchema(sdl);
      copy.importFrom(file);
      String all = "{ Article { _docID note shop { _docID id name } } }";
      assertThat(copy.execute(all).json()).contains("\"id\":\"s\"").isEqualTo(query(all));
    }
  }

  @Test
  void givenEqualDocumentsInAFile_whenImportedTwice_thenEachIsGeneratedOnce(@TempDir Path folder)
      throws IOException {
    db.addSchema("type Article { id: String @generated n: Int }");
    Path file = Files.writeString(folder.resolve("a.json"), "{\"Article\":[{\"n\":1},{\"n\":1}]}");

    db.importFrom(file);
    db.importFrom(file);

    assertThat(query("{ _count(Article: {}) }")).contains("\"_count\":2");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          type A { x: Float @key }                            | a key field must be
          type A { x: Int @key @crdt(type: pcounter) }        | a key field must be
          type A @key(fields: ["y"]) { x: Int }               | A.y
          type A @key(fields: ["x", "x"]) { x: Int }          | twice
          type A @key { x: Int }                              | needs a list
          type A @key(fields: ["x"]) { x: Int y: Int @key }   | not on both
          type A { x: Int @generated }                        | must be a String
          """)
  void givenAnInvalidDeclaration_thenNothingIsAdded(String sdl, String error) {
    assertThatThrownBy(() -> db.addSchema(sdl)).hasMessageContaining(error);
    assertThat(db.collectionNames()).isEmpty();
  }

  private String query(String request) {
    return db.execute(request).json();
  }
}
