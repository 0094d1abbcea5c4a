package io.defradb.node.schema;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.node.testing.TestNodes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Relations and views of types that are added in several steps. */
@Tag("slow")
class SchemaGrowthTest {

  private static final String CUSTOMER = "type Customer {name: String}";
  private static final String INVOICES = "{Customer {name invoices {no customer {name}}}}";
  private static final String ANN_WITH_INVOICE =
      "[{'invoices':[{'customer':{'name':'ann'},'no':1}],'name':'ann'}]";

  @TempDir Path root;
  private SchemaClient node;
  private String ann = "";

  @BeforeEach
  void start() throws Exception {
    node = new SchemaClient(root.resolve("node"));
    node.add(CUSTOMER).accepted();
    ann = node.create("Customer", "name: 'ann'");
  }

  @AfterEach
  void stop() {
    node.close();
  }

  private static void addInvoices(SchemaClient to) throws Exception {
    to.add("type Invoice {no: Int customer: Customer @primary @index}").accepted();
    to.add("extend type Customer {invoices: [Invoice]}").accepted();
  }

  /** Each {@code ;} separates two requests. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "type Invoice {no: Int customer: Customer}; extend type Customer {invoices: [Invoice]}",
        "type Invoice {no: Int customer: Customer @primary} extend type Customer {invoices: [Invoice]}",
        "type Invoice {no: Int customer: Customer customer_id: ID}; extend type Customer {invoices: [Invoice]}",
        "type Invoice {no: Int}; extend type Invoice {customer: Customer}; extend type Customer {invoices: [Invoice]}",
        "type Invoice {no: Int payer: Customer customer: Customer}; extend type Customer {invoices: [Invoice] @relation(name: 'customer')}",
      })
  void givenALaterType_whenRelatedToAnEarlierOne_thenBothSidesShowTheLink(String requests)
      throws Exception {
    for (String sdl : requests.split(";", -1)) {
      node.add(sdl).accepted();
    }

    node.create("Invoice", "no: 1, customer: '" + ann + "'");

    assertThat(node.text(INVOICES)).isEqualTo(ANN_WITH_INVOICE);
  }

  @Test
  void givenTypesAddedInSteps_whenComparedWithOneText_thenTheVersionIdsAreEqual() throws Exception {
    node.add("type Invoice {no: Int customer: Customer}").accepted();
    node.add("extend type Customer {invoices: [Invoice]}").accepted();

    try (var other = new SchemaClient(root.resolve("other"))) {
      other
          .add(
              "type Customer {name: String invoices: [Invoice]} type Invoice {no: Int customer: Customer}")
          .accepted();
      assertThat(node.versionId("Invoice")).isEqualTo(other.versionId("Invoice"));
      assertThat(node.versionId("Customer")).isEqualTo(other.versionId("Customer"));
    }
  }

  @Test
  void givenALaterPrimarySide_whenASingleFieldLeadsBack_thenTheRelationIsOneToOne()
      throws Exception {
    node.add("type Card {no: Int holder: Customer @primary}").accepted();
    node.create("Card", "no: 1, holder: '" + ann + "'");

    node.add("extend type Customer {card: Card}").accepted();

    assertThat(node.text("{Customer {card {no}}}")).isEqualTo("[{'card':{'no':1}}]");
    assertThat(
            node.graphql("mutation {create_Card(input: {no: 2, holder: '" + ann + "'}) {no}}")
                .rejected())
        .contains("already linked");
  }

  @Test
  void givenARelationWithinOneText_whenAnUnnamedFieldLeadsBack_thenItIsALinkOfItsOwn()
      throws Exception {
    node.add("type User {name: String} type Dog {name: String owner: User}").accepted();
    node.add("extend type User {favourite: Dog}").accepted();

    node.create("User", "favourite: '" + node.create("Dog", "name: 'rex'") + "'");

    assertThat(node.text("{User {favourite {name owner_id}}}"))
        .isEqualTo("[{'favourite':{'name':'rex','owner_id':null}}]");
  }

  @Test
  void givenOneNameForRelationsToTwoTypes_whenJoined_thenEachUsesItsOwnKey() throws Exception {
    node.add(
            "type Invoice {no: Int agent: Agent @relation(name: 'r') customer: Customer @relation(name: 'r')} type Agent {name: String}"
                + " extend type Customer {invoices: [Invoice] @relation(name: 'r')}")
        .accepted();

    node.create("Invoice", "no: 1, customer: '" + ann + "'");

    assertThat(node.text(INVOICES)).isEqualTo(ANN_WITH_INVOICE);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "extend type Customer {games: [Game]} | Place: Customer.games, Fields: Game.away, Game.home",
        "type Shop {customers: [Customer]} | Place: Shop.customers, Remedy: the active version of Customer needs a field of the type Shop",
        "type Tag {on: [Customer]} extend type Customer {tags: [Tag]} | two lists cannot store links",
        "extend type Customer {invoices: Int} | duplicate field. Name: invoices, Collection: Customer",
        "extend type Customer {more: [Invoice]} | a relation has one field on each side",
        "extend type Customer {all: [Nope]} | Kind: [Nope], Place: Customer.all",
        "type Note {on: Names} | a relation cannot lead to a view",
        "extend type Game {on: Names} | a relation cannot lead to a view",
      })
  void givenARelationThatCannotWork_whenAdded_thenItIsRejectedAndNothingChanges(
      String sdl, String message) throws Exception {
    addInvoices(node);
    node.add("type Game {home: Customer away: Customer}").accepted();
    node.addView("Customer {name}", "type Names {name: String}").accepted();
    JsonNode before = node.send("GET", "/collections?get_inactive=true", "").accepted();

    assertThat(node.add(sdl).rejected()).contains(message);

    assertThat(node.send("GET", "/collections?get_inactive=true", "").accepted()).isEqualTo(before);
  }

  @Test
  void givenAPatchThatCannotHaveItsEffect_whenApplied_thenItIsRejected() throws Exception {
    addInvoices(node);
    node.addView("Customer {name}", "type Names {name: String}").accepted();

    assertThat(node.patch("Customer", "invoices", "Int").rejected()).contains("duplicate field");
    assertThat(node.patch("Names", "age", "Int").rejected()).contains("a view cannot be patched");
    assertThat(node.patch("").rejected()).contains("the patch is empty");
    assertThat(node.patch("[]").rejected()).contains("the patch is empty");
    assertThat(node.patch("[{'op':'remove','path':'/Invoice'}]").rejected())
        .contains("a patch cannot remove a type");
    assertThat(
            node.patch(
                    "[{'op':'add','path':'/Customer/Fields/age','value':{'Kind':'Int','DefaultValue':1}}]")
                .rejected())
        .contains("Field: age, Property: DefaultValue");
  }

  @Test
  void givenAFieldOfAnInactiveVersion_whenAddedWithAnotherKind_thenItIsRejected() throws Exception {
    String first = node.versionId("Customer");
    node.add("extend type Customer {age: Int}").accepted();
    node.activate(first).accepted();

    assertThat(node.add("extend type Customer {age: String}").rejected())
        .contains("another kind", "Customer.age");
  }

  @Test
  void givenAFieldAddedAgainAfterADrop_whenTheVersionFromBeforeIsActivated_thenItIsRejected()
      throws Exception {
    node.add("extend type Customer {age: Int}").accepted();
    String dropped = node.versionId("Customer");
    node.drop("Customer").accepted();
    node.add(CUSTOMER).accepted();
    node.add("extend type Customer {age: String}").accepted();

    assertThat(node.activate(dropped).rejected()).contains("another kind", "Customer.age");
  }

  @Test
  void givenAViewOnANewField_whenAVersionWithoutItIsActivated_thenItIsRejected() throws Exception {
    String first = node.versionId("Customer");
    node.add("extend type Customer {age: Int}").accepted();
    node.addView(
            "Customer(filter: {age: {_eq: null}}) {name}",
            "type Ageless @materialized(if: false) {name: String}")
        .accepted();

    assertThat(node.activate(first).rejected()).contains("View: Ageless", "age");

    assertThat(node.text("{Ageless {name}}")).isEqualTo("[{'name':'ann'}]");
  }

  @Test
  void givenAViewWithAnObjectInside_whenATypeIsExtended_thenItStaysAView() throws Exception {
    addInvoices(node);
    node.create("Invoice", "no: 1, customer: '" + ann + "'");
    node.addView(
            "Invoice {customer {name}}",
            "type Bill {customer: Payer} interface Payer {name: String}")
        .accepted();

    node.add("extend type Customer {age: Int}").accepted();

    node.send("POST", "/view/refresh", "").accepted();
    assertThat(node.text("{Bill {customer {name}}}")).isEqualTo("[{'customer':{'name':'ann'}}]");
  }

  @Test
  void givenALaterRelation_whenBackedUpAndImported_thenTheLinkIsThere() throws Exception {
    addInvoices(node);
    node.create("Invoice", "no: 1, customer: '" + ann + "'");
    String file = "{'filepath':'" + root.resolve("backup.json") + "'}";
    node.send("POST", "/backup/export", file).accepted();

    try (var other = new SchemaClient(root.resolve("other"))) {
      other.add(CUSTOMER).accepted();
      addInvoices(other);
      other.send("POST", "/backup/import", file).accepted();
      assertThat(other.text(INVOICES)).isEqualTo(ANN_WITH_INVOICE);
    }
  }

  @Test
  void givenALaterRelation_whenReplicated_thenThePeerShowsTheLink() throws Exception {
    try (var source = new SchemaClient(TestNodes.networked(root.resolve("source"), List.of()));
        var target = new SchemaClient(TestNodes.networked(root.resolve("target"), List.of()))) {
      for (SchemaClient peer : List.of(source, target)) {
        peer.add(CUSTOMER).accepted();
        addInvoices(peer);
      }
      source.create(
          "Invoice", "no: 1, customer: '" + source.create("Customer", "name: 'ann'") + "'");

      source
          .send(
              "POST",
              "/p2p/replicators",
              "{'Info':%s}".formatted(target.send("GET", "/p2p/info", "").accepted()))
          .accepted();

      await()
          .atMost(Duration.ofMinutes(1))
          .untilAsserted(() -> assertThat(target.text(INVOICES)).isEqualTo(ANN_WITH_INVOICE));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"upsert", "delete"})
  void givenAView_whenARecordIsIngested_thenItIsRejected(String operation) throws Exception {
    node.addView("Customer {name}", "type Names {name: String}").accepted();
    String batch =
        "{'position':{'sink':'s','clusterId':'c','topicId':'t','topic':'t','partition':0},"
            + "'operations':[{'op':'%s','offset':0,'collection':'Names','key':{'name':'bob'}}]}";

    assertThat(node.send("POST", "/ingest", batch.formatted(operation)).rejected())
        .contains("a view cannot be written");
  }

  @Test
  void givenAViewWithTheSchemaOfACollection_whenItsBackupsAreImported_thenTheyAreRejected()
      throws Exception {
    String documents = "{'filepath':'" + root.resolve("backup.json") + "'}";
    String history = "{'filepath':'" + root.resolve("backup.car") + "','history':true}";
    node.send("POST", "/backup/export", documents).accepted();
    node.send("POST", "/backup/export", history).accepted();

    try (var other = new SchemaClient(root.resolve("other"))) {
      other.add("type Person {name: String}").accepted();
      other.addView("Person {name}", CUSTOMER).accepted();
      assertThat(other.send("POST", "/backup/import", documents).rejected())
          .contains("a view cannot be written");
      assertThat(other.send("POST", "/backup/import", history).rejected())
          .contains("a view cannot be written");
    }
  }
}
