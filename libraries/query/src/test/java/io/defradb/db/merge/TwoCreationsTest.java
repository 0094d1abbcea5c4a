package io.defradb.db.merge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.acp.Principal;
import io.defradb.db.DocumentWriter;
import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.Transaction;
import io.defradb.db.audit.StoreAudit;
import io.defradb.db.json.JsonDocuments;
import io.defradb.db.keys.StoredFields;
import io.defradb.db.write.WriteRandom;
import io.defradb.document.DocId;
import io.defradb.document.DocIds;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.identity.Identity;
import io.defradb.schema.CollectionVersion;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests when two creations are one document, and what its counters then are. */
class TwoCreationsTest {
  private static final String SDL =
      """
      type Order { table: Int items: [String] }
      type Page { url: String @key title: String hits: Int @crdt(type: pcounter)
                  credit: Int @default(int: 10) @crdt(type: pncounter) }
      type Visit { url: String hits: Int @crdt(type: pcounter) }
      """;
  private static final String SOUP = "{\"table\":4,\"items\":[\"soup\",\"tea\"]}";
  private static final String STEAK = "{\"table\":4,\"items\":[\"steak\",\"wine\"]}";
  private static final String FISH = "{\"table\":4,\"items\":[\"fish\",null]}";

  private final Replica a = replica(1);
  private final Replica b = replica(2);

  @Test
  void givenListsOfOneLengthOnTwoNodes_whenTheyMerge_thenBothDocumentsStay() {
    a.create("Order", SOUP, EncryptionChoice.NONE);
    b.create("Order", STEAK, EncryptionChoice.NONE);

    send("Order", b, a);

    assertThat(a.state().get("Order")).hasSize(2);
    StoreAudit.run(a.store(), a.storeDatabase());
  }

  @ParameterizedTest
  @ValueSource(strings = {"unchanged", "changed", "deleted"})
  void givenADocumentWithTheIdOfAGoNode_whenListsAreCreated_thenOnlyTheEqualOneIsADuplicate(
      String state) {
    DocId former = createAsGoNode(b, "Order", SOUP);
    if (state.equals("changed")) {
      b.update("Order", former, FISH);
      b.update("Order", former, "{\"items\":[]}");
    } else if (state.equals("deleted")) {
      b.delete("Order", former);
    }
    send("Order", b, a);

    assertThatThrownBy(() -> a.create("Order", SOUP, EncryptionChoice.NONE))
        .isInstanceOfSatisfying(
            DefraException.class, it -> assertThat(it.code()).isEqualTo(ErrorCode.DOCUMENT_EXISTS))
        .hasMessageContaining(former.text());
    assertThat(a.create("Order", STEAK, EncryptionChoice.NONE)).isNotEqualTo(former);
    assertThat(a.create("Order", FISH, EncryptionChoice.NONE)).isNotEqualTo(former);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "create_Page(input: {url: \"/\", hits: 1})",
        "upsert_Page(filter: {url: {_eq: \"/\"}}, create: {url: \"/\", hits: 1}, update: {hits: 5})"
      })
  void givenEqualFirstCountsOfAKey_whenTheyMerge_thenBothCountAndTheDefaultCountsOnce(
      String mutation) {
    List.of(a, b).forEach(node -> node.execute("mutation { " + mutation + " { url } }"));

    send("Page", b, a);

    assertThat(value("Page", "hits")).isEqualTo(2);
    assertThat(value("Page", "credit")).isEqualTo(10);
  }

  @ParameterizedTest
  @CsvSource({"true, 20", "false, 40"})
  void givenEqualTotalsOfAKey_whenTheyMerge_thenTheyCountOnceOnlyIfImported(
      boolean isImport, long total) {
    for (Replica node : List.of(a, b)) {
      write(
          node,
          "Page",
          (transaction, page) -> {
            DocumentWriter writer = transaction.writer(Principal.ANONYMOUS);
            return (isImport ? writer.forImports() : writer)
                .create(
                    page,
                    Replica.parse(page, "{\"url\":\"/\",\"hits\":20}"),
                    EncryptionChoice.NONE);
          });
    }

    send("Page", b, a);

    assertThat(value("Page", "hits")).isEqualTo(total);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void givenEqualDocumentsWithoutAKey_whenTheyMerge_thenBothCountsAreAdded(boolean isWhole) {
    for (Replica node : List.of(a, b)) {
      node.database().signWholeCommits(isWhole);
      node.create("Visit", "{\"url\":\"/\",\"hits\":1}", EncryptionChoice.NONE);
    }

    send("Visit", b, a);

    assertThat(value("Visit", "hits")).isEqualTo(2);
  }

  @Test
  void givenAnUpsertWithEncryption_whenItFindsAPlainDocument_thenItIsRejected() {
    var encrypted = new EncryptionChoice(true, Set.of());
    a.create("Page", "{\"url\":\"plain\"}", EncryptionChoice.NONE);
    a.create("Page", "{\"url\":\"secret\"}", encrypted);

    upsertTitle("secret", encrypted);

    assertThatThrownBy(() -> upsertTitle("plain", encrypted)).hasMessageContaining("plain text");
  }

  private void upsertTitle(String url, EncryptionChoice encryption) {
    String json = "{\"url\":\"" + url + "\",\"title\":\"new\"}";
    write(
        a,
        "Page",
        (transaction, page) ->
            new JsonDocuments(transaction, Principal.ANONYMOUS, page)
                .updateOrUpsert(Replica.parse(page, json), encryption));
  }

  /** Creates a document without a key under the DocID that the Go node derives. */
  static DocId createAsGoNode(Replica node, String type, String json) {
    return write(
        node,
        type,
        (transaction, version) -> {
          var values = Replica.parse(version, json);
          DocId docId =
              DocIds.deriveFormer(values, StoredFields.kinds(version), version.collectionId());
          transaction
              .writer(Principal.ANONYMOUS)
              .createWithId(version, docId, values, EncryptionChoice.NONE);
          return docId;
        });
  }

  private static DocId write(
      Replica node, String type, BiFunction<Transaction, CollectionVersion, DocId> write) {
    try (Transaction transaction = node.database().begin(false)) {
      DocId docId = write.apply(transaction, transaction.catalog().requireByName(type));
      transaction.commit();
      return docId;
    }
  }

  private long value(String type, String field) {
    assertThat(a.state().get(type)).hasSize(1);
    return a.state().get(type).iterator().next().get(field).asLong();
  }

  private static void send(String type, Replica from, Replica to) {
    from.tips().keySet().forEach(tip -> to.merge(type, tip, from.below(tip)));
  }

  private static Replica replica(int seed) {
    byte[] key = new byte[32];
    key[0] = (byte) seed;
    return new Replica(
        SDL, WriteRandom.of(new Random(seed)), Identity.fromStored(key).privateKey());
  }
}
