package io.defradb.objects;

import static io.defradb.objects.Filters.eq;
import static io.defradb.objects.Filters.gt;
import static io.defradb.objects.Filters.in;
import static io.defradb.objects.Filters.matching;
import static io.defradb.objects.Filters.not;
import static io.defradb.objects.Filters.startsWith;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Checks which parts of a query go to the database, and which run in Java. */
class TypedQueriesTest {
  record User(@Id String name, int age) {}

  private final RecordingStore store = new RecordingStore(User.class);
  private final TypedCollection<User> users = store.open(User.class);

  private static Map<String, ?> row(String name) {
    return Map.of("_docID", "id-" + name, "name", name);
  }

  @Test
  void givenComparisons_whenTheyAreCombined_thenTheDatabaseGetsThemAsAVariable() {
    users.where(gt(User::age, 17)).where(not(in(User::name, List.of("Ann", "\"} x")))).list();

    assertThat(store.filters)
        .containsExactly(
            Map.of(
                "_and",
                List.of(
                    Map.of("age", Map.of("_gt", 17L)),
                    Map.of("_not", Map.of("name", Map.of("_in", List.of("Ann", "\"} x")))))));
    assertThat(store.requests.get(0)).doesNotContain("Ann");
  }

  @Test
  void givenAPrimitive_whenItIsComparedWithZero_thenUnsetFieldsMatchToo() {
    users.where(eq(User::age, 0)).list();

    assertThat(store.filters)
        .containsExactly(
            Map.of(
                "_or",
                List.of(
                    Map.of("age", Map.of("_eq", 0L)),
                    Map.of("age", Collections.singletonMap("_eq", null)))));
  }

  @Test
  void givenAPrefixWithAWildcard_whenItIsSearched_thenTheWildcardIsEscaped() {
    users.where(startsWith(User::name, "5%")).list();

    assertThat(store.filters).containsExactly(Map.of("name", Map.of("_like", "5[%%]%")));
  }

  @Test
  void givenOnlyConditionsOfTheDatabase_whenAPageIsListed_thenTheDatabaseSortsAndPages() {
    users.orderBy(User::name).offset(4).limit(2).list();

    assertThat(store.requests)
        .singleElement()
        .asString()
        .contains("order:", "offset: 4", "limit: 2");
  }

  @Test
  void givenAConditionInJava_whenAPageIsListed_thenItIsPagedAfterThatCondition() {
    store.rows = List.of(row("Al"), row("Ann"), row("Bo"), row("Bob"), row("Eve"));

    List<User> page =
        users.where(matching(user -> user.name().length() == 3)).offset(1).limit(1).list();

    assertThat(page).containsExactly(new User("Bob", 0));
    assertThat(store.requests).singleElement().asString().doesNotContain("offset", "limit");
  }

  @Test
  void givenAConditionInJava_whenObjectsAreCountedAndDeleted_thenOnlyMatchesAre() {
    store.rows = List.of(row("Al"), row("Ann"));
    Query<User> longNames = users.where(matching(user -> user.name().length() == 3));

    assertThat(longNames.count()).isOne();
    assertThat(longNames.deleteAll()).isOne();
    assertThat(store.deletions).containsExactly("id-Ann");
  }

  @Test
  void givenALimitOfZero_whenAllAreDeleted_thenNothingIs() {
    store.rows = List.of(row("Al"));

    assertThat(users.limit(0).deleteAll()).isZero();
    assertThat(store.deletions).isEmpty();
  }

  @Test
  void givenAConditionInJava_whenItSelectsDocumentsToSync_thenItIsRejected() {
    assertThat(users.where(eq(User::name, "Ann")).selection())
        .isEqualTo(new Query.Selection("User", "{\"name\":{\"_eq\":\"Ann\"}}"));
    assertThatThrownBy(() -> users.where(matching(user -> true)).selection())
        .hasMessageContaining("a synced query cannot have");
  }
}
