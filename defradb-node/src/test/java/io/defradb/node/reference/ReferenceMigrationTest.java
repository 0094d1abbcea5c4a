package io.defradb.node.reference;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.defradb.crypto.KeyType;
import io.defradb.node.reference.MixedFleet.Peer;
import io.defradb.node.testing.Person;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs {@code defradb migrate} from the reference's program, given as {@code -Dreference=<path>}.
 * {@code -Dmigration.documents=10000} measures it.
 */
@Timeout(1800)
@Tag("slow")
class ReferenceMigrationTest {
  private static final String POLICY =
      "{\"name\":\"p\",\"resources\":{\"note\":{\"permissions\":{\"read\":{\"expr\":\"owner +"
          + " reader\"},"
          + "\"update\":{\"expr\":\"owner\"},\"delete\":{\"expr\":\"owner\"}},\"relations\":{"
          + "\"owner\":{\"types\":[\"actor\"]},\"reader\":{\"types\":[\"actor\"]}}}}}";
  private static final int DOCUMENTS = Integer.getInteger("migration.documents", 300);

  @TempDir Path root;
  private MixedFleet fleet;

  @BeforeEach
  void open() {
    fleet = new MixedFleet(root);
  }

  @AfterEach
  void close() throws InterruptedException {
    if (fleet != null) {
      fleet.close();
    }
  }

  @Test
  void givenDocumentsOfAllKinds_whenMigrated_thenCollectionsHistoriesAndViewsAreEqual()
      throws Exception {
    Peer reference = fleet.reference();
    Peer ours = fleet.startNode();
    var there = new MigrationWorkload(reference.url(), 1);
    there.write(DOCUMENTS, 100);
    var now = new MigrationWorkload(ours.url(), 1);

    MigrationRun run = MigrationRun.of(reference.url(), ours.url());

    assertThat(run.exit()).as(run.toString()).isZero();
    assertThat(run.err()).contains("%,d documents are equal".formatted(DOCUMENTS));
    for (String query :
        List.of(
            "{commits{cid docID fieldName height delta signature{identity value}}}",
            "{Person(showDeleted:true){_docID _deleted name visits distance nick}}",
            "{Adult(order:{name:ASC}){name age}}",
            "{PetName(order:{name:ASC}){name}}")) {
      assertThat(now.rows(query)).as(query).isEqualTo(there.rows(query));
    }
    String versions = "/collections?get_inactive=true";
    assertThat(now.send("GET", versions, "")).isEqualTo(there.send("GET", versions, ""));
  }

  @Test
  void givenProtectedAndEncryptedDocuments_whenMigrated_thenTheyAreProtectedHereOrNamed()
      throws Exception {
    Peer reference = fleet.protecting(true);
    Peer ours = fleet.protecting(false);
    Person ann = Person.make(KeyType.SECP256K1);
    String old = reference.url();
    String policy = ann.sendRequest(old, old, "POST", "/api/v0/acp/document/policy", POLICY).body();
    String id = new ObjectMapper().readTree(policy).get("PolicyID").asText();
    String sdl = "type Note @policy(id: \"" + id + "\", resource: \"note\") {text: String}";
    String notes = "/api/v0/collections/Note";
    assertThat(ann.sendRequest(old, old, "POST", "/api/v0/schema", sdl).statusCode())
        .isEqualTo(200);
    ann.sendRequest(old, old, "POST", notes, "{\"text\":\"of ann\"}");
    Person.NOBODY.sendRequest(old, old, "POST", notes, "{\"text\":\"open\"}");
    Person.NOBODY.sendRequest(old, old, "POST", notes + "?encrypt=true", "{\"text\":\"sealed\"}");
    String file = Files.writeString(root.resolve("policy.json"), POLICY).toString();

    MigrationRun run = MigrationRun.of(old, ours.url(), "--policy", file, "-i", ann.key());

    assertThat(run.exit()).isEqualTo(1);
    assertThat(run.err()).contains("2 documents are equal");
    assertThat(run.out()).contains("Note: encrypted, and the old node does not give its keys");
    String body = "{\"query\":\"{Note{text}}\"}";
    String here = ours.url();
    assertThat(ann.sendRequest(here, here, "POST", "/api/v0/graphql", body).body())
        .contains("of ann", "open");
    assertThat(Person.NOBODY.sendRequest(here, here, "POST", "/api/v0/graphql", body).body())
        .contains("open")
        .doesNotContain("of ann");
  }
}
