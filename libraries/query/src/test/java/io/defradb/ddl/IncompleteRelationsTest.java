package io.defradb.ddl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.acp.Principal;
import io.defradb.db.StoreFixture;
import io.defradb.db.Transaction;
import io.defradb.document.Value;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.SchemaFieldKind;
import io.defradb.schema.json.CollectionVersionCodec;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Stores in which a relation to an earlier type has an unresolved name and no stored key, as
 * version 0.1.0 wrote it.
 */
class IncompleteRelationsTest {

  private static final String CUSTOMER = "type Customer {name: String}";

  /** The stored form of {@code type Invoice {no: Int customer: Customer @primary}}. */
  private static final String INVOICE =
      """
      {"v":1,"name":"Invoice",
      "version":"bafkreihnj7wyvgeoarwdwxzvgyivjzjbsdegrzamfcujrwyayzqdkaitni",
      "collection":"bafkreihnj7wyvgeoarwdwxzvgyivjzjbsdegrzamfcujrwyayzqdkaitni","sources":[],
      "fields":[{"name":"_docID","kind":1,"crdt":0,"relation":null,"primary":false,"shared":true,
      "patched":false,"size":0},{"name":"customer","kind":{"Name":"Customer","Array":false},
      "crdt":1,"relation":"customer_invoice","primary":true,"shared":true,"patched":false,
      "size":0},{"name":"customer_id","kind":1,"crdt":0,"relation":"customer_invoice",
      "primary":false,"shared":false,"patched":false,"size":0},{"name":"no","kind":4,"crdt":1,
      "relation":null,"primary":false,"shared":true,"patched":false,"size":0}],"indexes":[],
      "policy":null,"flags":[true,true,false,false],"embeddings":[],
      "schema":{"root":"bafkreihnj7wyvgeoarwdwxzvgyivjzjbsdegrzamfcujrwyayzqdkaitni",
      "version":"bafkreihnj7wyvgeoarwdwxzvgyivjzjbsdegrzamfcujrwyayzqdkaitni","name":"Invoice",
      "fields":[{"name":"_docID","kind":1,"crdt":0},{"name":"customer","kind":{"Name":"Customer",
      "Array":false},"crdt":1},{"name":"no","kind":4,"crdt":1}]}}
      """;

  private final StoreFixture store = StoreFixture.inMemory();
  private final CollectionVersion stored =
      new CollectionVersionCodec().decode(INVOICE.getBytes(StandardCharsets.UTF_8));

  @AfterEach
  void close() {
    store.close();
  }

  private void change(Consumer<Transaction> change) {
    try (Transaction transaction = store.database().begin(false)) {
      change.accept(transaction);
      transaction.commit();
    }
  }

  private void storeInvoice() {
    change(transaction -> transaction.catalog().add(List.of(stored)));
  }

  @Test
  void givenTheSameSdl_whenAddedNow_thenItHasTheIdOfTheStoredVersion() {
    store.addSchema(CUSTOMER);

    store.addSchema("type Invoice {no: Int customer: Customer @primary}");

    assertThat(store.collection("Invoice").versionId()).isEqualTo(stored.versionId());
  }

  @Test
  void givenTheTarget_whenTheStoreIsUsed_thenLinksAreStoredAndTheTargetIsKept() {
    store.addSchema(CUSTOMER);
    storeInvoice();
    String ann = store.create("Customer", Map.of("name", new Value.Text("ann"))).text();

    store.create("Invoice", Map.of("customer", new Value.Text(ann)));
    store.addSchema("extend type Customer {age: Int invoices: [Invoice]}");

    assertThat(store.documents("Invoice")).containsExactly(Map.of("customer_id", ann));
    assertThatThrownBy(() ->
            change(
                it -> new CollectionEditor().remove(it, Principal.NODE, List.of("Customer"), true)))
        .hasMessageContaining("Invoice.customer");
  }

  @Test
  void givenADroppedTarget_whenTheSchemaChanges_thenItIsAcceptedAndANewTargetIsLinked() {
    storeInvoice();

    store.addSchema("type Tag {word: String}");
    store.addSchema("extend type Tag {rank: Int} extend type Invoice {paid: Boolean}");
    store.addSchema(CUSTOMER);
    store.addSchema("extend type Customer {invoices: [Invoice]}");

    assertThat(store.collection("Invoice").field("customer").orElseThrow().kind())
        .isEqualTo(
            new SchemaFieldKind.CollectionRef(store.collection("Customer").collectionId(), false));
  }
}
