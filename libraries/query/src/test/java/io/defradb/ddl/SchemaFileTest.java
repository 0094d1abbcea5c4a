package io.defradb.ddl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.defradb.db.DocumentWriter;
import io.defradb.db.Transaction;
import io.defradb.db.merge.Replica;
import io.defradb.db.write.WriteRandom;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.graphql.sdl.SdlPrinter;
import io.defradb.schema.CollectionVersion;
import io.defradb.testing.Seeds;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SchemaFileTest {
  private static final String SHOP =
      """
      type Card @index(name: "by_both", unique: true, includes: [{field: "no"}, {field: "holder", direction: DESC}]) {
        holder: Customer @primary
        no: Int @logical(type: "smallint") @default(int: 7) @index(direction: DESC)
      }

      type Customer {
        card: Card
        extra: JSON @default(json: {a: [1.5, "x\\n"], b: null})
        fax: String @deprecated(reason: "Use \\"mail\\".")
        id: String @key @generated
        paid: [Order] @relation(name: "payer")
        place: [Float!] @constraints(size: 2)
        visits: Int @crdt(type: pcounter)
      }

      type Order @key(fields: ["payer", "at"]) {
        at: DateTime
        payer: Customer @relation(name: "payer") @index
        total: String @decimal @default(string: "0.00") @deprecated
      }
      """;

  @Test
  void givenAllKindsOfDeclarations_whenPrinted_thenTheTextIsTheSameAndAppliesWithoutAStep() {
    Replica node = node(SHOP);

    assertThat(print(node)).isEqualTo(SHOP);
    assertThat(apply(node, SHOP).steps()).isEmpty();
  }

  @Test
  void givenAnEditedFile_whenApplied_thenEachStepIsNamedAndTakesEffect() {
    Replica node =
        node(
            "type A { mail: String @index(unique: true) fax: String plan: String @default(string: \"free\") } type Own { n: Int }");
    create(node, "A", "{'mail':'a'}");

    SchemaFile.Differences plan =
        apply(
            node,
            "type A { mail: String @index fax: String @deprecated plan: String @default(string: \"trial\") on: Boolean @default(bool: true) }");
    create(node, "A", "{'mail':'a'}");

    assertThat(plan.steps())
        .containsExactly(
            "Deprecate A.fax.",
            "Add the field A.on: Boolean.",
            "Change the default of A.plan.",
            "Remove the index A(mail) unique.",
            "Add the index A(mail).");
    assertThat(plan.undeclared()).containsExactly("Own");
    assertThat(node.state().get("A"))
        .extracting(it -> it.path("plan").asText() + " " + it.path("on").asBoolean())
        .containsExactlyInAnyOrder("free false", "trial true");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "type A { k: Int @key added: Int }|keep it as `n: Int @deprecated`",
        "type A { k: Int @key n: Float added: Int }|cannot change from Int to Float64: add a field with another name",
        "type A { k: Int n: Int @key added: Int }|the @key of A must stay k",
        "type A { k: Int @key n: Int @crdt(type: pncounter) }|the @crdt of A.n cannot change",
        "type A @branchable { k: Int @key n: Int }|@branchable of A cannot change",
        "extend type A { added: Int }|give all files of the schema"
      })
  void givenAnImpossibleEdit_whenApplied_thenTheErrorNamesTheWay(String sdl, String way) {
    Replica node = node("type A { k: Int @key n: Int }");

    assertThatThrownBy(() -> apply(node, sdl)).hasMessageContaining(way);
  }

  @Test
  void givenAnExtensionByWholeTypes_thenWhatItLeavesIsNamed() {
    Replica node = node("type A { mail: String @index(unique: true) old: Int }");
    String sdl = "type A { mail: String @index added: Int @default(int: 1) }";

    try (Transaction transaction = node.database().begin(false)) {
      new CollectionEditor().addOrExtend(transaction, sdl);

      assertThat(String.join("\n", new SchemaFile(transaction, sdl).remaining().get("A")))
          .contains("Remove the index A(mail) unique.", "A.old is missing in the file")
          .doesNotContain("added");
    }
  }

  @Test
  void givenAFileAndAPatch_whenBothAddAField_thenAllVersionIdsAreEqual() {
    String first = "type A { bs: [B] } type B { a: A } type C { a: A @relation(name: \"c\") }";
    Replica applied = node(first);
    Replica extended = node(first);

    apply(applied, first.replace("bs: [B]", "bs: [B] n: Int"));
    extended.addSchema("extend type A { n: Int }");

    assertThat(versionIds(applied)).hasSize(6).isEqualTo(versionIds(extended));
  }

  @ParameterizedTest(name = "seed {0}")
  @Seeds(count = 12)
  void givenRandomEdits_whenApplied_thenTheNodePrintsAsANewOneAndKeepsItsValues(long seed) {
    var file = new EditedFile(new Random(seed));
    Replica node = node(file.text());
    int accepted = 0;
    for (int step = 0; step < 25; step++) {
      create(node, "T0", "{'id':" + step + "}");
      Map<String, Set<JsonNode>> before = values(node);
      EditedFile edited = file.edited();
      boolean isLossy = edited.isLossy;
      String printed = print(node);
      try {
        apply(node, edited.text());
      } catch (DefraException rejected) {
        assertThat(isLossy || rejected.code() == ErrorCode.UNIQUE_VIOLATION)
            .as("%s for %s", rejected, edited.text())
            .isTrue();
        assertThat(print(node)).isEqualTo(printed);
        continue;
      }
      accepted++;
      file = edited;

      assertThat(print(node)).isEqualTo(print(node(file.text())));
      assertThat(apply(node, print(node)).steps()).isEmpty();
      assertThat(values(node)).isEqualTo(before);
    }
    assertThat(accepted).isGreaterThan(12);
  }

  /** The fields of some types as SDL, by type and name. */
  private static final class EditedFile {
    private static final List<String> PROPERTIES =
        List.of(
            "",
            " @index",
            " @index(name: \"%s\", direction: DESC)",
            " @default(int: 1)",
            " @default(int: 2) @index",
            " @deprecated");

    private final Random random;
    private final Map<String, Map<String, String>> types = new TreeMap<>();
    private boolean isLossy;

    EditedFile(Random random) {
      this.random = random;
      types.put("T0", new TreeMap<>(Map.of("id", "Int @key")));
    }

    EditedFile edited() {
      var next = new EditedFile(random);
      types.forEach((name, fields) -> next.types.put(name, new TreeMap<>(fields)));
      for (int edits = 1 + random.nextInt(3); edits > 0; edits--) {
        next.edit();
      }
      return next;
    }

    private void edit() {
      String type = "T" + random.nextInt(types.size());
      String other = "T" + random.nextInt(types.size());
      Map<String, String> fields = types.get(type);
      String name = "f" + random.nextInt(1_000_000);
      String number = pick(fields, "Int");
      String link = pick(fields, other + " @relation");
      switch (random.nextInt(10)) {
        case 0 -> types.put("T" + types.size(), new TreeMap<>(Map.of("id", "Int @key")));
        case 1, 2 -> fields.put(name, "Int" + property(name));
        case 3, 4 -> fields.computeIfPresent(number, (it, old) -> "Int" + property(it));
        case 5 -> fields.put(name, other + " @relation(name: \"" + name + "\")");
        case 6, 7 -> { // the other side of a link, which may be one to one
          if (fields.containsKey(link)
              && !types.get(other).containsKey("of_" + link)
              && !link.startsWith("of_")) {
            boolean isSingle = random.nextBoolean();
            fields.put(link, fields.get(link) + (isSingle ? " @primary" : ""));
            types
                .get(other)
                .put(
                    "of_" + link,
                    (isSingle ? type : "[" + type + "]") + " @relation(name: \"" + link + "\")");
          }
        }
        case 8 -> {
          if (types.values().stream().noneMatch(it -> it.containsKey("plain"))
              && !type.equals(other)) {
            fields.put("plain", other);
            types.get(other).put("plains", "[" + type + "]");
          }
        }
        default -> {
          isLossy |= fields.containsKey(number);
          fields.computeIfPresent(number, (it, old) -> random.nextBoolean() ? "Float" : null);
        }
      }
    }

    private String property(String name) {
      return PROPERTIES.get(random.nextInt(PROPERTIES.size())).replace("%s", name);
    }

    private String pick(Map<String, String> fields, String start) {
      List<String> names =
          fields.keySet().stream()
              .filter(it -> !it.equals("id") && fields.get(it).startsWith(start))
              .toList();
      return names.isEmpty() ? "" : names.get(random.nextInt(names.size()));
    }

    String text() {
      var sdl = new StringBuilder();
      types.forEach((type, fields) -> {
        sdl.append("type ").append(type).append(" {");
        fields.forEach((name, kind) -> sdl.append(' ').append(name).append(": ").append(kind));
        sdl.append(" }\n");
      });
      return sdl.toString();
    }
  }

  /** Returns the documents of the first type without their nulls, which new fields add. */
  private static Map<String, Set<JsonNode>> values(Replica node) {
    Set<JsonNode> documents = new HashSet<>();
    for (JsonNode document : node.state().get("T0")) {
      ObjectNode copy = document.deepCopy();
      documents.add(copy.removeNulls());
    }
    return Map.of("T0", documents);
  }

  private static Replica node(String sdl) {
    return new Replica(sdl, WriteRandom.of(new Random(1)), null);
  }

  private static void create(Replica node, String type, String json) {
    node.create(type, json.replace('\'', '"'), DocumentWriter.EncryptionChoice.NONE);
  }

  private static SchemaFile.Differences apply(Replica node, String sdl) {
    try (Transaction transaction = node.database().begin(false)) {
      SchemaFile.Differences applied = new SchemaFile(transaction, sdl).apply();
      transaction.commit();
      return applied;
    }
  }

  private static String print(Replica node) {
    return node.database().read(it -> new SdlPrinter(it.catalog().active()).print(any -> true));
  }

  private static List<String> versionIds(Replica node) {
    return node.database()
        .read(it -> it.catalog().all().stream().map(CollectionVersion::versionId).toList());
  }
}
