package io.defradb.node.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.fasterxml.jackson.annotation.JsonAlias;
import io.defradb.embedded.BackupOption;
import io.defradb.embedded.EmbeddedDatabase;
import io.defradb.objects.CollectionName;
import io.defradb.objects.Counter;
import io.defradb.objects.Id;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** The log tells of writes that another version or a peer may read differently. */
class ObjectWarningsTest {
  private final Logger log = (Logger) LoggerFactory.getLogger("io.defradb");
  private final Level level = log.getLevel();
  private final ListAppender<ILoggingEvent> events = new ListAppender<>();
  private final EmbeddedDatabase database = EmbeddedDatabase.builder().open();

  @BeforeEach
  void listen() {
    log.setLevel(Level.WARN);
    events.start();
    log.addAppender(events);
  }

  @AfterEach
  void close() {
    log.detachAppender(events);
    log.setLevel(level);
    database.close();
  }

  private List<String> logged(String text) {
    return List.copyOf(events.list).stream()
        .map(ILoggingEvent::getFormattedMessage)
        .filter(it -> it.contains(text))
        .toList();
  }

  record Place(@JsonAlias("city") String town) {}

  record Note(@Id int id, @JsonAlias("title") String label, Place place) {}

  @Test
  void givenFormerNamesThatAreNotWritten_whenSaved_thenEachIsLoggedOnce() {
    var notes = database.collection(Note.class);

    notes.save(new Note(1, "a", new Place("Lund")));
    notes.save(new Note(2, "b", new Place("Umea")));

    assertThat(logged("@JsonProperty"))
        .hasSize(2)
        .anyMatch(it -> it.contains("[city]"))
        .anyMatch(it -> it.contains("former name title"));
  }

  record OldLine(String item, int count) {}

  record NewLine(String item, int count, String allergen) {}

  @CollectionName("Cart")
  record OldCart(@Id int id, List<OldLine> lines) {}

  @CollectionName("Cart")
  record NewCart(@Id int id, List<NewLine> lines) {}

  @Test
  void givenElementsWithUnknownProperties_whenTheyMayHaveBeenReplaced_thenEachWriteIsLogged() {
    for (int id = 1; id <= 2; id++) {
      database
          .collection(NewCart.class)
          .save(new NewCart(id, List.of(new NewLine("egg", 2, "egg"))));
      database.collection(OldCart.class).save(new OldCart(id, List.of(new OldLine("soap", 2))));
    }

    assertThat(logged("wrong object")).hasSize(2);
  }

  record Page(@Id int id, @Counter long views) {}

  @Test
  void givenACounter_whenOnlyItsTotalIsImported_thenThatIsLogged(@TempDir Path folder) {
    Path file = folder.resolve("pages.json");
    database.collection(Page.class).incrementOrCreate(new Page(1, 0), Page::views, 3);

    database.exportTo(file);
    try (EmbeddedDatabase other = EmbeddedDatabase.builder().open()) {
      other.collection(Page.class);
      other.importFrom(file, BackupOption.VALUES_ONLY);
    }
    database.importFrom(file);

    assertThat(logged("Page.views")).singleElement().asString().contains("count twice");
    assertThat(database.collection(Page.class).list()).containsExactly(new Page(1, 3));
  }

  @CollectionName("Order")
  record OldOrder(@Id int id, OldLine line, byte size, LocalDate day) {}

  @CollectionName("Order")
  record NewOrder(@Id int id, NewLine line, int size, LocalDateTime day) {}

  @Test
  void givenANestedObjectWithUnknownProperties_whenAllKnownValuesChange_thenTheWriteIsLogged() {
    var older = database.collection(OldOrder.class);
    database
        .collection(NewOrder.class)
        .save(new NewOrder(1, new NewLine("egg", 2, "egg"), 1, null));

    older.save(new OldOrder(1, new OldLine("egg", 3), (byte) 1, null));
    assertThat(logged("wrong object")).isEmpty();
    older.save(new OldOrder(1, new OldLine("soap", 1), (byte) 1, null));

    assertThat(logged("wrong object")).hasSize(1);
  }

  @Test
  void givenValuesThatTheClassCannotHold_whenRead_thenEachFieldIsLoggedOnce() {
    var older = database.collection(OldOrder.class);
    var newer = database.collection(NewOrder.class);
    newer.save(new NewOrder(1, null, 100, LocalDateTime.of(2026, 1, 10, 0, 0)));
    older.list();
    assertThat(logged("another value")).isEmpty();
    newer.save(new NewOrder(2, null, 200, LocalDateTime.of(2026, 1, 10, 13, 14)));

    older.list();
    older.list();

    assertThat(logged("another value"))
        .hasSize(2)
        .anyMatch(it -> it.contains("Order.size"))
        .anyMatch(it -> it.contains("Order.day"));
  }
}
