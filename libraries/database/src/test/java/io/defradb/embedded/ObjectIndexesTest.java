package io.defradb.embedded;

import static io.defradb.objects.Filters.eq;
import static io.defradb.objects.Filters.gt;
import static io.defradb.objects.Filters.linksTo;
import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.objects.Id;
import io.defradb.objects.ToOne;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that the keys and links of classes serve their queries. */
@Tag("slow")
class ObjectIndexesTest extends ObjectStoreTests {
  private static final AtomicInteger CREATED_BOOKS = new AtomicInteger();

  record Reading(@Id String meter, @Id long at) {}

  record Author(@Id long id) {}

  record Book(@Id long id, ToOne<Author> author) {
    Book {
      CREATED_BOOKS.incrementAndGet();
    }
  }

  @Test
  void givenACompositeId_thenItsFirstPartIsAPrefixOfTheKey() throws Exception {
    var readings = store.collection(Reading.class);
    readings.saveAll(IntStream.range(0, 400).mapToObj(n -> new Reading("m" + n % 20, n)).toList());

    assertThat(
            graphql("query @explain(type: analyze) {Reading(filter: {meter: {_eq: \"m3\"}}) {at}}"))
        .contains("@key")
        .doesNotContain("scan");
    assertThat(readings.where(eq(Reading::meter, "m3")).max(Reading::at)).contains(383L);
  }

  @Test
  void givenAStoredKeyInAnotherOrder_thenTheClassUsesItsType() throws Exception {
    addSchema(
        "type Reading @key(fields: [\"at\", \"meter\"]) { at: Int meter: String generation: Int }");
    var readings = store.collection(Reading.class);
    addSchema("extend type Reading @key(fields: [\"meter\", \"at\"])");

    Reading saved = readings.save(new Reading("m", 1));

    assertThat(readings.get(List.of("m", 1L))).contains(saved);
  }

  @Test
  void givenManyMatchingTargets_whenFilteredThroughTheLink_thenOnlyTheResultIsLoaded() {
    var books = store.collection(Book.class);
    store.collection(Author.class).saveAll(IntStream.range(0, 1100).mapToObj(Author::new).toList());
    books.saveAll(IntStream.range(0, 51).mapToObj(n -> new Book(n, ToOne.withId(n))).toList());
    var query = books.where(linksTo(Book::author, gt(Author::id, 49L)));
    CREATED_BOOKS.set(0);

    assertThat(query.list()).extracting(Book::id).containsExactly(50L);
    assertThat(CREATED_BOOKS).hasValueLessThan(10);
  }
}
