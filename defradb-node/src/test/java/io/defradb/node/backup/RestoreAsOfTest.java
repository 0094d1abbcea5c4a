package io.defradb.node.backup;

import static io.defradb.node.testing.BackedUpNode.ask;
import static io.defradb.node.testing.BackedUpNode.feed;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.cli.InProcessCli;
import io.defradb.node.DefraNode;
import io.defradb.node.testing.BackedUpNode;
import io.defradb.node.testing.Person;
import io.defradb.node.testing.StaffNode;
import io.defradb.node.testing.TestNodes;
import io.defradb.testing.Seeds;
import java.nio.file.Path;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;

/** Restores a backup as of an earlier point. {@code -Drollback.seeds=N} runs more histories. */
@Tag("slow")
class RestoreAsOfTest {
  private static final String SDL =
      "type Item @branchable { n: Int @key generation: Int text: String @index"
          + " sum: Int @crdt(type: pncounter) } type Note { n: Int text: String }";

  @TempDir Path folder;

  private static String state(DefraNode node) throws Exception {
    var state = new StringBuilder();
    for (String query :
        List.of(
            "{Item(showDeleted:true){_docID _deleted n generation text sum _version{cid}}}",
            "{Note(showDeleted:true){_docID _deleted n text _version{cid}}}",
            "{Item(filter:{text:{_eq:'t1'}},order:{n:ASC}){n} _count(Item:{})}")) {
      state.append(ask(node, query));
    }
    for (int n = 0; n < 6; n++) {
      state.append(ask(node, "{Item(filter:{n:{_eq:" + n + "}}){_docID}}"));
    }
    JsonNode commits = BackedUpNode.JSON.readTree(TestNodes.graphql(node, "{commits{cid}}"));
    return state + new TreeSet<>(commits.findValuesAsText("cid")).toString();
  }

  private static void change(DefraNode node, Random random, int step) throws Exception {
    int n = random.nextInt(6);
    String filter = "filter:{n:{_eq:" + n + "}}";
    String text = "text:'t" + random.nextInt(3) + "'";
    String mutation =
        switch (random.nextInt(7)) {
          case 0 -> "delete_Item(" + filter + ")";
          case 1 ->
              "create_Note(input:{n:%d,text:'%d'},encrypt:%b)".formatted(n, step, step % 2 == 0);
          case 2 -> "update_Note(filter:{n:{_le:" + n + "}},input:{" + text + "})";
          case 3 -> "update_Item(filter:{n:{_ge:" + n + "}},input:{sum:2})";
          default ->
              "upsert_Item(%s,create:{n:%d,%s,sum:1},update:{%s})".formatted(filter, n, text, text);
        };
    ask(node, "mutation{" + mutation + "{n}}");
  }

  @ParameterizedTest
  @Seeds(name = "rollback", count = 1)
  void givenARandomHistory_whenRestoredAsOfAPoint_thenTheStateIsTheOneOfThatPoint(long seed)
      throws Exception {
    try (var source = new BackedUpNode(folder, SDL)) {
      var random = new Random(seed);
      Map<String, String> states = new LinkedHashMap<>();
      for (int step = 1; step <= 75; step++) {
        change(source.node, random, step);
        if (step == 15) {
          states.put(feed(source.node).get("newestSeq").asText(), state(source.node));
        } else if (step == 45) {
          states.put(Instant.now().toString(), state(source.node));
        }
      }
      source.cli.run("backup create target").ok();

      for (Map.Entry<String, String> point : states.entrySet()) {
        String root = "as-of-" + point.getKey().length();
        source.copyKeys(root);
        source
            .cli
            .run("backup restore target --rootdir " + root + " --as-of " + point.getKey())
            .ok();

        DefraNode restored = source.start(root);
        assertThat(state(restored)).isEqualTo(point.getValue());
        assertThat(feed(restored).has("restoredFrom")).isFalse();
        for (int step = 100; step < 115; step++) {
          change(restored, random, step);
        }
      }
    }
  }

  @Test
  void givenSecretFieldsAndALaterErasure_whenRestoredAsOf_thenValuesReturnAndTheErasureStays()
      throws Exception {
    try (var staff = new StaffNode(TestNodes.onDisk(folder.resolve("node")))) {
      staff.addSchema("type Employee LINK { name: String salary: Int SECRET }");
      String kept = staff.create("Employee", "name:'kept',salary:1");
      String erased = staff.create("Employee", "name:'erased',salary:2");
      staff.update(StaffNode.OWNER, kept, "salary:3");
      long point = feed(staff.node).get("newestSeq").asLong();
      staff.update(StaffNode.OWNER, kept, "salary:4");
      staff.create("Employee", "name:'later',salary:2");
      InProcessCli cli = BackedUpNode.cli(folder, staff.node);
      staff.update(StaffNode.OWNER, erased, "salary:5");
      cli.run("client erase -y -c Employee -i " + StaffNode.OWNER.key() + " " + erased).ok();
      cli.run("backup create target --rootdir node --include-keys").ok();

      cli.run("backup restore target --rootdir new --as-of " + point).ok();

      try (DefraNode restored = DefraNode.start(TestNodes.onDisk(folder.resolve("new")))) {
        assertThat(Person.NOBODY.graphql(restored, "{Employee{name}}")).contains("[]");
        assertThat(StaffNode.OWNER.graphql(restored, "{Employee{name salary}}"))
            .isEqualTo("{\"data\":{\"Employee\":[{\"name\":\"kept\",\"salary\":3}]}}");
        assertThat(
                StaffNode.OWNER.graphql(
                    restored, "mutation{create_Employee(input:{name:'later',salary:2}){name}}"))
            .doesNotContain("errors");
      }
    }
  }

  @Test
  void givenPointsThatABackupCannotReach_whenRestored_thenTheErrorSaysWhy() throws Exception {
    try (var source = new BackedUpNode(folder, "type Item { n: Int } type Other { n: Int }")) {
      source.addItems(1, 2);
      long point = feed(source.node).get("newestSeq").asLong();
      source.addItems(3, 5);
      source.cli.run("backup create target").ok();
      source.cli.run("client collection drop --name Other").ok();
      source.cli.run("backup create target").ok();
      source.copyKeys("new");
      String restore = "backup restore target --rootdir new --as-of ";

      assertThat(source.cli.run(restore + "1000").error()).contains("ends before that point");
      assertThat(source.cli.run(restore + "yesterday").error()).contains("needs a sequence number");
      assertThat(source.cli.run(restore + point + " --backup 2").error()).contains("was dropped");
      JsonNode result = source.cli.run(restore + (point + 2)).json();
      assertThat(result.get("restoredSeq").asLong()).as("a whole transaction").isEqualTo(point);
      assertThat(result.get("documents").toString()).isEqualTo("{\"Item\":2,\"Other\":0}");

      BackedUpNode.cli(folder, source.start("new")).run("backup create target").ok();
      source.copyKeys("again");
      assertThat(source.cli.run("backup restore target --rootdir again --as-of " + point).error())
          .contains("restored as of an earlier point");
    }
  }
}
