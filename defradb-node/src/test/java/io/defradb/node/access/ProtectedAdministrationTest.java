package io.defradb.node.access;

import static io.defradb.node.testing.StaffNode.COLLEAGUE;
import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.node.testing.StaffNode;
import io.defradb.node.testing.TestNodes;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Without node access control everybody administers a node, but learns no protected value by it.
 */
@Tag("slow")
class ProtectedAdministrationTest {
  private static final String PEER =
      "'Info':{'ID':'12D3KooWP7Jv2ez769pg5ZMFxLNeotfVhxYajm4G8EYBuxoFhte4','Addrs':['/ip4/127.0.0.1/tcp/1']}";
  private static final String SDL = "type Employee LINK { name: String salary: Int SECRET }";

  @TempDir Path root;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "GET | /storage | ``",
        "GET | /retention?collection=Employee | ``",
        "PUT | /retention/Employee?dry_run=true | {'dropUnconfirmed':true,'filter':{'name':{'_like':'a%'}}}",
        "DELETE | /retention/Employee | ``",
        "POST | /p2p/replicators | {" + PEER + ",'Trusted':true}",
        "POST | /p2p/documents/fetch | {" + PEER + ",'Collection':'Employee','Documents':[]}"
      })
  void givenAnOperationThatBypassesRights_thenAnIdentityIsNotEnough(
      String method, String path, String body) throws Exception {
    try (var staff = new StaffNode(TestNodes.networked(root, List.of()))) {
      staff.addSchema(SDL);

      assertThat(staff.call(COLLEAGUE, method, path, body).body())
          .contains("needs an administrator");
    }
  }

  @Test
  void givenAReplicatorThatWasTrustedBeforeAFieldWasProtected_thenNotEverybodyExtendsIt()
      throws Exception {
    try (var staff = new StaffNode(TestNodes.networked(root, List.of()))) {
      staff.addSchema("type Note { text: String }");
      staff.ok("POST", "/p2p/replicators", "{" + PEER + ",'Collections':['Note'],'Trusted':true}");
      staff.addSchema(SDL);
      String extension = "{" + PEER + ",'Collections':['Employee']";
      assertThat(staff.call(COLLEAGUE, "POST", "/p2p/replicators", extension + "}").body())
          .contains("needs an administrator");
      staff.ok("POST", "/p2p/replicators", extension + ",'Trusted':false}");
    }
  }

  /** A copy without an owner would belong to whoever creates its DocID after the drop. */
  @Test
  void givenADroppedCollection_thenTheFeedHidesItsProtectedValuesFromEveryOwner() throws Exception {
    try (var staff = new StaffNode(TestNodes.inMemory(root))) {
      staff.addSchema(SDL);
      staff.create("Employee", "name:'Cy',salary:7001");
      assertThat(staff.ok("GET", "/changes?include=after", "")).contains("\"salary\":7001");

      String feedId =
          StaffNode.JSON.readTree(staff.ok("GET", "/changes/info", "")).get("feedId").asText();
      staff.ok(
          "PUT",
          "/changes/consumers/late",
          "{'feedId':'" + feedId + "','seq':0,'ttlSeconds':3600}");
      staff.ok("DELETE", "/collections?name=Employee&force=true", "");

      assertThat(staff.ok("GET", "/changes?include=after", ""))
          .contains("\"Cy\"")
          .doesNotContain("\"salary\":7001");
    }
  }
}
