package io.defradb.node.fleet;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.defradb.acp.StaffPolicy;
import io.defradb.crypto.KeyType;
import io.defradb.embedded.EmbeddedDatabase;
import io.defradb.embedded.sync.Sync;
import io.defradb.node.DefraNode;
import io.defradb.node.testing.Person;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real members, started without document access control, enforce the policies of their fleet. */
@Tag("slow")
class FleetRightsTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(90);
  private static final String STAFF_YAML =
      """
      name: firm
      hubs: [{name: hub-a}, {name: hub-b}]
      schema: |
        type Employee @policy(id: "staff", resource: "employee") {
          name: String
          grade: Int @permission(update: "set_pay")
          review: String @permission(read: "read_pay", update: "set_pay")
        }
      policies:
        staff:
      """
          + StaffPolicy.POLICY.indent(4);
  private static final String YAML =
      """
      name: plants
      hubs:
        - name: hub-a
        - name: hub-b
      schema: |
        type Note @policy(id: "notes", resource: "note") { text: String }
      policies:
        notes:
          name: notes
          resources:
            note:
              permissions: {read: {expr: owner + reader}, update: {expr: owner}, delete: {expr: owner}}
              relations: {owner: {types: [actor]}, reader: {types: [actor]}}
      """;

  @TempDir Path root;
  private final Person ann = Person.make(KeyType.SECP256K1);
  private final Person bob = Person.make(KeyType.SECP256K1);
  private final Person eve = Person.make(KeyType.SECP256K1);

  @Test
  void givenAPolicy_whenAnOwnerCreatesGrantsAndRevokes_thenAllMembersEnforceIt() throws Exception {
    try (var fleet = new TestFleet(root, YAML)) {
      DefraNode hubA = fleet.hub();
      DefraNode hubB = fleet.join("hub-b", "hub", Map.of());
      DefraNode near = fleet.join("near", "device", Map.of());
      DefraNode far = fleet.join("far", "device", Map.of());
      List<DefraNode> all = List.of(hubA, hubB, near, far);
      for (DefraNode node : all) {
        await().atMost(TIMEOUT).until(() -> !ann.graphql(node, "{Note{text}}").contains("errors"));
      }
      String note = create(near, ann, "secret");
      create(near, Person.NOBODY, "open");
      awaitShown(all, ann, "secret", true);
      awaitShown(all, Person.NOBODY, "open", true);
      for (DefraNode node : all) {
        assertThat(feed(node, ann)).contains("secret");
        for (Person other : List.of(Person.NOBODY, bob)) {
          assertThat(texts(node, other)).contains("open").doesNotContain("secret");
          assertThat(feed(node, other)).contains("open").doesNotContain(note, "secret");
        }
      }

      relate(far, "POST", note, bob);
      awaitShown(all, bob, "secret", true);
      assertThat(feed(hubB, bob)).contains("secret");
      relate(hubB, "DELETE", note, bob);
      awaitShown(all, bob, "secret", false);

      // The device is stopped while a hub revokes, and grants before it can learn of that.
      far.close();
      relate(hubB, "DELETE", note, eve);
      far = fleet.startOffline("far");
      relate(far, "POST", note, eve);
      relate(far, "POST", note, bob);
      assertThat(texts(far, eve)).contains("secret");
      far.close();
      all = List.of(hubA, hubB, near, fleet.start("far", null));
      awaitShown(all, bob, "secret", true);
      awaitShown(all, eve, "secret", false);

      relate(near, "POST", note, eve);
      awaitShown(all, eve, "secret", true);
    }
  }

  private static String create(DefraNode node, Person owner, String text) throws Exception {
    String response =
        owner.graphql(node, "mutation{create_Note(input:{text:'" + text + "'}){_docID}}");
    assertThat(response).doesNotContain("errors");
    return new ObjectMapper().readTree(response).at("/data/create_Note/0/_docID").asText();
  }

  private void relate(DefraNode node, String method, String docId, Person reader) throws Exception {
    String body =
        "{'CollectionName':'Note','DocID':'%s','Relation':'reader','TargetActor':'%s'}"
            .formatted(docId, reader.did())
            .replace('\'', '"');
    var response = ann.sendRequest(node, method, "/api/v0/acp/document/relationship", body);
    assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
  }

  private static String texts(DefraNode node, Person reader) throws Exception {
    String response = reader.graphql(node, "query{Note{text}}");
    assertThat(response).doesNotContain("errors");
    return response;
  }

  private static String feed(DefraNode node, Person reader) throws Exception {
    return reader.sendRequest(node, "GET", "/api/v0/changes?include=after", "").body();
  }

  private static void awaitShown(
      List<DefraNode> nodes, Person reader, String text, boolean isShown) {
    for (DefraNode node : nodes) {
      await("member " + nodes.indexOf(node))
          .pollDelay(Duration.ZERO)
          .atMost(TIMEOUT)
          .until(() -> texts(node, reader).contains(text) == isShown);
    }
  }

  @Test
  void givenASecretField_whenAnEmbeddedMemberGetsItsPermission_thenTheValueAppearsThere()
      throws Exception {
    try (var fleet = new TestFleet(root, STAFF_YAML);
        EmbeddedDatabase device = EmbeddedDatabase.builder().open();
        Sync sync = device.sync().join(fleet.invite("tablet", "device", Map.of())).start()) {
      String created =
          ann.graphql(
              fleet.hub(), "mutation{create_Employee(input:{name:'Cy',review:'good'}){_docID}}");
      String docId = new ObjectMapper().readTree(created).findValue("_docID").asText();
      String grant =
          "{'CollectionName':'Employee','DocID':'%s','Relation':'%s','TargetActor':'*'}"
              .replace('\'', '"');
      String path = "/api/v0/acp/document/relationship";
      ann.sendRequest(fleet.hub(), "POST", path, grant.formatted(docId, "colleague"));
      sync.awaitSynced(TIMEOUT);
      assertThat(device.execute("{Employee{name review}}").json())
          .contains("Cy")
          .doesNotContain("good");

      ann.sendRequest(fleet.hub(), "POST", path, grant.formatted(docId, "hr"));
      await()
          .atMost(TIMEOUT)
          .until(() -> device.execute("{Employee{review}}").json().contains("good"));
      device.collection("Employee").update(docId, Map.of("review", "better"));
      sync.awaitSynced(TIMEOUT);
      assertThat(ann.graphql(fleet.hub(), "{Employee{review}}")).contains("better");
    }
  }
}
