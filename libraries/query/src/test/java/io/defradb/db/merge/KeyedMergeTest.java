package io.defradb.db.merge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.MergeOutcome;
import io.defradb.db.Transaction;
import io.defradb.db.write.WriteRandom;
import io.defradb.ddl.CollectionEditor;
import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.identity.Identity;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KeyedMergeTest {
  private static final String SDL =
      "type Article { sku: String @key name: String stock: Int @crdt(type: pncounter) }";

  private final Replica a = replica(SDL, 1);
  private final Replica b = replica(SDL, 2);

  @ParameterizedTest
  @CsvSource({"20, 38", "5, 23"})
  void givenOneKeyOnTwoNodes_thenAllFirstCountsAndIncrementsAreAdded(int other, int total) {
    b.addSchema("extend type Article { note: String }");
    b.restart();
    DocId id = create(a, "{'sku':'tea','name':'a','stock':20}");
    assertThat(create(b, "{'sku':'tea','name':'b','stock':" + other + "}")).isEqualTo(id);
    a.update("Article", id, "{\"stock\":-1}");
    b.update("Article", id, "{\"stock\":-1}");

    send(a, b);
    send(b, a);

    assertThat(List.of(a, b))
        .allSatisfy(
            node -> assertThat(values(node, "stock")).containsExactly(Integer.toString(total)));
    assertThat(a.tips()).isEqualTo(b.tips());
  }

  @Test
  void givenAPeerWithoutTheKey_thenItsDocumentsAreFoundAndItsDuplicatesReported() {
    Replica plain = replica(SDL.replace("@key", ""), 3);
    DocId foreign = create(plain, "{'sku':'tea','name':'a'}");
    assertThat(send(plain, a)).isEmpty();
    assertThatThrownBy(() -> create(a, "{'sku':'tea'}")).hasMessageContaining(foreign.text());

    create(b, "{'sku':'tea','name':'b'}");
    assertThat(send(plain, b)).singleElement().asString().contains("the same key", foreign.text());

    plain.update("Article", foreign, "{\"sku\":\"rum\"}");
    send(plain, a);
    create(a, "{'sku':'tea'}");
    assertThatThrownBy(() -> create(a, "{'sku':'rum'}")).hasMessageContaining(foreign.text());
  }

  @Test
  void givenEncryption_thenNoBlockShowsAValue() {
    DocId id =
        a.create(
            "Article",
            "{\"sku\":\"secret-1\",\"name\":\"secret-2\",\"stock\":3}",
            new EncryptionChoice(true, Set.of()));

    assertThat(create(b, "{'sku':'secret-1'}")).isEqualTo(id);
    assertThat(values(a, "name")).containsExactly("secret-2");
    assertThat(a.below(a.tips().keySet().iterator().next()).values())
        .isNotEmpty()
        .noneMatch(block -> block.toUtf8().contains("secret"));
  }

  @Test
  void givenAKeyDeclaredLater_whenAnOlderVersionIsActivated_thenTheKeyStays() {
    Replica late = replica(SDL.replace("@key", ""), 3);
    late.addSchema("extend type Article @key(fields: [\"sku\"]) { note: String }");
    try (Transaction transaction = late.database().begin(false)) {
      new CollectionEditor().activate(transaction, late.collectionId("Article"));
      transaction.commit();
    }

    assertThat(create(late, "{'sku':'tea','name':'a'}")).isEqualTo(create(a, "{'sku':'tea'}"));
  }

  private static Replica replica(String sdl, int seed) {
    byte[] key = new byte[32];
    key[0] = (byte) seed;
    return new Replica(
        sdl, WriteRandom.of(new Random(seed)), Identity.fromStored(key).privateKey());
  }

  private static DocId create(Replica node, String json) {
    return node.create("Article", json.replace('\'', '"'), EncryptionChoice.NONE);
  }

  private static List<String> values(Replica node, String field) {
    return node.state().get("Article").stream().map(it -> it.get(field).asText()).toList();
  }

  /** Merges all commits and returns the violations of unique values. */
  private static List<DefraException> send(Replica from, Replica to) {
    return from.tips().keySet().stream()
        .map(tip -> (MergeOutcome.Applied) to.merge("Article", tip, from.below(tip)))
        .flatMap(applied -> applied.violations().stream())
        .toList();
  }
}
