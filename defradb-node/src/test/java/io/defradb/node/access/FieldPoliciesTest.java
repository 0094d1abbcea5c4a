package io.defradb.node.access;

import static io.defradb.node.testing.StaffNode.COLLEAGUE;
import static io.defradb.node.testing.StaffNode.JSON;
import static io.defradb.node.testing.StaffNode.OWNER;
import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.node.testing.Person;
import io.defradb.node.testing.StaffNode;
import io.defradb.node.testing.TestNodes;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The policies of fields on one node. */
@Tag("slow")
class FieldPoliciesTest {
  private static final String ALL = "{Employee{name grade salary}}";

  @TempDir Path root;
  private StaffNode staff;
  private String ann;

  @BeforeEach
  void start() throws Exception {
    staff = StaffNode.withTypes(root.resolve("a"), "");
    ann = staff.create("Employee", "name:'Ann',grade:3,salary:7000,review:'diligent'");
    staff.relate("POST", ann, "colleague", COLLEAGUE.did());
  }

  @AfterEach
  void stop() {
    staff.close();
  }

  @Test
  void givenAColleague_whenRelationsAreGrantedAndRevoked_thenEachFieldFollowsItsPermissions()
      throws Exception {
    assertThat(staff.query(COLLEAGUE, ALL)).contains("{'grade':3,'name':'Ann','salary':null}");
    assertThat(staff.update(COLLEAGUE, ann, "name:'Anna'")).contains("Anna");
    staff.relate("POST", ann, "auditor", COLLEAGUE.did());
    assertThat(staff.query(COLLEAGUE, ALL)).contains("'salary':7000");
    for (String input : List.of("salary:1", "salary:null", "grade:4")) {
      assertThat(staff.update(COLLEAGUE, ann, input))
          .contains("not authorized to update the field", "set_pay");
    }
    staff.relate("DELETE", ann, "auditor", COLLEAGUE.did());
    assertThat(staff.query(COLLEAGUE, ALL)).contains("'salary':null");
    staff.relate("POST", ann, "hr", COLLEAGUE.did());
    staff.update(COLLEAGUE, ann, "salary:8000,grade:4");
    assertThat(staff.query(COLLEAGUE, ALL)).contains("{'grade':4,'name':'Anna','salary':8000}");
  }

  @Test
  void givenOtherSecretValues_whenCreated_thenTheIdsAreThoseOfATypeWithoutPermissions()
      throws Exception {
    assertThat(
            staff.query(
                OWNER, "mutation{create_Employee(input:{name:'Ann',grade:3,salary:1}){name}}"))
        .contains(ann, "the ID does not depend on fields with a read permission");
    assertThat(staff.query(Person.NOBODY, "mutation{create_Employee(input:{salary:1}){name}}"))
        .contains("create it with an identity");
    try (var plain = new StaffNode(TestNodes.inMemory(root.resolve("b")))) {
      assertThat(JSON.readTree(plain.addSchema("type T {a: Int b: Int}")).findValue("VersionID"))
          .isEqualTo(
              JSON.readTree(staff.addSchema("type T LINK {a: Int b: Int SECRET}"))
                  .findValue("VersionID"));
      assertThat(staff.create("T", "a:1,b:2")).isEqualTo(plain.create("T", "a:1"));
    }
  }

  @Test
  void givenADefinitionThatCannotBeEnforced_whenAdded_thenTheErrorSaysWhy() throws Exception {
    for (String line :
        """
        type T {a: Int SECRET} | needs a type with @policy
        extend type Team {a: Int SECRET} | needs a type with @policy
        type T LINK {a: Int @permission} | needs the name of a permission
        type T LINK {a: Int @permission(read: 'typo')} | typo
        extend type Employee {a: Int @permission(update: 'typo')} | typo
        type T LINK {a: Int SECRET @index} | cannot be indexed
        type T LINK {a: Int SECRET @key} | identifies the document
        extend type Employee @key(fields: ['salary']) | identifies the document
        type T LINK {a: Int SECRET @crdt(type: pncounter)} | a counter cannot
        type T LINK {a: Team SECRET} | a relation cannot
        type T LINK {a: String SECRET v: [Float32!] @embedding(fields: ['a'], provider: 'ollama', model: 'm', url: 'http://127.0.0.1:25999')} | same @permission
        """
            .lines()
            .toList()) {
      String[] parts = line.split(" \\| ", 2);
      assertThat(staff.addSchema(parts[0])).as(line).contains("error", parts[1]);
    }
    String patch =
        "[{'op':'remove','path':'/Employee/Policy/Fields'}]"
            .replace("Employee", versionId())
            .replace("'", "\\'");
    assertThat(staff.call(OWNER, "PATCH", "/collections", "'" + patch + "'").body())
        .contains("policy cannot be mutated");
  }

  private String versionId() throws Exception {
    return JSON.readTree(staff.ok("GET", "/collections?name=Employee", ""))
        .findValue("VersionID")
        .asText();
  }

  @Test
  void givenALaterField_whenVersionsChangeAndTheTypeIsDropped_thenItStaysProtected()
      throws Exception {
    String first = versionId();
    staff.addSchema("extend type Employee {bonus: String SECRET}");
    String second = versionId();
    staff.update(OWNER, ann, "bonus:'a car'");
    staff.ok("POST", "/schema/default", first);
    assertThat(staff.addSchema("extend type Employee {bonus: String other: Int}"))
        .contains("VersionID");
    assertThat(staff.query(OWNER, "{Employee{bonus}}")).contains("a car");
    assertThat(staff.query(COLLEAGUE, "{Employee{bonus}}")).contains("'bonus':null");
    staff.ok("POST", "/schema/default", second);
    assertThat(staff.addSchema("extend type Employee {other: Int SECRET}"))
        .contains("an existing field cannot get");
    staff.addSchema("type T LINK {a: Int}");
    staff.ok("DELETE", "/collections?name=T", "");
    assertThat(staff.addSchema("type T LINK {a: Int SECRET}")).contains("read_pay");
    staff.ok("DELETE", "/collections?name=T", "");
    assertThat(staff.addSchema("type T LINK {a: Int}")).contains("policy cannot be mutated");
  }

  @Test
  void givenALens_whenItSetsProtectedFields_thenTheirStoredValuesStay() throws Exception {
    staff.create("Employee", "name:'Bob'");
    staff.migrate("{'city':'Rome','salary':1,'grade':1}");
    staff.update(COLLEAGUE, ann, "age:30");
    assertThat(staff.query(OWNER, "{Employee{city grade salary}}"))
        .contains(
            "{'city':'Rome','grade':3,'salary':7000}",
            "{'city':'Rome','grade':null,'salary':null}");
  }

  @Test
  void givenHistories_whenRestored_thenKeysAndChangesFollowThePermissionsOfTheCallers()
      throws Exception {
    try (var copy = StaffNode.withTypes(root.resolve("b"), "")) {
      copy.restore(COLLEAGUE, staff.export(COLLEAGUE, true));
      assertThat(copy.query(COLLEAGUE, ALL)).contains("'name':'Ann','salary':null");
      copy.restore(COLLEAGUE, staff.export(OWNER, true));
      assertThat(copy.query(COLLEAGUE, ALL)).contains("'salary':7000");
      copy.update(COLLEAGUE, ann, "salary:9000");
      assertThat(staff.restore(COLLEAGUE, copy.export(COLLEAGUE, true)).body())
          .contains("not authorized to update the field");
      staff.restore(OWNER, copy.export(COLLEAGUE, true));
      assertThat(staff.query(OWNER, ALL)).contains("'salary':9000");
    }
  }

  @Test
  void givenTheSameDocumentWithoutASalary_whenBothCreationsAreMerged_thenTheSalaryStays()
      throws Exception {
    try (var other = StaffNode.withTypes(root.resolve("b"), "")) {
      other.create("Employee", "name:'Ann',grade:3");
      byte[] without = other.export(OWNER, true);
      other.restore(OWNER, staff.export(OWNER, true));
      assertThat(staff.restore(OWNER, without).statusCode()).isEqualTo(200);
      assertThat(staff.query(OWNER, ALL)).isEqualTo(other.query(OWNER, ALL)).contains("7000");
    }
  }

  @Test
  void givenDocumentsThatDifferOnlyInSecrets_whenExportedAsJsonAndImported_thenBothReturn()
      throws Exception {
    staff.update(OWNER, staff.create("Employee", "name:'Bob',grade:3,salary:5000"), "name:'Ann'");
    try (var copy = StaffNode.withTypes(root.resolve("b"), "")) {
      copy.restore(OWNER, staff.export(OWNER, false));
      assertThat(copy.query(OWNER, ALL)).contains("7000", "5000");
    }
  }

  @Test
  void givenValuesAroundThePaddedLengths_whenPastStatesAreRead_thenEachIsExact() throws Exception {
    for (int length : new int[] {0, 61, 62, 63, 126, 4092, 4093, 20_000}) {
      staff.update(OWNER, ann, "review:'" + "x".repeat(length) + "'");
      String cid =
          JSON.readTree(OWNER.graphql(staff.node, "{latestCommits(docID:'" + ann + "'){cid}}"))
              .findValue("cid")
              .asText();
      assertThat(staff.query(OWNER, "{Employee(cid:'" + cid + "'){review}}"))
          .contains("'" + "x".repeat(length) + "'");
    }
  }
}
