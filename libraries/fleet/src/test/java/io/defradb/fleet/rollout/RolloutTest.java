package io.defradb.fleet.rollout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.acp.Principal;
import io.defradb.document.DocId;
import io.defradb.document.Value;
import io.defradb.fleet.Plan;
import io.defradb.fleet.description.Access;
import io.defradb.fleet.description.Description;
import io.defradb.fleet.yaml.FleetFile;
import io.defradb.libp2p.address.Multiaddr;
import io.defradb.replication.FlowSettings.Pacing;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.change.TypeComparison;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
class RolloutTest {
  private static final String POLICY =
      "{name: p, resources: {r: {permissions: {read: {expr: owner}, update: {expr: owner}, delete:"
          + " {expr: owner}}, relations: {owner: {types: [actor]}}}}}";
  private static final String POLICIES = "policies: {p: " + POLICY + "}\n";
  private static final String PROTECTED = "type S @policy(id: \"p\", resource: \"r\") { x: Int }";

  private final TestMember hub = new TestMember();
  private final TestMember device = new TestMember();

  @AfterEach
  void close() {
    hub.close();
    device.close();
  }

  private static String file(String sdl) {
    return "name: f\nschema: |\n  " + sdl + "\n";
  }

  private static List<String> ids(TestMember member) {
    return member.versions().stream()
        .map(it ->
            it.name()
                + it.collectionId()
                + it.versionId()
                + it.policy()
                + (it.isActive() ? it.identity() : "")
                + it.isActive()
                + it.indexes().stream()
                    .filter(index -> it.isActive())
                    .map(index -> TypeComparison.signature(it, index))
                    .sorted()
                    .toList()
                + (it.isActive()
                    ? it.fields().stream()
                        .map(field -> field.name() + field.relationName() + field.defaultValue())
                        .sorted()
                        .toList()
                    : ""))
        .toList();
  }

  @Test
  void givenTheExampleOfTheManual_whenAppliedTwice_thenTheSecondPlanIsEmpty() throws IOException {
    String yaml =
        Files.readString(Path.of("../../docs/reference/fleet-file.md")).split("```(yaml)?", -1)[1];
    hub.prepare(yaml);
    assertThat(hub.names()).isEmpty();

    Rollout.Prepared first = hub.publish(yaml);

    assertThat(hub.names()).containsExactly("Level", "Note", "Reading");
    assertThat(first.plan().steps())
        .contains(
            "Add the type Reading.",
            "Add the index Reading(site).",
            "Protect Note with the policy notes.",
            "Add the retention of Reading for the role device: evictAfter 7d, maxSize 200MB.",
            "Add the flow of Reading up from the role device where site = ${label.site}: at most"
                + " 64000 bytes per second.");
    Rollout.Prepared second = hub.prepare((char) 0xFEFF + yaml.replace("\n", "\r\n"));
    assertThat(second.plan().steps()).isEmpty();
    assertThat(second.next()).isSameAs(first.next());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {collection: A}                                                | needs an age, a filter, a size
          {collection: A, evictAfter: soon}                              | line 5: invalid retention
          {collection: A, evictAftr: 1d}                                 | evictAfter
          {collection: A, evictAfter: 1d, confirmations: 2}              | exceeds that of the keepers
          {collection: A, evictAfter: 1d, role: }                        | role needs a value
          {collection: A, evictAfter: 1d}, {collection: A, maxSize: 5MB} | put rules with labels first
          {collection: A, filter: y = 1}                                 | unknown field of A
          {collection: A, role: hub, evictAfter: 1d}                     | name a connector
          {collection: A, role: hub, evictAfter: 1d, connector: c}       | accept-limits
          {collection: U, evictAfter: 1d}                                | unique index
          {collection: L, evictAfter: 1d}                                | has no flow
          """)
  void givenAnInvalidRetentionRule_whenPrepared_thenTheErrorNamesTheCause(
      String rules, String cause) {
    String yaml =
        file("type A { x: Int } type U { x: Int @index(unique: true) } type L { x: Int }")
            + "flows: [{collections: [A, U], direction: up}]\nretention: ["
            + rules
            + "]";
    assertThatThrownBy(() -> hub.prepare(yaml)).hasMessageContaining(cause);
  }

  @ParameterizedTest
  @CsvSource({"down, evictAfter: 1d, 1", "up, evictAfter: 1d, 0", "down, keepHistory: 3, 0"})
  void givenARuleForHubs_whenPrepared_thenThePlanWarnsOnlyIfTheyEvictWhatFlowsDown(
      String direction, String limit, int warnings) {
    String yaml =
        file("type A { x: Int }")
            + "flows: [{collection: A, direction: %s}]\n".formatted(direction)
            + "retention: [{collection: A, role: hub, %s, connector: c, acceptLimits: true}]"
                .formatted(limit);

    assertThat(hub.prepare(yaml).plan().warnings())
        .hasSize(warnings)
        .allMatch(it -> it.startsWith("Hubs evict A"));
  }

  @ParameterizedTest
  @CsvSource({"6m, 6 minutes", "24h, 1 day", "90d,", "100d,"})
  void givenHubsThatKeep90Days_whenAnotherAgeIsPrepared_thenThePlanWarnsOnlyOfAShorterAge(
      String age, @Nullable String named) {
    String yaml =
        file("type A { x: Int }")
            + "flows: [{collection: A, direction: up}]\n"
            + "retention: [{collection: A, role: hub, evictAfter: AGE, dropUnconfirmed: true,"
            + " acceptLimits: true}]";
    assertThat(hub.prepare(yaml.replace("AGE", "90d")).plan().warnings())
        .singleElement()
        .asString()
        .contains("remove all documents of A that are older than 90 days.");
    hub.publish(yaml.replace("AGE", "90d"));

    assertThat(hub.prepare(yaml.replace("AGE", age)).plan().warnings())
        .hasSize(named == null ? 0 : 1)
        .allMatch(it -> it.contains("older than " + named + "."));
  }

  @ParameterizedTest
  @CsvSource({
    "$label.site, 1",
    "{label.site}, 1",
    "label.site, 1",
    "$(label.site), 1",
    "$name, 1",
    "${label.site}, 0",
    "name, 0",
    "relabel.txt, 0"
  })
  void givenAValueInAFilter_whenPrepared_thenThePlanWarnsOnlyOfAMistypedPlaceholder(
      String value, int warnings) {
    String yaml =
        file("type A { site: String }")
            + "flows: [{collection: A, direction: both, filter: {site: {_eq: '%s'}}}]"
                .formatted(value);

    assertThat(hub.prepare(yaml).plan().warnings())
        .hasSize(warnings)
        .allMatch(it -> it.contains("constant text"));
  }

  @Test
  void givenManyRollouts_whenMembersApplyOnlyTheLast_thenTheyHaveTheTypesOfTheHub() {
    String b =
        " type B { y: Int a: A @relation(name: \"one\") b: A @relation(name: \"two\") up: B card: C"
            + " @primary }";
    String a =
        "type A { x: Int z: String @default(string: \"n\") @index(unique: true) bs: [B]"
            + " @relation(name: \"one\") more: [B] @relation(name: \"two\") ";
    List<String> schemas =
        List.of(
            "type A { x: Int @index }",
            "type A { x: Int z: String @default(string: \"m\") @index }",
            "type A { x: Int z: String bs: [B] } type B { y: Int a: A }",
            a + "}" + b + " type C { holder: B }",
            a
                + "d: D @relation(name: \"ad\") }"
                + b
                + " type C { holder: B k: Int @key } type D { a: A @relation(name: \"da\") } "
                + PROTECTED);
    Description last = hub.publish(file(schemas.get(0))).next();
    device.apply(last);
    device.create("A", Map.of("x", new Value.Int(1)));
    for (String sdl : schemas.subList(1, schemas.size())) {
      last = hub.publish(file(sdl) + POLICIES).next();
      assertThat(hub.prepare(file(sdl) + POLICIES).plan().steps()).isEmpty();
    }

    try (var late = new TestMember()) {
      late.apply(last);
      assertThat(device.apply(last).droppedIds()).isEmpty();
      assertThat(ids(late)).isEqualTo(ids(hub));
      assertThat(ids(device)).isEqualTo(ids(hub));
      List<CollectionVersion> before = late.versions();
      late.apply(last);
      assertThat(late.versions()).isEqualTo(before);
    }
    assertThat(last.number()).isEqualTo(5);
    assertThat(device.count("A")).isEqualTo(1);
    device.create(
        "B",
        Map.of("b_id", new Value.Text(device.create("A", Map.of("x", new Value.Int(2))).text())));
    assertThat(device.count("B")).isEqualTo(1);
  }

  @Test
  void givenAnIndexedString_whenARolloutMakesItDecimal_thenMembersCompareNumbers() {
    device.apply(hub.publish(file("type A { x: String @index(unique: true) }")).next());
    device.create("A", Map.of("x", new Value.Text("1.5")));
    String yaml = file("type A { x: String @index(unique: true) @decimal }");

    Rollout.Prepared rollout = hub.publish(yaml);
    device.apply(rollout.next());

    assertThat(rollout.plan().steps()).containsExactly("Treat A.x as a decimal.");
    assertThat(hub.prepare(yaml).plan().steps()).isEmpty();
    assertThatThrownBy(() -> device.create("A", Map.of("x", new Value.Text("1.50"))))
        .hasMessageContaining("unique index");
  }

  @Test
  void givenADeprecation_whenPublishedAndRemoved_thenMembersFollowWithoutANewVersion() {
    String plain = file("type A { x: Int }");
    device.apply(hub.publish(plain).next());

    Rollout.Prepared marked = hub.publish(file("type A { x: Int @deprecated(reason: \"Old.\") }"));

    assertThat(marked.plan().steps()).containsExactly("Deprecate A.x.");
    device.apply(marked.next());
    assertThat(device.versions().get(0).field("x").orElseThrow().deprecation()).isEqualTo("Old.");
    device.apply(hub.publish(plain).next());
    assertThat(device.versions()).hasSize(1);
    assertThat(device.versions().get(0).field("x").orElseThrow().deprecation()).isNull();
  }

  @Test
  void givenANodeOutsideTheFleet_whenItAddsTheSameSdl_thenItHasTheSameIds() {
    String sdl =
        "type A { b: B @relation(name: \"ab\") } type B { a: A @relation(name: \"ba\") cs: [C] }"
            + " type C { b: B } type D { x: Int }";
    hub.publish(file(sdl));
    device.add(sdl);
    assertThat(ids(hub)).isEqualTo(ids(device));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "type A { x: Int }|type A { x: Int y: Int }|A.y is missing",
        "type A { x: Int }|type A { x: Int } type B { x: Int }|type B is missing",
        "type A { x: String }|type A { x: Int }|A.x cannot change from Int to String",
        "type A { x: Int @crdt(type: pncounter) }|type A { x: Int }|@crdt of A.x",
        "type A { x: Int }|type A { x: Int @key }|@key of A",
        "type A { x: String }|type A { x: String @decimal }|@decimal cannot be removed from A.x",
        "type A { x: Int }|type A { x: Int @logical(type: \"integer\") }|@logical of A.x can only be widened",
        "type S { x: Int }|" + PROTECTED + "|policy of S cannot be removed",
        PROTECTED + "|type S { x: Int }|S cannot get a policy"
      })
  void givenAChangeThatLosesData_whenPlanned_thenItIsRejectedByName(
      String after, String before, String message) {
    hub.publish(file(before) + POLICIES);
    assertThatThrownBy(() -> hub.prepare(file(after) + POLICIES)).hasMessageContaining(message);
  }

  @Test
  void givenAWiderLogicalType_whenApplied_thenTheDeviceAcceptsItsValues() {
    device.apply(hub.publish(file("type A { x: Int @logical(type: \"tinyint\") }")).next());
    Map<String, Value> large = Map.of("x", new Value.Int(300));
    assertThatThrownBy(() -> device.create("A", large)).hasMessageContaining("logical type");

    device.apply(hub.publish(file("type A { x: Int @logical(type: \"smallint\") }")).next());
    device.create("A", large);
    assertThat(device.count("A")).isEqualTo(1);
  }

  @Test
  void givenAnotherNameOrAnInvalidFilter_whenPlanned_thenItIsRejected() {
    String yaml = file("type A { x: Int }");
    hub.publish(yaml);
    assertThatThrownBy(() -> hub.prepare(yaml.replace("name: f", "name: g")))
        .hasMessageContaining("cannot be renamed");
    assertThatThrownBy(() ->
            hub.prepare(yaml + "flows: [{collection: A, direction: up, filter: {x: {_near: 1}}}]"))
        .hasMessageContaining("is invalid for A")
        .hasMessageContaining("_near");
  }

  @Test
  void givenExistingTypes_whenFoundedAndJoined_thenDocumentsAndLocalTypesStay() {
    hub.add("type A { x: Int }");
    hub.add(
        "extend type A { y: Int @index } type Local { a: A } extend type A { locals: [Local] }");
    DocId kept = hub.create("A", Map.of("x", new Value.Int(1)));
    CollectionVersion local = hub.type("Local");
    device.add("type A { x: Int own: String }");
    device.create("A", Map.of("own", new Value.Text("mine")));
    String former = device.type("A").collectionId();

    String yaml = file("type A { x: Int y: Int z: Int }");
    Description unconfirmed = hub.publish(yaml).next();
    assertThatThrownBy(() -> device.apply(unconfirmed))
        .hasMessageContaining("its documents (1) would be moved")
        .hasMessageContainingAll("moveDocuments: [A]", "become separate documents");
    assertThat(device.type("A").collectionId()).isEqualTo(former);
    Description description = hub.publish(yaml + "\nmoveDocuments: [A]").next();
    Rollout.Result joined = device.apply(description);

    boolean isKept =
        hub.transact(it ->
            it.documents(Principal.NODE)
                .get(it.catalog().requireByName("A"), kept, false)
                .isPresent());
    assertThat(isKept).isTrue();
    assertThat(hub.type("Local")).isEqualTo(local);
    assertThat(hub.type("A").indexes()).hasSize(1);
    assertThat(device.names()).containsExactly("A");
    assertThat(device.type("A").collectionId()).isEqualTo(hub.type("A").collectionId());
    assertThat(device.type("A").field("own")).isPresent();
    assertThat(device.count("A")).isEqualTo(1);
    assertThat(joined.droppedIds()).containsExactly(former);
    assertThat(joined.notes())
        .singleElement()
        .asString()
        .contains("new DocIDs", "become separate documents");
    assertThat(device.apply(description).notes()).isEmpty();
  }

  @Test
  void givenOwnPolicies_whenFoundedAndJoined_thenProtectedTypesKeepWorking() {
    String id = hub.transact(it -> it.access().addPolicy(new Principal("did:key:a"), POLICY));
    hub.add(PROTECTED.replace("\"p\"", "\"" + id + "\""));
    device.add("type S { x: Int }");
    device.apply(hub.publish(file(PROTECTED) + POLICIES).next());
    assertThat(device.type("S").policy()).isEqualTo(new CollectionVersion.Policy(id, "r"));

    device.transact(it ->
        it.access().addPolicy(new Principal("did:key:a"), POLICY.replace("name: p", "name: own")));
    device.apply(
        hub.publish(
                file(PROTECTED + " type T @policy(id: \"q\", resource: \"r\") { x: Int }")
                    + "policies: {p: "
                    + POLICY
                    + ", q: "
                    + POLICY.replace("name: p", "name: q")
                    + "}")
            .next());
    assertThat(ids(device)).isEqualTo(ids(hub));
  }

  @Test
  void givenARemovedPolicy_whenAnotherIsAdded_thenMembersAcceptIt() {
    device.apply(hub.publish("name: f\n" + POLICIES).next());
    hub.publish("name: f");
    device.apply(hub.publish(file(PROTECTED) + POLICIES.replace("name: p", "name: q")).next());
    assertThat(device.type("S").policy()).isNotNull().isEqualTo(hub.type("S").policy());
  }

  @Test
  void givenDuplicatesOnADevice_whenAUniqueIndexIsRolledOut_thenNothingIsApplied() {
    device.apply(hub.publish(file("type A { x: Int y: Int }")).next());
    device.create("A", Map.of("x", new Value.Int(1), "y", new Value.Int(1)));
    device.create("A", Map.of("x", new Value.Int(1), "y", new Value.Int(2)));
    List<CollectionVersion> before = device.versions();
    Description next =
        hub.publish(file("type A { x: Int @index(unique: true) y: Int } type B { x: Int }")).next();

    assertThatThrownBy(() -> device.apply(next))
        .hasMessageContaining("unique index")
        .hasMessageContaining("A(x)");
    assertThat(device.versions()).isEqualTo(before);
  }

  @Test
  void givenViews_whenChangedAndRemoved_thenMembersFollow() {
    String yaml = file("type A { x: Int }");
    String view =
        "views: [{query: 'A%s { x }', sdl: 'type V @materialized(if: false) { x: Int }'}]";
    hub.publish(yaml + view.formatted(""));
    assertThat(hub.publish(yaml + view.formatted("(limit: 77)")).plan().steps())
        .containsExactly("Change the view V.");
    assertThat(hub.type("V").query().orElseThrow().queryJson()).contains("77");
    hub.publish(yaml);
    assertThat(hub.names()).containsExactly("A");

    hub.add("type Local { x: Int }");
    assertThatThrownBy(() -> hub.prepare(yaml + view.replace("A%s", "Local")))
        .hasMessageContaining("cannot add the view V");
  }

  @Test
  void givenLabels_whenFilledIn_thenTheyStayValuesOfTheFieldsType() {
    Description description =
        hub.prepare(
                file("type A { s: String n: Int }")
                    + """
                    flows:
                      - &flow {collection: A, direction: up, filter: s = ${label.s} and n >= ${label.n}}
                      - {<<: *flow, direction: down, filter: {s: {_like: "${label.s}%"}}}
                      - {collection: A, role: viewer, direction: down, documents: used, filter: 's in (007, no)'}
                    """)
            .next();

    Access access = description.access("device", "d", Map.of("s", "\"},${name}%", "n", "07"), "A");
    assertThat(access.up())
        .contains("{\"_and\":[{\"s\":{\"_eq\":\"\\\"},${name}%\"}},{\"n\":{\"_ge\":7}}]}");
    assertThat(access.down()).isEmpty();
    assertThat(description.access("device", "d", Map.of("s", "a", "n", "x"), "A").up()).isEmpty();
    assertThat(description.problems("device", Map.of("s", "a", "n", "x")))
        .singleElement()
        .asString()
        .contains("${label.n}", "not a valid Int");
    assertThat(description.problems("device", Map.of()))
        .singleElement()
        .asString()
        .contains("the label s is missing");
    Access used = description.access("viewer", "v", Map.of(), "A");
    assertThat(used.down()).isEmpty();
    assertThat(used.readable()).contains("{\"s\":{\"_in\":[\"007\",\"no\"]}}");
    assertThat(description.subscribesUsed("viewer", "A")).isTrue();
    assertThat(description.access("stranger", "d", Map.of(), "A")).isEqualTo(Access.NONE);
    assertThat(description.access("hub", "h", Map.of(), "Local")).isEqualTo(Access.NONE);
  }

  @Test
  void givenALabelForADecimal_thenItKeepsItsDigitsOrSelectsNothing() {
    String yaml =
        file("type A { d: String @decimal }")
            + """
            flows:
              - {collection: A, direction: up, filter: "d >= ${label.d}"}
              - {collection: A, direction: down, filter: {d: {_like: "1%"}}}
            """;
    Description description = Description.decode(hub.prepare(yaml).next().encode());

    Access access = description.access("device", "d", Map.of("d", "0.10000000000000001"), "A");
    assertThat(access.up()).contains("{\"d\":{\"_ge\":\"0.10000000000000001\"}}");
    assertThat(access.down()).contains("{\"d\":{\"_like\":\"1%\"}}");
    assertThat(description.access("device", "d", Map.of("d", "1,5"), "A").up()).isEmpty();
    assertThat(description.problems("device", Map.of("d", "1,5")))
        .singleElement()
        .asString()
        .contains("${label.d}", "not a valid Decimal");
  }

  @Test
  void givenRolesAndGroupsWithoutFlows_whenAsked_thenRightsAndLabelsDecide() {
    Description description =
        hub.prepare(
                file("type A { x: Int }")
                    + """
                    hubs: [{name: a, group: one, address: "[::1]:9171"}, {name: b, group: two}]
                    groups: {one: {zone: [01, 2.0]}, two: {site: no}}
                    roles: {sensor: {write: A}}
                    """)
            .next();

    assertThat(description.hubs().get(0).addresses())
        .containsExactly(Multiaddr.parse("/ip6/::1/tcp/9171"));
    assertThat(description.group(Map.of("zone", "01", "site", "no"))).contains("one");
    assertThat(description.group(Map.of("zone", "1", "site", "no"))).contains("two");
    assertThat(description.problems("sensor", Map.of()))
        .singleElement()
        .asString()
        .startsWith("No group");
    assertThat(description.access("sensor", "s", Map.of(), "A"))
        .isEqualTo(
            new Access(
                Optional.of("{}"),
                Optional.empty(),
                Optional.empty(),
                true,
                Pacing.NONE,
                Pacing.NONE));
    assertThat(description.access("device", "d", Map.of(), "A")).isEqualTo(Access.NONE);
    assertThatThrownBy(() -> Description.decode(description.encode().slice(0, 40)))
        .hasMessageContaining("malformed");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "flow: []|Did you mean \"flows\"",
        "name: g|duplicate key \"name\"",
        "roles: {hub: {}}|reserved",
        "views: &a [*a]|too deep",
        "hubs: [{name: a, address: nowhere}]|host:port",
        "flows: [{collection: A, direction: up, rate: 64}]|has a unit",
        "flows: [{collection: A, direction: up, filter: x = a}]|not a valid Int",
        "flows: [{collection: A, direction: up, filter: x = 1 x}]|expected \"and\"",
        "flows: [{collection: A, direction: up, filter: x = ${site}}]|unknown placeholder",
        "flows: [{collection: A, direction: up, filter: y = 1}]|unknown field of A"
      })
  void givenAMistake_whenPlanned_thenTheErrorNamesItsLine(String line, String message) {
    assertThatThrownBy(() -> hub.prepare(file("type A { x: Int }") + line))
        .hasMessageStartingWith("line 4: ")
        .hasMessageContaining(message);
  }

  @Test
  void givenARuleThatNeedsOneHubByDefault_whenTheFileIsAppliedAgain_thenItStaysAndThePlanWarns() {
    String yaml =
        """
        name: plants
        hubs: [{name: a}, {name: b}]
        schema: 'type Reading { n: Int } type Alarm { n: Int }'
        retention:
          - {collection: Reading, evictAfter: 1d}
        """;
    try (var member = new TestMember()) {
      Rollout.Prepared fresh = member.prepare(yaml);
      member.apply(new Description(1, FleetFile.parse(yaml).layout(), fresh.next().definitions()));

      Plan again = member.prepare(yaml).plan();
      Rollout.Prepared extended =
          member.prepare(yaml + "  - {collection: Alarm, evictAfter: 1d}\n");

      assertThat(fresh.plan().warnings()).isEmpty();
      assertThat(again.steps()).isEmpty();
      assertThat(again.warnings())
          .singleElement()
          .asString()
          .contains("Reading", "confirmations: 2");
      assertThat(extended.next().layout().retention())
          .extracting(rule -> rule.policy("pump", Map.of(), List.of("a", "b")).quorum())
          .containsExactly(1, 2);
      assertThat(member.prepare(yaml.replace("1d", "1d, confirmations: 1")).plan().warnings())
          .isEmpty();
    }
  }
}
