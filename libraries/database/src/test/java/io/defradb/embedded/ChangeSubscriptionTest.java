package io.defradb.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ChangeSubscriptionTest {
  private static final Duration LONG = Duration.ofSeconds(30);

  @TempDir Path folder;
  private EmbeddedDatabase database;
  private DocumentCollection trees;

  @BeforeEach
  void open() {
    database = EmbeddedDatabase.open(folder);
    database.addSchema("type Tree { name: String  height: Float }  type Shrub { name: String }");
    trees = database.collection("Tree");
  }

  @AfterEach
  void close() {
    database.close();
  }

  private static List<DocumentChange> all(ChangeSubscription changes) throws InterruptedException {
    var found = new ArrayList<DocumentChange>();
    for (Optional<DocumentChange> next = changes.next(Duration.ZERO);
        next.isPresent();
        next = changes.next(Duration.ZERO)) {
      found.add(next.get());
    }
    return found;
  }

  @Test
  void givenAnUnknownCollection_whenSubscribed_thenItIsRejected() {
    assertThatThrownBy(() -> database.subscribe(ChangePosition.OLDEST, "Tree", "Typo"))
        .hasMessageContaining("Typo");
  }

  @Test
  void givenAnEndlessTimeout_whenAChangeWaits_thenItIsReturned() throws Exception {
    trees.create(Map.of("name", "Oak"));

    assertThat(database.subscribe(ChangePosition.OLDEST).next(Duration.ofSeconds(Long.MAX_VALUE)))
        .isPresent();
  }

  @Test
  void givenChangesOfADocument_whenTheyAreRead_thenEachHasTheDocumentAsItWas() throws Exception {
    String id = trees.create(Map.of("name", "Oak", "height", 2));
    trees.update(id, Map.of("height", 2.5));
    database.collection("Shrub").create(Map.of("name", "Juniper"));
    trees.delete(id);

    try (ChangeSubscription changes = database.subscribe(ChangePosition.OLDEST, "Tree")) {
      List<DocumentChange> found = all(changes);
      assertThat(found)
          .extracting(DocumentChange::type)
          .containsExactly(
              DocumentChange.Type.CREATE, DocumentChange.Type.UPDATE, DocumentChange.Type.DELETE);
      assertThat(found)
          .extracting(DocumentChange::document)
          .containsExactly(
              Map.of("_docID", id, "name", "Oak", "height", 2.0),
              Map.of("_docID", id, "name", "Oak", "height", 2.5),
              Map.of());
      assertThat(found).allMatch(it -> it.docId().equals(id) && it.collection().equals("Tree"));
    }
  }

  @Test
  void givenAStoredPosition_whenTheDatabaseIsOpenedAgain_thenReadingContinuesAfterIt()
      throws Exception {
    trees.create(Map.of("name", "Pine"));
    trees.create(Map.of("name", "Birch"));
    String stored;
    try (ChangeSubscription changes = database.subscribe(ChangePosition.OLDEST)) {
      stored = changes.next(LONG).orElseThrow().position().text();
    }
    database.close();
    database = EmbeddedDatabase.open(folder);

    try (ChangeSubscription changes = database.subscribe(new ChangePosition(stored))) {
      assertThat(all(changes)).extracting(it -> it.document().get("name")).containsExactly("Birch");
    }
  }

  @Test
  void givenAReaderThatWaits_whenADocumentIsCreated_thenItReceivesTheChange() throws Exception {
    trees.create(Map.of("name", "Rowan"));
    try (ChangeSubscription changes = database.subscribe(ChangePosition.NEWEST)) {
      assertThat(changes.next(Duration.ZERO)).isEmpty();
      CompletableFuture<Optional<DocumentChange>> next = next(changes);
      trees.create(Map.of("name", "Aspen"));

      assertThat(next.get().orElseThrow().document()).containsEntry("name", "Aspen");
    }
  }

  private static CompletableFuture<Optional<DocumentChange>> next(ChangeSubscription changes) {
    return CompletableFuture.supplyAsync(() -> {
      try {
        return changes.next(LONG);
      } catch (InterruptedException stop) {
        throw new IllegalStateException(stop);
      }
    });
  }

  @Test
  void givenAReaderThatWaits_whenTheDatabaseIsClosed_thenItStopsWaiting() {
    ChangeSubscription changes = database.subscribe(ChangePosition.NEWEST);
    CompletableFuture<Optional<DocumentChange>> next = next(changes);
    database.close();

    assertThatThrownBy(next::get)
        .isInstanceOf(ExecutionException.class)
        .hasCauseInstanceOf(IllegalStateException.class);
  }

  @Test
  void givenMoreChangesThanMemoryHolds_whenTheyAreRead_thenNoneIsMissing() throws Exception {
    database.transact(transaction -> {
      for (int i = 0; i < 1_000; i++) {
        transaction.collection("Tree").create(Map.of("name", "Tree " + i));
      }
      return null;
    });
    try (ChangeSubscription changes = database.subscribe(ChangePosition.OLDEST)) {
      assertThat(all(changes))
          .extracting(DocumentChange::docId)
          .doesNotHaveDuplicates()
          .hasSize(1_000);
    }
  }

  @Test
  void givenThePositionOfAnotherDatabase_whenSubscribed_thenTheExceptionSaysThatItIsGone()
      throws Exception {
    trees.create(Map.of("name", "Elm"));
    DocumentChange change = database.subscribe(ChangePosition.OLDEST).next(LONG).orElseThrow();
    try (EmbeddedDatabase other = EmbeddedDatabase.builder().open()) {
      assertCode(() -> other.subscribe(change.position()), ErrorCode.FEED_GONE);
      assertCode(
          () -> other.subscribe(new ChangePosition("yesterday")), ErrorCode.INVALID_ARGUMENT);
    }
  }

  private static void assertCode(Runnable action, ErrorCode code) {
    assertThatThrownBy(action::run)
        .isInstanceOfSatisfying(
            DefraException.class, failure -> assertThat(failure.code()).isEqualTo(code));
  }
}
