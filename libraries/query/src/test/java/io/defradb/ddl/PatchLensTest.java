package io.defradb.ddl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.db.StoreFixture;
import io.defradb.db.Transaction;
import io.defradb.db.migrate.StrayLens;
import io.defradb.lens.LensConfig;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.change.Migration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The types that get the lens of a patch, and the detection of lenses on other types. */
class PatchLensTest {
  private static final String LENS =
      new LensConfig(List.of(new LensConfig.Module("rename", false, "null"))).toJson();

  private final StoreFixture node = StoreFixture.inMemory();
  private final CollectionEditor editor = new CollectionEditor();
  private final Transaction transaction = node.database().begin(false);

  @BeforeEach
  void addTypes() {
    editor.add(
        transaction,
        "type Customer {city: String} type Team {n: Int} type Employee {team: Team}"
            + " type Tree {parent: Tree} type A {b: B} type B {c: C} type C {a: A}");
    editor.add(transaction, "type Invoice {customer: Customer}");
  }

  @AfterEach
  void close() {
    transaction.close();
    node.close();
  }

  private static String addField(String kind, String... types) {
    String operation = "{'op':'add','path':'/%s/Fields/-','value':{'Name':'more','Kind':'%s'}}";
    return Stream.of(types)
        .map(type -> operation.formatted(type, kind).replace('\'', '"'))
        .collect(Collectors.joining(",", "[", "]"));
  }

  private CollectionVersion employee() {
    return transaction.catalog().requireByName("Employee");
  }

  /** Patches Customer, and stores a lens with the unchanged Employee as the Go node does. */
  private void patchWithLensOnEmployee(String lens) {
    editor.patchSchemas(transaction, addField("Int", "Customer"), LENS, true);
    transaction
        .catalog()
        .put(
            Migration.set(
                transaction.catalog().all(),
                employee().collectionId(),
                employee().versionId(),
                lens));
  }

  @ParameterizedTest
  @ValueSource(strings = {"Customer", "Team", "Employee", "Tree", "B", "A,Customer"})
  void givenLinkedTypes_whenSomeArePatchedWithALens_thenOnlyTheyGetIt(String names) {
    editor.patchSchemas(transaction, addField("Int", names.split(",", -1)), LENS, true);

    assertThat(transaction.catalog().all())
        .filteredOn(it -> it.transformJson() != null)
        .extracting(CollectionVersion::name)
        .containsExactly(names.split(",", -1));
    assertThat(employee().previousVersionId()).isPresent();
    assertThat(StrayLens.find(transaction)).isEmpty();
  }

  @Test
  void givenAPatchWithoutAStoredField_whenItHasALens_thenItIsRejected() {
    assertThatThrownBy(
            () -> editor.patchSchemas(transaction, addField("[Invoice]", "Customer"), LENS, true))
        .hasMessageContaining("its lens applies to no type");
  }

  @Test
  void givenAStrayLens_whenItsRemedyIsApplied_thenTheLensIsGone() {
    patchWithLensOnEmployee(LENS);
    var stray = new StrayLens("Employee", employee().versionId(), "Customer");
    assertThat(StrayLens.find(transaction)).containsExactly(stray);

    editor.patchCollections(transaction, stray.detail().split("'", -1)[1]);

    assertThat(employee().transformJson()).isNull();
    assertThat(StrayLens.find(transaction)).isEmpty();
  }

  @Test
  void givenAStrayLens_whenItIsSetAgain_thenItIsNotReported() {
    patchWithLensOnEmployee(LENS);
    editor.setMigration(transaction, employee().collectionId(), employee().versionId(), LENS);
    assertThat(StrayLens.find(transaction)).isEmpty();
  }

  @Test
  void givenAnUnchangedType_whenItHasALensOfItsOwn_thenItIsNotReported() {
    patchWithLensOnEmployee(LENS.replace("rename", "convert"));
    assertThat(StrayLens.find(transaction)).isEmpty();
  }
}
