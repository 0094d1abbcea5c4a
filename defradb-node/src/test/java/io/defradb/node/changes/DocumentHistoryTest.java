package io.defradb.node.changes;

import static io.defradb.node.testing.StaffNode.COLLEAGUE;
import static io.defradb.node.testing.StaffNode.JSON;
import static io.defradb.node.testing.StaffNode.OWNER;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.node.testing.Person;
import io.defradb.node.testing.StaffNode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads the change feed entries of single documents. */
class DocumentHistoryTest {
  private static final String UNKNOWN = "bae-05d053d3-a33b-5183-9219-aacc61f56b8e";

  @TempDir Path root;

  @Test
  void givenBranches_whenReadInPagesOfAnySize_thenTheEntriesAreThoseOfTheFeedInReverse()
      throws Exception {
    try (var staff = StaffNode.withTypes(root.resolve("one"), "");
        var branch = StaffNode.withTypes(root.resolve("two"), "")) {
      String docId = staff.create("Employee", "name:'Ann',age:1");
      for (int round = 1; round <= 3; round++) {
        branch.restore(OWNER, staff.export(OWNER, true));
        staff.create("Employee", "name:'other " + round + "'");
        staff.update(OWNER, docId, "age:" + round * 10);
        branch.update(OWNER, docId, "age:" + (round * 10 + 1));
        branch.update(OWNER, docId, "name:'Ann " + round + "'");
        staff.restore(OWNER, branch.export(OWNER, true));
      }
      List<JsonNode> expected = new ArrayList<>();
      String feed = staff.ok("GET", "/changes?include=before,after,conflicts&docIDs=" + docId, "");
      JSON.readTree(feed).get("results").forEach(entry -> expected.add(0, entry));
      assertThat(expected).hasSize(10).anyMatch(entry -> entry.has("conflicts"));

      for (int limit : List.of(1, 3, 100)) {
        List<JsonNode> read = new ArrayList<>();
        List<String> next = new ArrayList<>();
        do {
          JsonNode page =
              page(staff, OWNER, docId + "?limit=" + limit + "&from=" + String.join(",", next));
          assertThat(page.get("results").size()).isBetween(1, limit);
          page.get("results").forEach(read::add);
          next.clear();
          page.get("next").forEach(cid -> next.add(cid.asText()));
        } while (!next.isEmpty());
        assertThat(read).isEqualTo(expected);
      }
    }
  }

  @Test
  void givenAHiddenDocument_whenItsHistoryIsRead_thenItLooksUnknownUntilItIsShared()
      throws Exception {
    try (var staff = StaffNode.withTypes(root.resolve("one"), "")) {
      String hidden = staff.create("Employee", "name:'Ann',salary:7000");
      String open = staff.create("Team", "title:'a'");
      String cid = page(staff, OWNER, hidden).at("/results/0/cid").asText();
      JsonNode unknown = page(staff, COLLEAGUE, UNKNOWN);

      assertThat(page(staff, COLLEAGUE, hidden)).isEqualTo(unknown);
      assertThat(page(staff, COLLEAGUE, hidden + "?from=" + cid)).isEqualTo(unknown);
      assertThat(page(staff, COLLEAGUE, open + "?from=" + cid)).isEqualTo(unknown);

      staff.relate("POST", hidden, "colleague", COLLEAGUE.did());
      assertThat(page(staff, COLLEAGUE, hidden).at("/results/0/after"))
          .hasToString("{\"name\":\"Ann\"}");
    }
  }

  private static JsonNode page(StaffNode staff, Person caller, String target) throws Exception {
    var response = staff.call(caller, "GET", "/changes/documents/" + target, "");
    assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    return JSON.readTree(response.body());
  }
}
