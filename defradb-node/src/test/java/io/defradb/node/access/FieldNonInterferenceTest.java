package io.defradb.node.access;

import static io.defradb.node.testing.StaffNode.COLLEAGUE;
import static io.defradb.node.testing.StaffNode.JSON;
import static io.defradb.node.testing.StaffNode.OWNER;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.node.testing.EventReader;
import io.defradb.node.testing.Person;
import io.defradb.node.testing.StaffNode;
import io.defradb.testing.Seeds;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;

/**
 * Two nodes that differ only in hidden values give a caller equal responses on every route. {@code
 * -Dfields.seeds=N} runs more seeds.
 */
@Tag("slow")
class FieldNonInterferenceTest {
  private static final int EMPLOYEES = 8;

  /** The operations that get most of the requests. */
  private static final Pattern FREQUENT =
      Pattern.compile(
          ".* /(graphql|ccip.*|changes|changes/(snapshot|documents.*)|ingest|ingest/client)|(GET|POST|PATCH) /collections/\\{name}.*");

  /** Matches CIDs, times, and the identifiers of a node. */
  private static final Pattern VARYING =
      Pattern.compile(
          "bafy\\w+|\\d{4}-\\d\\d-\\d\\dT[\\d:.]+Z|did:key:\\w+|(?<=\"(feedId|PublicKey)\":\")[^\"]+|(?<=\\{\"id\":)\\d+(?=}$|,\"user\")|(?<=Millis\":)\\d+");

  /** The lists that are ordered by CIDs. */
  private static final Set<String> UNORDERED =
      Set.of("links", "fieldBlocks", "commits", "latestCommits", "conflicts");

  @TempDir Path root;
  private final List<String> docIds = new ArrayList<>();

  @ParameterizedTest
  @Seeds(name = "fields", count = 2)
  void givenOtherHiddenValues_whenTheSameRequestsAreSent_thenTheResponsesAreEqual(long seed)
      throws Exception {
    String key = seed % 2 == 0 ? "@key" : "";
    try (var one = StaffNode.withTypes(root.resolve("one"), key);
        var two = StaffNode.withTypes(root.resolve("two"), key)) {
      assertThat(fill(one, key, seed, new Random(seed * 7919)))
          .isEqualTo(fill(two, key, seed, new Random(-seed * 104_729)));
      String all = "{Employee" + StaffRequests.FIELDS + "}";
      assertThat(one.query(OWNER, all)).isNotEqualTo(two.query(OWNER, all));
      assertThat(one.ok("GET", "/changes?include=conflicts", "")).contains("\"conflicts\"");
      assertThat(one.export(COLLEAGUE, false)).isEqualTo(two.export(COLLEAGUE, false));
      assertThat(restored(one, key)).isEqualTo(restored(two, key)).contains("e1");

      var random = new Random(seed);
      var requests = new StaffRequests(random, docIds);
      List<String> operations = operations(one);
      Collections.shuffle(operations, random);
      operations.sort(Comparator.comparing(operation -> operation.endsWith("/truncate")));
      List<String> cidsOfOne = commits(one);
      List<String> cidsOfTwo = commits(two);
      int withDocuments = 0;
      for (int i = 0; i < operations.size(); i++) {
        if (i == operations.size() / 2) {
          one.migrate("{'city':'Rome'}");
          two.migrate("{'city':'Rome'}");
        }
        String[] operation = operations.get(i).split(" ", 2);
        StaffRequests.Call call = requests.next(operation[0], operation[1], i);
        Person caller = random.nextInt(4) == 0 ? Person.NOBODY : COLLEAGUE;
        int commit = random.nextInt(cidsOfOne.size());
        String response = send(one, caller, call, cidsOfOne.get(commit));
        assertThat(response)
            .as("%s", call)
            .isEqualTo(send(two, caller, call, cidsOfTwo.get(commit)));
        withDocuments += response.contains("name=\"e") ? 1 : 0;
      }
      assertThat(withDocuments).isGreaterThan(operations.size() / 10);
    }
  }

  @Test
  void givenHiddenValues_whenARowIsComparedWithThem_thenARightGuessFailsLikeAWrongOne()
      throws Exception {
    String path = "/collections/Employee?skipEqual=true";
    try (var staff = StaffNode.withTypes(root, "@key")) {
      staff.relate("POST", staff.create("Employee", "name:'a',salary:7"), "colleague", "*");
      staff.create("Employee", "name:'b',age:7");
      for (String row : List.of("{'name':'a','salary':%s}", "{'name':'b','age':%s}")) {
        assertThat(staff.ok("POST", path, row.formatted(7))).contains("\"Existing\":1");
        for (String wrong : List.of("8", "null")) {
          assertThat(staff.call(COLLEAGUE, "POST", path, row.formatted(7)).body())
              .contains("error")
              .isEqualTo(staff.call(COLLEAGUE, "POST", path, row.formatted(wrong)).body());
        }
      }
    }
  }

  /**
   * Creates employees with updates and conflicts, and returns what an anonymous subscriber gets.
   */
  private List<String> fill(StaffNode staff, String key, long seed, Random hidden)
      throws Exception {
    var shared = new Random(seed);
    List<String> teams =
        List.of(staff.create("Team", "title:'a'"), staff.create("Team", "title:'b'"));
    docIds.clear();
    for (int i = 0; i < EMPLOYEES; i++) { // the colleague may read all fields of the first employee
      docIds.add(
          staff.create(
              "Employee", "name:'e" + i + "'," + StaffRequests.secrets(i == 0 ? shared : hidden)));
      staff.relate("POST", docIds.get(i), "colleague", "*");
    }
    staff.relate("POST", docIds.get(0), "auditor", COLLEAGUE.did());
    List<String> seen = new ArrayList<>(docIds);
    String filter = new StaffRequests(shared, docIds).filter().replace('\'', '"');
    try (var branch = StaffNode.withTypes(Path.of(staff.root + "-branch"), key);
        var events =
            new EventReader(
                staff.node,
                "subscription{Employee(filter:" + filter + ")" + StaffRequests.FIELDS + "}")) {
      branch.restore(OWNER, staff.export(OWNER, true));
      for (String docId : docIds.subList(1, EMPLOYEES)) {
        String open = "age:" + shared.nextInt(3) + ",team:'" + teams.get(shared.nextInt(2)) + "',";
        assertThat(staff.update(OWNER, docId, open + StaffRequests.secrets(hidden)))
            .doesNotContain("errors");
        assertThat(branch.update(OWNER, docId, StaffRequests.secrets(hidden)))
            .doesNotContain("errors");
        seen.add(events.next());
      }
      assertThat(staff.restore(OWNER, branch.export(OWNER, true)).statusCode()).isEqualTo(200);
    }
    for (String view : List.of("Computed @materialized(if: false)", "Stored @materialized")) {
      staff.ok(
          "POST",
          "/view",
          "{'Query':'Employee{name salary}','SDL':'type " + view + " {name: String salary: Int}'}");
    }
    staff.ok("POST", "/view/refresh", "");
    for (Person caller : List.of(COLLEAGUE, Person.NOBODY)) {
      assertThat(staff.call(caller, "POST", "/ingest/client", "{'client':'c','batch':0}").body())
          .contains("results");
    }
    return seen;
  }

  /** Returns what the colleague reads after restoring an own export on an own node. */
  private static String restored(StaffNode staff, String key) throws Exception {
    try (var own = StaffNode.withTypes(Path.of(staff.root + "-own"), key)) {
      own.restore(COLLEAGUE, staff.export(COLLEAGUE, true));
      return own.query(COLLEAGUE, "{Employee" + StaffRequests.FIELDS + "}");
    }
  }

  /** Lists every operation of the API, except the purge. */
  private static List<String> operations(StaffNode staff) throws Exception {
    List<String> all = new ArrayList<>();
    JsonNode paths =
        JSON.readTree(OWNER.sendRequest(staff.node, "GET", "/openapi.json", "").body())
            .get("paths");
    for (Map.Entry<String, JsonNode> path : paths.properties()) {
      path.getValue()
          .fieldNames()
          .forEachRemaining(method -> {
            String operation = method.toUpperCase(Locale.ROOT) + " " + path.getKey();
            all.addAll(
                Collections.nCopies(
                    operation.endsWith("/graphql")
                        ? 100
                        : FREQUENT.matcher(operation).matches() ? 10 : 1,
                    operation));
          });
    }
    assertThat(all.remove("POST /purge")).isTrue();
    return all;
  }

  /** Returns the CIDs of the commits and of their salary blocks, in the same order on each node. */
  private static List<String> commits(StaffNode staff) throws Exception {
    List<String> cids = new ArrayList<>();
    for (JsonNode entry :
        JSON.readTree(staff.ok("GET", "/changes?collections=Employee&include=fields", ""))
            .findParents("fieldBlocks")) {
      cids.add(entry.get("cid").asText());
      entry
          .get("fieldBlocks")
          .forEach(block -> {
            if (block.get("name").asText().equals("salary")) {
              cids.add(block.get("cid").asText());
            }
          });
    }
    return cids;
  }

  private static String send(StaffNode staff, Person caller, StaffRequests.Call call, String cid)
      throws Exception {
    var response =
        staff.call(
            caller,
            call.method(),
            call.path().replace(StaffRequests.CID, cid),
            call.body().replace(StaffRequests.CID, cid));
    var text = new StringBuilder().append(response.statusCode());
    for (String line :
        VARYING
            .matcher(response.body().replace(staff.root.toString(), ""))
            .replaceAll("0")
            .lines()
            .filter(line -> !line.startsWith("{\"step\":")) // the progress of a slow check
            .toList()) {
      text.append(line.matches("\\{.*}") ? canonical("", JSON.readTree(line)) : line);
    }
    return text.toString();
  }

  /** Prints JSON independently of CIDs. A block contains CIDs, so only its length is printed. */
  private static String canonical(String name, JsonNode json) {
    if (json.isValueNode()) {
      return name.equals("block") ? Integer.toString(json.asText().length()) : json.toString();
    }
    List<String> parts = new ArrayList<>();
    if (json.isArray()) {
      json.forEach(item -> parts.add(canonical("", item)));
    }
    json.properties()
        .forEach(it -> parts.add(it.getKey() + "=" + canonical(it.getKey(), it.getValue())));
    if (json.isObject() || UNORDERED.contains(name)) {
      Collections.sort(parts);
    }
    return parts.toString();
  }
}
