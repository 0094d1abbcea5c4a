package io.defradb.embedded;

import static io.defradb.objects.Filters.eq;
import static io.defradb.objects.Filters.hasAny;
import static io.defradb.objects.Filters.linksTo;
import static io.defradb.objects.Filters.not;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonAlias;
import io.defradb.objects.CollectionName;
import io.defradb.objects.Id;
import io.defradb.objects.InverseOf;
import io.defradb.objects.ToMany;
import io.defradb.objects.ToOne;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

public class ObjectRelationsTest extends ObjectStoreTests {
  record Author(@Id long id, String name, ToMany<Book> books) {
    Author(long id, String name) {
      this(id, name, ToMany.empty());
    }
  }

  record Book(@Id String id, String title, ToOne<Author> author) {}

  @Test
  void givenLinkedObjects_thenBothSidesLoadAndFilter() throws Exception {
    var books = store.collection(Book.class);
    var authors = store.collection(Author.class);
    Author ann = authors.save(new Author(1, "Ann"));
    Author bob = authors.save(new Author(2, "Bob"));
    var novel = new Book("a", "novel", ToOne.withId(1));

    assertThat(books.save(novel).author.get()).contains(ann);
    Book anonymous = books.save(new Book("b", "saga", null));

    assertThat(books.get("a")).contains(novel);
    assertThat(ann.books.list()).containsExactly(novel);
    assertThat(books.where(linksTo(Book::author, eq(Author::name, "Ann"))).list())
        .containsExactly(novel);
    assertThat(books.where(not(eq(Book::author, ToOne.withId(1)))).list())
        .containsExactly(anonymous);
    assertThat(books.where(eq(Book::author, null)).list()).containsExactly(anonymous);
    assertThat(books.where(eq(Book::author, ToOne.withId(9))).count()).isZero();
    assertThat(authors.where(not(hasAny(Author::books, eq(Book::title, "novel")))).list())
        .containsExactly(bob);
    assertThat(graphql("{ Book { author { name } } }")).contains("Ann");
    assertThatThrownBy(() -> books.save(new Book("c", "", ToOne.withId(9))))
        .hasMessageContaining("save that object first");
  }

  @Test
  void givenADeletedTarget_whenItsLinksAreSelected_thenTheyAreFound() {
    var books = store.collection(Book.class);
    var authors = store.collection(Author.class);
    authors.save(new Author(1, "Ann"));
    books.save(new Book("a", "novel", ToOne.withId(1)));
    authors.delete(1);

    assertThat(books.where(eq(Book::author, ToOne.withId(1))).deleteAll()).isOne();
  }

  @Test
  void givenADeletedTarget_whenItsLinkIsSavedAndTheIdReturns_thenTheLinkLeadsToIt() {
    var books = store.collection(Book.class);
    var authors = store.collection(Author.class);
    authors.save(new Author(1, "Ann"));
    books.save(new Book("a", "novel", ToOne.withId(1)));
    authors.delete(1);

    assertThat(books.update("a", it -> new Book("a", "saga", it.author)).author.get()).isEmpty();
    Author again = authors.save(new Author(1, "Anna"));

    assertThat(books.get("a").orElseThrow().author.get()).contains(again);
  }

  @Test
  void givenLiveQueries_whenARelatedObjectChanges_thenTheyDeliver() throws Exception {
    var books = store.collection(Book.class);
    var authors = store.collection(Author.class);
    authors.save(new Author(1, "Ann"));
    BlockingQueue<List<Book>> included = new LinkedBlockingQueue<>();
    BlockingQueue<List<Book>> filtered = new LinkedBlockingQueue<>();
    authors.include(Author::books).watch(all -> included.add(all.get(0).books.list()));
    books.where(linksTo(Book::author, eq(Author::name, "Anna"))).watch(filtered::add);
    assertThat(included.poll(1, TimeUnit.MINUTES)).isEmpty();
    assertThat(filtered.poll(1, TimeUnit.MINUTES)).isEmpty();

    Book novel = books.save(new Book("a", "novel", ToOne.withId(1)));
    assertThat(included.poll(1, TimeUnit.MINUTES)).containsExactly(novel);
    authors.save(new Author(1, "Anna"));
    assertThat(filtered.poll(1, TimeUnit.MINUTES)).containsExactly(novel);
  }

  public static class Person {
    @Id public String name;
    public ToOne<Person> boss;
    public ToOne<Person> mentor;

    @InverseOf("boss")
    public ToMany<Person> staff;
  }

  @Test
  void givenBeansWithTwoLinksToTheirOwnClass_whenSavedTogether_thenTheLinksStayApart()
      throws Exception {
    addSchema("type Person { name: String }");
    var ann = new Person();
    ann.name = "Ann";
    var bob = new Person();
    bob.name = "Bob";
    bob.boss = ToOne.withId("Ann");

    store.collection(Person.class).saveAll(List.of(ann, bob));

    assertThat(ann.staff.list())
        .singleElement()
        .matches(it -> it.name.equals("Bob") && it.mentor == null);
  }

  @CollectionName("Book")
  record Copying(@Id String id, Map<String, String> author) {}

  @Test
  void givenARelationFromSdl_thenALinkUsesItAndANestedObjectIsRejected() throws Exception {
    addSchema(
        "type Author { id: Int @key books: [Book] } type Book { id: String @key author: Author }");

    store.collection(Author.class).save(new Author(1, "Ann"));
    store.collection(Book.class).save(new Book("a", "novel", ToOne.withId(1)));

    assertThat(graphql("{ Author { books { title } } }")).contains("novel");
    assertThatThrownBy(() -> store.collection(Copying.class)).hasMessageContaining("use ToOne");
  }

  @Test
  void givenALinkThatArrivesAfterItsIdWasCreatedAgain_thenBothSidesLoadAndFilterTheNewObject()
      throws Exception {
    var books = store.collection(Book.class);
    var authors = store.collection(Author.class);
    authors.save(new Author(1, "Ann"));
    Book novel = books.save(new Book("a", "novel", ToOne.withId(1)));
    String deleted = novel.author.docId();
    authors.delete(1);
    Author anna = authors.save(new Author(1, "Anna"));
    graphql("mutation { update_Book(input: {author_id: \"" + deleted + "\"}) { id } }");
    assertThat(graphql("{ Book { author_id } }")).contains(deleted);

    assertThat(books.get("a").orElseThrow().author.get()).contains(anna);
    assertThat(books.include(Book::author).list().get(0).author.get()).contains(anna);
    assertThat(anna.books.list()).containsExactly(novel);
    assertThat(authors.include(Author::books).list().get(0).books.list()).containsExactly(novel);
    assertThat(books.where(linksTo(Book::author, eq(Author::name, "Anna"))).list())
        .containsExactly(novel);
    assertThat(authors.where(hasAny(Author::books, eq(Book::title, "novel"))).list())
        .containsExactly(anna);
    books.save(new Book("a", "novel", ToOne.withId(1)));
    assertThat(graphql("{ Book { author { name } } }")).contains("Anna");
  }

  @Test
  void givenAToManyWithOtherObjects_whenSaved_thenItIsRejectedWithTheRemedy() {
    var books = store.collection(Book.class);
    var authors = store.collection(Author.class);
    Author ann = authors.save(new Author(1, "Ann"));
    authors.save(new Author(2, "Bob"));
    books.save(new Book("a", "novel", ToOne.withId(1)));
    var unsaved = new ToMany<>(() -> books, List.of(new Book("b", "saga", null)));

    assertThatThrownBy(() -> authors.update(2, it -> new Author(2, "Bob", ann.books)))
        .hasMessageContaining("with a ToOne");
    assertThatThrownBy(() -> authors.save(new Author(3, "Cy", unsaved)))
        .hasMessageContaining("with a ToOne");
    authors.save(new Author(1, "Anna", ann.books));
    assertThat(authors.update(1, it -> new Author(1, "Anne", it.books)).books.list()).hasSize(1);
  }

  record Review(@Id int id, @JsonAlias("text") String body, ToOne<Author> author) {}

  @Test
  void givenARenamedPropertyAndALink_whenSaved_thenBothReturn() {
    var reviews = store.collection(Review.class);
    Author ann = store.collection(Author.class).save(new Author(1, "Ann"));

    Review saved = reviews.save(new Review(1, "good", ToOne.withId(1)));

    assertThat(reviews.get(1)).contains(saved);
    assertThat(reviews.get(1).orElseThrow().author.get()).contains(ann);
  }
}
