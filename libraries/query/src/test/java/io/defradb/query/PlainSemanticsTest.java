package io.defradb.query;

import static io.defradb.query.Requests.aggregate;
import static io.defradb.query.Requests.ascending;
import static io.defradb.query.Requests.descending;
import static io.defradb.query.Requests.number;
import static io.defradb.query.Requests.query;
import static io.defradb.query.Requests.select;
import static io.defradb.query.Requests.text;
import static io.defradb.query.Requests.where;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.acp.Principal;
import io.defradb.document.JsonWriter;
import io.defradb.document.Value;
import io.defradb.query.operator.QueryLimits;
import io.defradb.query.plan.Semantics;
import io.defradb.query.plan.ViewQueries;
import io.defradb.request.Filter;
import io.defradb.request.RootField;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Runs requests without a dialect. */
class PlainSemanticsTest {
  private final FakeStore store =
      new FakeStore()
          .put(FakeStore.USER, "a", user("Ann", 30, "X", 1))
          .put(FakeStore.USER, "b", user("Bob", 25, "Y", 3))
          .put(FakeStore.USER, "c", user("Cid", 30, "Y", 2))
          .put(FakeStore.USER, "d", user("Dee", 30, "X", 2))
          .put(FakeStore.POST, "p", post("t1", 3, "a"))
          .put(FakeStore.POST, "q", post("t2", 7, "a"));

  private final RequestRunner runner =
      new RequestRunner(
          QueryLimits.DEFAULT, ViewQueries.NONE, Semantics.PLAIN, RequestExplainer.NONE);

  private static Map<String, Value> user(String name, long age, String city, double points) {
    return Map.of(
        "name", text(name),
        "age", number(age),
        "city", text(city),
        "points", new Value.Float64(points));
  }

  private static Map<String, Value> post(String title, long likes, String author) {
    return Map.of("title", text(title), "likes", number(likes), "author_id", text(author));
  }

  private String run(RootField field) {
    var out = new JsonWriter();
    runner.run(query(field), store, Principal.ANONYMOUS, out);
    return new String(out.toBytes(), StandardCharsets.UTF_8).replace("\"", "");
  }

  @Test
  void givenAFilterThatAnIndexAnswers_whenSelected_thenRowsComeByDocId() {
    Filter some = where("points", "_gt", number(1)); // the index on points is descending
    assertThat(run(select("User", "User").filter(some).of("name")))
        .isEqualTo("{User:[{name:Bob},{name:Cid},{name:Dee}]}");
    assertThat(run(select("User", "User").order(descending("points")).of("name")))
        .isEqualTo("{User:[{name:Bob},{name:Cid},{name:Dee},{name:Ann}]}");
  }

  @Test
  void givenAnEmptyAlternative_whenSelectedWithARelation_thenNothingMatches() {
    assertThat(
            run(
                select("User", "User")
                    .filter(new Filter.Or(List.of()))
                    .of("name", select("posts", "Post").of("title"))))
        .isEqualTo("{User:[]}");
  }

  @Test
  void givenAFilterOnRelatedDocuments_whenTheSelectionLeavesThemOut_thenTheyStillCount() {
    var popular = new Filter.OnRelation("posts", where("likes", "_gt", number(5)));
    var first = select("posts", "Post").order(ascending("title")).limit(1).of("title");
    assertThat(run(select("User", "User").filter(popular).of("name", first)))
        .isEqualTo("{User:[{name:Ann,posts:[{title:t1}]}]}");
  }

  @Test
  void givenSortedGroups_whenTheirMembersAreLimited_thenEachGroupHasThatMany() {
    var last = select("_group", "User").order(descending("name")).limit(1).of("name");
    assertThat(
            run(
                select("User", "User")
                    .groupBy("age")
                    .order(ascending("age"))
                    .of("age", last, aggregate("n", "_count", "_group", null, null))))
        .isEqualTo("{User:[{_group:[{name:Bob}],age:25,n:1},{_group:[{name:Dee}],age:30,n:3}]}");
  }

  @Test
  void givenAKeyThatIsNotSelected_whenGrouped_thenItStillSeparatesGroups() {
    var names = select("_group", "User").of("name");
    assertThat(run(select("User", "User").groupBy("age", "city").of("age", names)))
        .isEqualTo(
            """
            {User:[{_group:[{name:Ann},{name:Dee}],age:30},{_group:[{name:Bob}],age:25},\
            {_group:[{name:Cid}],age:30}]}\
            """);
  }

  @Test
  void givenGroupsInGroups_whenFiltered_thenEachGroupHasItsOwn() {
    var inner =
        select("_group", "User")
            .groupBy("city")
            .filter(where("points", "_lt", number(3)))
            .of("city", aggregate("n", "_count", "_group", null, null));
    assertThat(run(select("User", "User").groupBy("age").of("age", inner)))
        .isEqualTo("{User:[{_group:[{city:X,n:2},{city:Y,n:1}],age:30},{_group:[],age:25}]}");
  }

  @Test
  void givenALimitOfZero_whenSelected_thenNoRowIsReturnedAndNegativeOnesAreRejected() {
    assertThat(run(select("User", "User").limit(0).of("name"))).isEqualTo("{User:[]}");
    assertThatThrownBy(() -> run(select("User", "User").limit(-1).of("name")))
        .hasMessageStartingWith("limit and offset must not be negative");
  }
}
