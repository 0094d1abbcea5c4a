package io.defradb.ddl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.acp.Principal;
import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.Transaction;
import io.defradb.db.merge.Replica;
import io.defradb.db.write.WriteRandom;
import io.defradb.ddl.SchemaImport.Outcome;
import io.defradb.document.DocId;
import io.defradb.document.JsonWriter;
import io.defradb.json.JsonTrees;
import io.defradb.multiformats.Bytes;
import io.defradb.schema.CollectionVersion;
import io.defradb.storage.memory.MemoryStore;
import io.defradb.v019.schema.CollectionJson;
import java.time.InstantSource;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SchemaImportTest {
  private static final String POLICY =
      """
      name: notes
      resources:
        note:
          permissions: {read: {expr: owner}, update: {expr: owner}, delete: {expr: owner}}
          relations: {owner: {types: [actor]}}
      """;

  @ParameterizedTest
  @ValueSource(
      strings = {
        "type A { k: Int @key n: Int @default(int: 9007199254740993) @index }; extend type A { g: String @generated }",
        "type A { d: String e: String @decimal }; extend type A { x: Int }; extend type A @decimal(fields: [\"d\"])",
        "type A { n: Int @logical(type: \"smallint\") }; extend type A { x: Int }; extend type A @logical(field: \"n\", type: \"integer\")",
        "type A { j: JSON @default(json: \"{\\\"a\\\":1}\") f: Float32 @default(float32: 0.5) b: Blob @default(blob: \"ff\") }",
        "type A { bs: [B] boss: A } type B { a: A @index }; extend type A { x: Int }; extend type B { y: Int }",
        "type A { b: B @primary @relation(name: \"x\") } type B { a: A @primary @relation(name: \"y\") }; extend type A { x: Int }",
        "type B { n: Int }; type A { b: B @primary z: Int }; extend type B { a: A x: Int }",
        "type A { n: Int } type B { n: Int }; extend type A { b: B @primary @relation(name: \"x\") } extend type B { a: A @primary @relation(name: \"y\") }"
      })
  void givenAHistory_whenImported_thenAllVersionsAreEqualAndARepeatChangesNothing(String steps) {
    Replica hub = node(steps);
    Replica edge = node("type Own { n: Int }");

    assertThat(pull(edge, hub, false)).containsOnly(Outcome.ADDED);

    assertThat(definitions(edge)).containsAll(definitions(hub));
    assertThat(pull(edge, hub, false)).containsOnly(Outcome.UNCHANGED);
    assertThat(pull(hub, edge, false)).containsOnly(Outcome.UNCHANGED);
  }

  @Test
  void givenANewerPeerWithDecimals_thenTheOwnIndexesCompareNumbers() {
    Replica hub = node("type A { d: String @decimal }; extend type A { x: Int }");
    Replica edge = node("type A { d: String @index(unique: true) }");
    create(edge, "A", "{'d':'1.5'}");

    pull(edge, hub, false);

    assertThatThrownBy(() -> create(edge, "A", "{'d':'1.50'}"))
        .hasMessageContaining("unique index");
  }

  @Test
  void givenANewerPeer_thenItsVersionBecomesActive() {
    Replica hub = node("type A { n: Int }; extend type A { x: Int }");
    Replica edge = node("type A { n: Int @index }");

    assertThat(pull(edge, hub, false)).containsExactly(Outcome.EXTENDED);

    assertThat(active(edge).versionId()).isEqualTo(active(hub).versionId());
    assertThat(active(edge).indexes()).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "type A { n: Int }; extend type A { own: Int @key @index }",
        "type A { n: Int own: Int @key @index }"
      })
  void givenALocalFieldThatThePeerLacks_thenItStaysAndCommitsMergeBothWays(String steps) {
    Replica hub = node("type A { n: Int }; extend type A { x: Int }");
    Replica edge = node(steps);

    pull(edge, hub, false);
    create(edge, "A", "{'own':1,'x':1}");
    create(hub, "A", "{'x':2}");
    send(edge, hub);
    send(hub, edge);

    assertThat(List.of(hub, edge))
        .allSatisfy(it -> assertThat(values(it, "A", "x")).containsExactlyInAnyOrder("1", "2"));
    assertThat(active(edge).identity().key()).containsExactly("own");
    assertThat(active(edge).indexes()).hasSize(1);
    assertThat(pull(edge, hub, false)).containsExactly(Outcome.UNCHANGED);
    pull(hub, edge, false);
    assertThat(active(hub).versionId()).isEqualTo(active(edge).versionId());
  }

  @Test
  void givenDocumentsUnderAnotherId_thenTheyMoveOnRequestWithKeysLinksCountersAndEncryption() {
    String types = "type B { a: A } type A { k: Int @key boss: A n: Int @crdt(type: pncounter) ";
    Replica hub = node(types + "bs: [B] }; extend type A { text: String }");
    Replica edge = node(types + "text: String }");
    DocId shared = create(hub, "A", "{'k':1,'n':20}");
    DocId old = create(edge, "A", "{'k':1,'n':20}");
    edge.update("A", old, "{\"n\":-3,\"boss_id\":\"" + old.text() + "\"}");
    create(edge, "B", "{'a_id':'" + old.text() + "'}");
    edge.create("A", "{\"k\":2,\"text\":\"secret\"}", new EncryptionChoice(false, Set.of("text")));
    assertThatThrownBy(() -> pull(edge, hub, false)).hasMessageContaining("--move-documents");

    assertThat(pull(edge, hub, true)).containsExactly(Outcome.REPLACED, Outcome.EXTENDED);
    edge.restart();
    send(hub, edge);

    assertThat(values(edge, "A", "n")).containsExactlyInAnyOrder("37", "null");
    assertThat(values(edge, "A", "boss_id")).contains(shared.text());
    assertThat(values(edge, "B", "a_id")).containsExactly(shared.text());
    assertThat(values(edge, "A", "text")).contains("secret");
    assertThat(edge.tips().keySet())
        .allSatisfy(tip ->
            assertThat(edge.below(tip).values())
                .noneMatch(block -> block.toUtf8().contains("secret")));
  }

  @ParameterizedTest
  @ValueSource(strings = {"type A { k: String }", "type A { k: Int @key }"})
  void givenAConflictOrADocumentThatCannotMove_thenNothingChanges(String theirs) {
    Replica edge = node("type A { k: Int n: Int }");
    create(edge, "A", "{'k':1,'n':1}");
    create(edge, "A", "{'k':1,'n':2}");
    JsonNode before = definitions(edge);

    assertThatThrownBy(() -> pull(edge, node(theirs), true))
        .hasMessageFindingMatch("another kind|cannot be moved");

    assertThat(definitions(edge)).isEqualTo(before);
    assertThat(values(edge, "A", "n")).hasSize(2);
  }

  @Test
  void givenAChangedDescription_thenItsIdIsRejected() {
    JsonNode forged =
        parse(definitions(node("type A { price: Int }")).toString().replace("price", "prize"));

    assertThatThrownBy(() -> pull(node("type Own { n: Int }"), forged, false))
        .hasMessageContaining("does not match its version ID");
  }

  @Test
  void givenAProtectedCollection_thenItArrivesOnlyWithItsPolicy() {
    Replica hub = withPolicy("type A @policy(id: \"POLICY\", resource: \"note\") { n: Int }");
    Replica edge = withPolicy("type Own { n: Int }");
    for (String sdl : List.of("type Own { n: Int }", "type A { n: Int }", "type A { x: Int }")) {
      assertThatThrownBy(() -> pull(node(sdl), hub, false))
          .hasMessageContaining("the peer protects this collection");
    }

    pull(edge, hub, false);

    assertThat(active(edge).policy()).isNotNull().isEqualTo(active(hub).policy());
  }

  private static Replica withPolicy(String sdl) {
    var author = new Principal("did:key:z6MkhaXgBZDvotDkL5257faiztiGiC2QtKLGpbnnEGta2doK");
    return new Replica(
        new MemoryStore(),
        sdl,
        WriteRandom.of(new Random(1)),
        null,
        InstantSource.system(),
        new Replica.Protection(author, POLICY));
  }

  /** Creates a database from SDL steps that are separated by semicolons. */
  @Test
  void givenLinkedTypesThatChanged_whenOfferedCompactlyAndInSteps_thenAllVersionsArrive() {
    Replica hub =
        node(
            "type A { bs: [B] cs: [C] } type B { a: A } type C { a: A d: D @primary @relation(name: \"x\") } type D { c: C @primary @relation(name: \"y\") }");
    Replica edge = node("type Own { n: Int }");
    for (int change = 1; change <= 20; change++) {
      hub.addSchema("extend type A { n" + change + ": Int }");
      if (change % 10 == 0) {
        Set<String> known =
            edge.database()
                .read(it ->
                    it.catalog().active().stream()
                        .map(CollectionVersion::versionId)
                        .collect(Collectors.toSet()));
        var json = new JsonWriter();
        SchemaOffer.read(definitions(hub), List.of()).without(known).writeCompactDefinitions(json);
        JsonNode compact = parse(Bytes.wrap(json.toBytes()).toUtf8());

        assertThat(compact)
            .hasSize(11 + 3 * 2); // the others have their first and their active version
        pull(edge, compact, false);
        assertThat(definitions(edge)).containsAll(definitions(hub));
      }
    }
  }

  @Test
  void givenALinkWithAnotherName_whenThePeerHasItsOtherSide_thenBothSidesAreJoined() {
    Replica hub = node("type A { bs: [B] } type B { a: A }");
    Replica edge = node("type A {} type B { a: A @relation(name: \"B_a\") }");

    pull(edge, hub, false);

    assertThat(definitions(edge)).containsExactlyInAnyOrderElementsOf(definitions(hub));
  }

  private static Replica node(String steps) {
    List<String> all = List.of(steps.split(";", -1));
    var node = new Replica(all.get(0), WriteRandom.of(new Random(steps.hashCode())), null);
    all.stream().skip(1).forEach(node::addSchema);
    return node;
  }

  private static List<Outcome> pull(Replica into, Replica from, boolean moves) {
    return pull(into, definitions(from), moves);
  }

  private static List<Outcome> pull(Replica into, JsonNode definitions, boolean moves) {
    var request = new SchemaImport.Request(List.of("A"), moves, Principal.ANONYMOUS);
    return new SchemaImport(into.database())
        .apply(SchemaOffer.read(definitions, List.of()), request).collections().stream()
            .map(SchemaImport.Change::outcome)
            .toList();
  }

  private static JsonNode definitions(Replica node) {
    try (Transaction transaction = node.database().begin(true)) {
      var json = new JsonWriter().beginArray();
      transaction.catalog().all().forEach(version -> CollectionJson.writeWithSchema(json, version));
      return parse(Bytes.wrap(json.endArray().toBytes()).toUtf8());
    }
  }

  private static JsonNode parse(String json) {
    return assertDoesNotThrow(() -> JsonTrees.parse(Bytes.utf8(json).toArray()));
  }

  private static CollectionVersion active(Replica node) {
    try (Transaction transaction = node.database().begin(true)) {
      return transaction.catalog().requireByName("A");
    }
  }

  private static DocId create(Replica node, String type, String json) {
    return node.create(type, json.replace("'", "\""), EncryptionChoice.NONE);
  }

  private static List<String> values(Replica node, String type, String field) {
    return node.state().get(type).stream().map(it -> it.get(field).asText()).toList();
  }

  private static void send(Replica from, Replica to) {
    from.tips().forEach((tip, type) -> to.merge(type, tip, from.below(tip)));
  }
}
