package io.defradb.embedded;

import static io.defradb.objects.Filters.eq;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.defradb.objects.CollectionName;
import io.defradb.objects.Counter;
import io.defradb.objects.Filters;
import io.defradb.objects.GeneratedId;
import io.defradb.objects.Id;
import io.defradb.objects.StaleObjectException;
import java.time.Instant;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Objects that cannot be stored faithfully, and the cases of two versions that {@code
 * ClassVersionsTest} does not generate.
 */
public class ObjectVersionsTest extends ObjectStoreTests {
  interface Payment {}

  record Cash(int cents) implements Payment {}

  public static class Tool {
    public String name;
  }

  public static class Drill extends Tool {
    public int watts;
  }

  record Odd(
      @Id int id,
      Payment payment,
      List<Tool> tools,
      Object any,
      @JsonFormat(pattern = "HH:mm") LocalTime time) {}

  @Test
  void givenObjectsThatWouldReturnChanged_whenSaved_thenEachIsRejectedWithItsRemedy() {
    var all = store.collection(Odd.class);

    Map.of(
            new Odd(1, new Cash(5), null, null, null),
            "@JsonTypeInfo",
            new Odd(1, null, List.of(new Drill()), null, null),
            "Property: tools",
            new Odd(1, null, null, Instant.EPOCH, null),
            "exact type",
            new Odd(1, null, null, Map.of(1, 2), null),
            "other keys",
            new Odd(1, null, null, null, LocalTime.of(1, 2, 3)),
            "format")
        .forEach(
            (odd, remedy) -> assertThatThrownBy(() -> all.save(odd)).hasMessageContaining(remedy));
    assertThat(all.count()).isZero();
  }

  @JsonInclude(JsonInclude.Include.NON_EMPTY)
  record Terse(@Id @GeneratedId long id, String text, List<String> tags) {}

  @Test
  void givenEmptyValuesAndAGeneratedId_whenSavedTwice_thenBothObjectsReturnEqual() {
    var all = store.collection(Terse.class);

    List<Terse> saved = all.saveAll(Collections.nCopies(2, new Terse(0, "", List.of())));

    assertThat(all.list())
        .containsExactlyInAnyOrderElementsOf(saved)
        .doesNotHaveDuplicates()
        .allMatch(it -> it.id > 0 && it.tags.isEmpty());
  }

  @Test
  void givenAChangeSinceTheRead_whenSavedIfUnchanged_thenNothingIsWritten() {
    var all = store.collection(Terse.class);
    Terse read = all.save(new Terse(1, "a", null));

    Terse first = all.saveIfUnchanged(read, new Terse(1, "b", null));

    assertThatThrownBy(() -> all.saveIfUnchanged(read, new Terse(1, "c", null)))
        .isInstanceOf(StaleObjectException.class);
    assertThat(all.list()).containsExactly(first);
  }

  enum OldState {
    OPEN
  }

  enum NewState {
    OPEN,
    PAUSED
  }

  record OldLine(String item) {}

  record NewLine(@JsonAlias("article") String item, Integer price) {}

  @CollectionName("Task")
  record OldTask(@Id int id, String name, OldState state, Set<OldLine> lines) {}

  @CollectionName("Task")
  record NewTask(@Id int id, @JsonAlias("name") String title, NewState state, Set<NewLine> lines) {}

  @Test
  void givenAnUnknownConstant_whenAQuerySelectsIt_thenTheQueryFailsAndDeletesNothing() {
    var older = store.collection(OldTask.class);
    store
        .collection(NewTask.class)
        .saveAll(
            List.of(
                new NewTask(1, "", NewState.OPEN, null),
                new NewTask(2, "", NewState.PAUSED, null)));

    assertThatThrownBy(older::list).hasMessageContaining("PAUSED");
    assertThatThrownBy(older::deleteAll).hasMessageContaining("PAUSED");
    assertThatThrownBy(() -> older.watch(tasks -> {})).hasMessageContaining("PAUSED");
    assertThat(older.count()).isEqualTo(2);
    assertThat(older.where(eq(OldTask::id, 1)).list()).hasSize(1);
  }

  @Test
  void givenAnUnknownConstant_whenSkipped_thenPagesAndWatchesOmitAndReportItAndSaveKeepsIt()
      throws Exception {
    var older = store.collection(OldTask.class);
    var newer = store.collection(NewTask.class);
    newer.saveAll(
        IntStream.range(1, 6)
            .mapToObj(id -> new NewTask(id, "", id == 2 ? NewState.PAUSED : NewState.OPEN, null))
            .toList());
    var failure = new CompletableFuture<RuntimeException>();
    var shown = new CompletableFuture<List<OldTask>>();

    assertThat(older.skipUnreadable().orderBy(OldTask::id).limit(2).list())
        .extracting(OldTask::id)
        .containsExactly(1, 3);
    assertThat(older.skipUnreadable().orderBy(OldTask::id).offset(2).limit(2).list())
        .extracting(OldTask::id)
        .containsExactly(4, 5);
    older.skipUnreadable().watch(shown::complete, failure::complete);
    assertThat(shown.get(1, TimeUnit.MINUTES)).hasSize(4);
    assertThat(failure.get(1, TimeUnit.MINUTES)).hasMessageContaining("PAUSED");
    assertThatThrownBy(() -> older.save(new OldTask(2, "b", null, null)))
        .hasMessageContaining("cannot read");
    store
        .collection(
            OldTask.class,
            new ObjectMapper().enable(DeserializationFeature.READ_UNKNOWN_ENUM_VALUES_AS_NULL))
        .save(new OldTask(2, "b", null, null));
    assertThat(newer.where(eq(NewTask::title, "b")).list())
        .containsExactly(new NewTask(2, "b", NewState.PAUSED, null));
  }

  @Test
  void givenASetWithUnknownProperties_whenTheOldVersionChangesIt_thenTheyStayWithTheirElements() {
    var older = store.collection(OldTask.class);
    var newer = store.collection(NewTask.class);
    newer.save(new NewTask(1, "", null, Set.of(new NewLine("tea", 1), new NewLine("mug", 2))));

    older.save(
        new OldTask(
            1, "", null, Set.of(new OldLine("tea"), new OldLine("mug"), new OldLine("cup"))));

    assertThat(newer.get(1).orElseThrow().lines)
        .containsOnly(new NewLine("tea", 1), new NewLine("mug", 2), new NewLine("cup", null));
    assertThatThrownBy(() -> older.save(new OldTask(1, "", null, Set.of(new OldLine("pot")))))
        .hasMessageContaining("changed or replaced");
  }

  @Test
  void givenARenamedNestedProperty_whenItIsChanged_thenItKeepsTheNameThatOldVersionsUse()
      throws Exception {
    var newer = store.collection(NewTask.class);
    graphql(
        "mutation { create_Task(input: {id: 1, lines: [{article: \"tea\", price: 1, other: 2}]}) { id } }");

    NewTask saved = newer.save(new NewTask(1, null, null, Set.of(new NewLine("mug", 1))));

    assertThat(newer.get(1)).contains(saved);
    assertThat(graphql("{ Task { lines } }"))
        .contains("other=2", "article=mug")
        .doesNotContain("item");
    graphql(
        "mutation { update_Task(input: {lines: [{article: \"pot\", item: \"mug\", price: 1}]}) { id } }");
    assertThat(newer.get(1).orElseThrow().lines).containsExactly(new NewLine("pot", 1));
  }

  public static class Alarm {
    @Id public int id;
    public String sound = "bell";
  }

  @Test
  void givenManyBeansWithADefault_thenOnlyAWrittenNullIsReadAsNull() throws Exception {
    var alarms = store.collection(Alarm.class);
    graphql("mutation { create_Alarm(input: {id: 1000}) { id } }");

    alarms.saveAll(
        IntStream.range(0, 300)
            .mapToObj(id -> {
              var silent = new Alarm();
              silent.id = id;
              silent.sound = null;
              return silent;
            })
            .toList());

    assertThat(alarms.where(eq(alarms.property("sound"), "bell")).list())
        .extracting(it -> it.id)
        .containsExactly(1000);
    assertThat(alarms.where(eq(alarms.property("sound"), null)).count()).isEqualTo(300);
  }

  @Test
  void givenAnUntouchedDefault_whenSaved_thenNoCommitCompetesWithTheEditsOfOthers()
      throws Exception {
    var alarms = store.collection(Alarm.class);
    graphql("mutation { create_Alarm(input: {id: 1}) { id } }");

    alarms.save(alarms.get(1).orElseThrow());

    assertThat(graphql("{ commits { fieldName } }")).doesNotContain("sound");
  }

  record Login(
      @Id int id,
      @JsonProperty(access = JsonProperty.Access.WRITE_ONLY) String hash,
      @Counter int visits) {}

  @Test
  void givenAWriteOnlyValueOrAnOverflow_thenTheWriteIsRejected() {
    var logins = store.collection(Login.class);
    logins.save(new Login(1, null, Integer.MAX_VALUE));

    assertThatThrownBy(() -> logins.save(new Login(2, "x", 0)))
        .hasMessageContaining("Property: hash");
    assertThatThrownBy(() -> logins.increment(1, Login::visits, 1))
        .hasMessageContaining("use a long");
  }

  enum Renamed {
    @JsonAlias("OPEN")
    ACTIVE
  }

  @CollectionName("Task")
  record RenamedTask(@Id int id, Renamed state) {}

  @Test
  void givenARenamedConstant_thenFiltersMatchItsFormerName() {
    store.collection(OldTask.class).save(new OldTask(1, "", OldState.OPEN, null));

    assertThat(
            store
                .collection(RenamedTask.class)
                .where(eq(RenamedTask::state, Renamed.ACTIVE))
                .count())
        .isOne();
  }

  record Card(int id) {}

  record Columns(Card left, Card right, Card top, List<Card> open, List<Card> done) {}

  record Board(@Id int id, Columns columns) {}

  @Test
  void
      givenUnknownProperties_whenTheirObjectsAreSwappedMovedAndReplaced_thenTheyFollowTheirObjects()
          throws Exception {
    var boards = store.collection(Board.class);
    graphql(
        "mutation { create_Board(input: {id: 1, columns: {left: {id: 1, x: 1}, right: {id: 2, x: 2},"
            + " top: {id: 3, x: 3}, open: [{id: 4, x: 4}], done: []}}) { id } }");

    boards.save(
        new Board(
            1,
            new Columns(new Card(2), new Card(1), new Card(5), List.of(), List.of(new Card(4)))));

    assertThat(graphql("{ Board { columns } }").replace(".0", ""))
        .contains("done=[{id=4, x=4}], left={id=2, x=2}, open=[], right={id=1, x=1}, top={id=5}");
  }

  record OldCard(String text) {}

  record NewCard(String text, String note) {}

  enum Kind {
    OPEN,
    UNKNOWN;

    @JsonCreator
    static Kind of(String name) {
      return name.equals("OPEN") ? OPEN : UNKNOWN;
    }
  }

  @CollectionName("Board")
  record OldBoard(
      @Id int id,
      String title,
      List<OldCard> open,
      List<OldCard> done,
      Map<Kind, Integer> counts) {}

  @CollectionName("Board")
  record NewBoard(
      @Id int id,
      String title,
      String label,
      List<NewCard> open,
      List<NewCard> done,
      Map<NewState, Integer> counts) {
    NewBoard {
      label = label == null ? title : label;
    }
  }

  @CollectionName("Board")
  public static class Prepaid {
    @Id public int id;
    @Counter public long credit = 10;
  }

  @Test
  void
      givenANewCounterWithAnInitialValue_whenAnOldObjectIsIncremented_thenItCountsFromWhatWasRead() {
    store.collection(OldBoard.class).save(new OldBoard(1, "a", null, null, null));
    var all = store.collection(Prepaid.class);
    long before = all.get(1).orElseThrow().credit;

    all.increment(1, all.property("credit"), -1);

    assertThat(all.get(1).orElseThrow().credit).isEqualTo(before - 1);
  }

  @Test
  void givenADefaultThatFollowsAnotherProperty_thenFiltersAndUpdatesUseTheValueThatIsRead() {
    store.collection(OldBoard.class).save(new OldBoard(1, "a", null, null, null));
    var all = store.collection(NewBoard.class);

    assertThat(all.where(eq(NewBoard::label, "a")).count()).isOne();
    NewBoard changed = all.update(1, it -> new NewBoard(1, "b", it.label, null, null, null));

    assertThat(all.get(1)).contains(changed);
  }

  @Test
  void givenAnOldVersion_whenItMovesAnElementAndAddsToAMapWithAFallbackKey_thenNewValuesStay() {
    var all = store.collection(NewBoard.class);
    List<NewCard> lines = List.of(new NewCard("roof", "urgent"));
    all.save(new NewBoard(1, "a", "a", lines, List.of(), Map.of(NewState.PAUSED, 1)));

    store
        .collection(OldBoard.class)
        .update(
            1,
            it ->
                new OldBoard(
                    1,
                    "a",
                    List.of(),
                    it.open,
                    Map.of(Kind.UNKNOWN, it.counts.get(Kind.UNKNOWN), Kind.OPEN, 2)));

    assertThat(all.get(1))
        .contains(
            new NewBoard(
                1, "a", "a", List.of(), lines, Map.of(NewState.PAUSED, 1, NewState.OPEN, 2)));
  }

  enum LenientState {
    OPEN,
    OTHER;

    @JsonCreator
    static LenientState of(String name) {
      return name.equals("OPEN") ? OPEN : OTHER;
    }
  }

  @CollectionName("Task")
  record LenientTask(@Id int id, LenientState state) {}

  @Test
  void givenAnUnknownConstantThatIsReadAsAFallback_thenAFilterForTheFallbackFindsIt() {
    var newer = store.collection(NewTask.class);
    newer.save(new NewTask(1, "", NewState.OPEN, null));
    newer.save(new NewTask(2, "", NewState.PAUSED, null));
    var asNull = new ObjectMapper().enable(DeserializationFeature.READ_UNKNOWN_ENUM_VALUES_AS_NULL);

    assertThat(
            store
                .collection(LenientTask.class)
                .where(eq(LenientTask::state, LenientState.OTHER))
                .list())
        .containsExactly(new LenientTask(2, LenientState.OTHER));
    assertThat(store.collection(OldTask.class, asNull).where(eq(OldTask::state, null)).list())
        .extracting(OldTask::id)
        .containsExactly(2);
  }

  @CollectionName("Desk")
  record OldDesk(@Id int id, OldCard left, OldCard right) {}

  @CollectionName("Desk")
  record NewDesk(@Id int id, NewCard left, NewCard right) {}

  @Test
  void givenAnOldVersion_whenItSwapsAndMovesObjectsBetweenFields_thenUnknownPropertiesFollow() {
    var older = store.collection(OldDesk.class);
    var newer = store.collection(NewDesk.class);
    var roof = new NewCard("roof", "urgent");
    var door = new NewCard("door", "later");
    newer.saveAll(List.of(new NewDesk(1, roof, door), new NewDesk(2, roof, door)));

    older.update(1, it -> new OldDesk(1, it.right, it.left));
    older.update(2, it -> new OldDesk(2, it.right, new OldCard("wall")));

    assertThat(newer.list())
        .containsOnly(new NewDesk(1, door, roof), new NewDesk(2, door, new NewCard("wall", null)));
  }

  @CollectionName("Login")
  record RenamedLogin(@Id int id, @Counter @JsonAlias("visits") int total) {}

  @Test
  void givenARenamedCounter_whenIncremented_thenItIsRejected() {
    store.collection(Login.class).save(new Login(1, null, 10));
    var renamed = store.collection(RenamedLogin.class);

    assertThatThrownBy(() -> renamed.increment(1, RenamedLogin::total, 1))
        .hasMessageContaining("@JsonProperty");
  }

  record OldChore(String id, String text, boolean done) {}

  record NewChore(String id, String text, boolean done, String note) {}

  @CollectionName("Plan")
  record OldPlan(
      @Id int id, List<OldChore> open, List<OldChore> done, Map<String, OldChore> days) {}

  @CollectionName("Plan")
  record NewPlan(
      @Id int id, List<NewChore> open, List<NewChore> done, Map<String, NewChore> days) {}

  @Test
  void givenObjectsWithIds_whenMovedAndEditedAtOnce_thenUnknownPropertiesFollow() {
    var newer = store.collection(NewPlan.class);
    newer.save(
        new NewPlan(
            1,
            List.of(new NewChore("p", "paint", false, "red")),
            null,
            Map.of("mon", new NewChore("w", "wash", false, "hot"))));

    store
        .collection(OldPlan.class)
        .save(
            new OldPlan(
                1,
                List.of(),
                List.of(new OldChore("p", "paint", true)),
                Map.of("tue", new OldChore("w", "wash", true))));

    assertThat(newer.get(1))
        .contains(
            new NewPlan(
                1,
                List.of(),
                List.of(new NewChore("p", "paint", true, "red")),
                Map.of("tue", new NewChore("w", "wash", true, "hot"))));
  }

  @Test
  void givenObjectsWithoutIds_whenMovedAndEditedAtOnce_thenTheWriteIsRejected() {
    var older = store.collection(OldPlan.class);
    store
        .collection(NewPlan.class)
        .save(
            new NewPlan(
                1,
                List.of(new NewChore(null, "paint", false, "red")),
                List.of(),
                Map.of("mon", new NewChore(null, "wash", false, "hot"))));

    assertThatThrownBy(() ->
            older.update(
                1,
                it ->
                    new OldPlan(1, List.of(), List.of(new OldChore(null, "paint", true)), it.days)))
        .hasMessageContaining("changed or replaced");
    assertThatThrownBy(() ->
            older.update(
                1,
                it ->
                    new OldPlan(
                        1, it.open, it.done, Map.of("tue", new OldChore(null, "wash", true)))))
        .hasMessageContaining("changed or replaced");
  }

  record OldAddress(int no, String city) {}

  record NewAddress(@JsonAlias("no") int number, String city) {}

  @CollectionName("Site")
  record OldSite(@Id int id, OldAddress address) {}

  @CollectionName("Site")
  record NewSite(@Id int id, NewAddress address) {}

  @Test
  void givenAnAbsentNestedProperty_whenItsSiblingIsChanged_thenItsDefaultIsNotWritten() {
    var newer = store.collection(NewSite.class);
    newer.save(new NewSite(1, new NewAddress(5, "Oslo")));

    store.collection(OldSite.class).save(new OldSite(1, new OldAddress(0, "Moss")));

    assertThat(newer.get(1)).contains(new NewSite(1, new NewAddress(5, "Moss")));
  }

  @CollectionName("Stock")
  record OldStock(@Id int id, int qty, String title) {}

  @CollectionName("Stock")
  record NewStock(@Id int id, @JsonAlias("qty") int amount, String title) {}

  @Test
  void givenAnUnsetPrimitive_whenAnotherFieldIsSaved_thenItsDefaultIsNotWritten() {
    var newer = store.collection(NewStock.class);
    newer.save(new NewStock(1, 5, "a"));

    store.collection(OldStock.class).save(new OldStock(1, 0, "b"));

    assertThat(newer.get(1)).contains(new NewStock(1, 5, "b"));
  }

  @CollectionName("Meeting")
  record OldMeeting(@Id String id, String title, Instant at) {}

  @CollectionName("Meeting")
  record NewMeeting(@Id UUID id, String title, OffsetDateTime at) {}

  @Test
  void givenATimeWithAnOffset_whenAnotherFieldIsSavedWithItsInstant_thenTheOffsetStays() {
    var newer = store.collection(NewMeeting.class);
    var at = OffsetDateTime.parse("2026-03-01T10:00:00+05:30");
    UUID id = newer.save(new NewMeeting(null, "a", at)).id;

    store.collection(OldMeeting.class).save(new OldMeeting(id.toString(), "b", at.toInstant()));

    assertThat(newer.get(id)).contains(new NewMeeting(id, "b", at));
  }

  @Test
  void givenAnIdThatTheClassReadsAsAnother_thenTheObjectIsUnreadable() {
    store
        .collection(OldMeeting.class)
        .save(new OldMeeting("ABCDEF00-0000-4000-8000-000000000000", "a", null));
    var newer = store.collection(NewMeeting.class);

    assertThat(newer.skipUnreadable().list()).isEmpty();
    assertThat(newer.unreadable()).hasSize(1);
  }

  @Test
  void givenANullElement_whenAConditionIsCreated_thenTheErrorNamesTheRemedy() {
    assertThatThrownBy(() -> Filters.contains(Terse::tags, null)).hasMessageContaining("matching");
  }
}
