package io.defradb.node.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.crypto.KeyType;
import io.defradb.embedded.EmbeddedDatabase;
import io.defradb.node.DefraNode;
import io.defradb.node.DefraNodeBuilder;
import io.defradb.node.testing.BackedUpNode;
import io.defradb.node.testing.Person;
import io.defradb.node.testing.TestNodes;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class PublicDocumentsTest {
  private static final Person ANN = Person.make(KeyType.SECP256K1);
  private static final String REMEDY = "--allow-public-documents";
  private static final String POLICY =
"""
name: diaries
resources:
  diary:
    permissions: {read: {expr: owner}, update: {expr: owner}, delete: {expr: owner}}
    relations: {owner: {types: [actor]}}
""";

  @TempDir Path root;

  private static DefraNode withDiaries(DefraNodeBuilder builder) throws Exception {
    DefraNode node = builder.start();
    addDiaries(node);
    return node;
  }

  private static void addDiaries(DefraNode node) throws Exception {
    String id =
        BackedUpNode.JSON
            .readTree(ANN.sendRequest(node, "POST", "/api/v0/acp/document/policy", POLICY).body())
            .get("PolicyID")
            .asText();
    String sdl = "type Diary @policy(id: \"%s\", resource: \"diary\") { day: Int @key pages: Int }";
    assertThat(ANN.sendRequest(node, "POST", "/api/v0/schema", sdl.formatted(id)).statusCode())
        .isEqualTo(200);
  }

  @Test
  void givenATypeWithAPolicy_whenCreatedWithoutAnIdentity_thenEveryRouteRejectsIt()
      throws Exception {
    try (DefraNode node = withDiaries(DefraNode.builder())) {
      assertThat(TestNodes.graphql(node, "mutation { create_Diary(input: {day: 1}) { day } }"))
          .contains(REMEDY);
      assertThat(
              TestNodes.graphql(
                  node,
                  "mutation { upsert_Diary(filter: {day: {_eq: 2}}, create: {day: 2}, update: {pages: 1}) { day } }"))
          .contains(REMEDY);
      assertThat(
              TestNodes.sendRequest(node, "POST", "/api/v0/collections/Diary", "{\"day\":3}")
                  .body())
          .contains(REMEDY);
      assertThat(TestNodes.graphql(node, "{ Diary { day } }"))
          .isEqualTo("{\"data\":{\"Diary\":[]}}");

      assertThat(
              ANN.sendRequest(node, "POST", "/api/v0/collections/Diary", "{\"day\":3}")
                  .statusCode())
          .isEqualTo(200);
    }
  }

  @Test
  void givenAStoredPublicDocument_whenNewOnesAreRejected_thenItStaysPublic() throws Exception {
    try (DefraNode node =
        withDiaries(DefraNode.builder().directory(root, "secret").allowPublicDocuments())) {
      TestNodes.graphql(node, "mutation { create_Diary(input: {day: 1}) { day } }");
    }

    try (DefraNode node = DefraNode.builder().directory(root, "secret").start()) {
      assertThat(TestNodes.graphql(node, "mutation { update_Diary(input: {pages: 2}) { day } }"))
          .isEqualTo("{\"data\":{\"update_Diary\":[{\"day\":1}]}}");
    }
  }

  @Test
  void givenAnEmbeddedDatabaseWithoutAKey_whenItCreates_thenItMustAllowPublicDocuments()
      throws Exception {
    try (DefraNode node =
        DefraNode.start(TestNodes.protecting(TestNodes.config(root, false, null, 0)))) {
      addDiaries(node);
    }
    String create = "mutation { create_Diary(input: {day: 1}) { day } }";
    var builder = EmbeddedDatabase.builder().directory(root.resolve("data"));

    try (EmbeddedDatabase database = builder.open()) {
      assertThat(database.execute(create).json()).contains("allowPublicDocuments");
    }
    try (EmbeddedDatabase database = builder.allowPublicDocuments(true).open()) {
      assertThat(database.execute(create).json()).contains("\"day\":1");
    }
  }
}
