package io.defradb.system.simulation;

import static org.apache.kafka.connect.data.Schema.INT32_SCHEMA;
import static org.apache.kafka.connect.data.Schema.INT64_SCHEMA;
import static org.apache.kafka.connect.data.Schema.OPTIONAL_INT32_SCHEMA;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A sink creates the relations of its settings, and keeps the values of foreign keys. */
@Tag("slow")
class SinkRelationsTest extends SharedNode {
  private static final String CREATING = "auto.create=true;delete.enabled=true";

  private final DebeziumTable orders =
      new DebeziumTable("public", name).columns("id", INT32_SCHEMA);
  private final DebeziumTable customers =
      new DebeziumTable("public", name + "C").columns("id", INT64_SCHEMA, "town");

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void givenNoCollections_whicheverTopicComesFirst_thenTheRelationsLeadBothWays(
      boolean isChildFirst) {
    customers.insert(1L, "Bonn").insert(2L, "Rome");
    orders.column("buyer_id", OPTIONAL_INT32_SCHEMA).column("payer_no", OPTIONAL_INT32_SCHEMA);
    orders.insert(10, 1, null).insert(11, 1, 2).insert(12, 2, 2).update(12, null, 1);
    if (!isChildFirst) {
      run(customers, CREATING);
    }

    assertThat(
            run(
                orders,
                CREATING + ";relation.fields=buyer_id:buyer->$TC.id,payer_no:payer->$TC.id"))
        .isEmpty();
    assertThat(run(customers, CREATING)).isEmpty();

    assertThat(
            request(
                "{ $T(order: {id: ASC}) { buyer_id_key buyer { town } payer_no payer { town } } }"))
        .isEqualTo(
            "[{'buyer':{'town':'Bonn'},'buyer_id_key':1,'payer':null,'payer_no':null},"
                + "{'buyer':{'town':'Bonn'},'buyer_id_key':1,'payer':{'town':'Rome'},'payer_no':2},"
                + "{'buyer':null,'buyer_id_key':null,'payer':{'town':'Bonn'},'payer_no':1}]");
    assertThat(
            request(
                "{ $TC(order: {id: ASC}) { a: _count($T_buyer: {}) b: _count($T_payer: {}) } }"))
        .isEqualTo("[{'a':2,'b':1},{'a':0,'b':1}]");
  }

  @Test
  void givenASelfReference_thenRowsReferToLaterRowsAndToThemselves() {
    orders.column("boss_no", OPTIONAL_INT32_SCHEMA).insert(1, 2).insert(2, 2).insert(3, null);
    orders.delete(2).insert(2, 2);

    assertThat(run(orders, CREATING + ";relation.fields=boss_no:boss->$T.id")).isEmpty();
    assertThat(request("{ $T(order: {id: ASC}) { boss { id } n: _count($T_boss: {}) } }"))
        .isEqualTo("[{'boss':{'id':2},'n':0},{'boss':{'id':2},'n':2},{'boss':null,'n':0}]");
  }

  @Test
  void givenTablesThatReferToEachOther_thenEachHasALinkOfItsOwn() {
    orders.column("buyer_no", OPTIONAL_INT32_SCHEMA).insert(10, 1).insert(11, 1);
    customers.column("last_no", OPTIONAL_INT32_SCHEMA).insert(1L, "Bonn", 11);

    assertThat(run(orders, CREATING + ";relation.fields=buyer_no:buyer->$TC.id")).isEmpty();
    assertThat(run(customers, CREATING + ";relation.fields=last_no:last->$T.id")).isEmpty();
    assertThat(request("{ $T { buyer { last { id } } } }"))
        .isEqualTo("[{'buyer':{'last':{'id':11}}},{'buyer':{'last':{'id':11}}}]");
  }

  @Test
  void givenACompositeKeyWithoutSchemas_thenANullRefersToNothingAndAPartIsRejected() {
    String settings =
        CREATING + ";relation.fields=shop:buyer->$TC.shop,land:buyer->$TC.land,no:buyer->$TC.no";

    assertThat(
            SinkRun.over(
                List.of(
                    record(name, "{'shop':'a','id':1}", "{'land':'DE','no':null,'n':0}", 0),
                    record(name, "{'shop':'a','id':2}", "{'land':'DE','no':7}", 1),
                    record(name, "{'shop':'a','id':2}", "{'n':1}", 2),
                    record(name, "{'shop':'a','id':2}", "{'no':8}", 3)),
                settings(settings)))
        .singleElement()
        .asString()
        .contains("only a part of a foreign key");
    assertThat(
            SinkRun.over(
                List.of(
                    record(name + "C", "{'no':7,'land':'DE','shop':'a'}", "{'town':'Bonn'}", 0)),
                settings(CREATING)))
        .isEmpty();

    assertThat(request("{ $T(order: {id: ASC}) { buyer { town } land n no } }"))
        .isEqualTo(
            "[{'buyer':null,'land':'DE','n':0,'no':null},{'buyer':{'town':'Bonn'},'land':'DE','n':1,'no':7}]");
  }

  @Test
  void givenAForeignKeyThatIsTheRowsKey_thenItIdentifiesTheDocumentAndLinksIt() {
    run(customers.insert(1L, "Bonn"), CREATING);
    orders.columns("buyer_id", INT32_SCHEMA, "note").insert(1, "a").insert(2, "b").delete(2);

    assertThat(run(orders, CREATING + ";relation.fields=buyer_id:buyer->$TC.id")).isEmpty();
    assertThat(request("{ $T { buyer { town } buyer_id_key } }"))
        .isEqualTo("[{'buyer':{'town':'Bonn'},'buyer_id_key':1}]");
  }

  @Test
  void givenDeclaredRelations_thenAForeignKeyIsKeptOnlyIfItHasAField() {
    addSchema(
        "type $TC { id: Int town: String } type $T { id: Int payer_no: Int payer: $TC @relation(name: \"p\") buyer: $TC @relation(name: \"b\") }");
    run(customers.insert(1L, "Bonn"), CREATING);
    orders
        .column("buyer_id", OPTIONAL_INT32_SCHEMA)
        .column("payer_no", OPTIONAL_INT32_SCHEMA)
        .insert(10, 1, 1);

    assertThat(run(orders, "relation.fields=buyer_id:buyer.id,payer_no:payer.id")).isEmpty();
    assertThat(request("{ $T { buyer { town } payer { town } payer_no } }"))
        .isEqualTo("[{'buyer':{'town':'Bonn'},'payer':{'town':'Bonn'},'payer_no':1}]");
  }

  @Test
  void givenSchemaEvolution_whenAForeignKeyCannotNameAField_thenItStillSetsItsDeclaredRelation() {
    addSchema("type $TC { id: Int town: String } type $T { id: Int buyer: $TC }");
    run(customers.insert(1L, "Bonn"), CREATING);
    orders.column("buyer-no", OPTIONAL_INT32_SCHEMA).insert(10, 1);

    assertThat(run(orders, "schema.evolution=basic;relation.fields=buyer-no:buyer.id")).isEmpty();
    assertThat(request("{ $T { buyer { town } } }")).isEqualTo("[{'buyer':{'town':'Bonn'}}]");
  }

  @Test
  void givenAColumnWithTheRelationsName_thenTheRecordIsRejectedAndNothingIsCreated() {
    orders.columns("id", INT32_SCHEMA, "buyer", "no").insert(10, "Ann", "1");

    assertThat(run(orders, CREATING + ";relation.fields=no:buyer->$TC.id"))
        .singleElement()
        .asString()
        .contains("name the relation differently");
    assertThat(request("{ __type(name: \"$T\") { name } }")).isEqualTo("null");
  }
}
