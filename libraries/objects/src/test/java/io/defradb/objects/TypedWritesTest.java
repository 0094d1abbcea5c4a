package io.defradb.objects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.document.Value;
import io.defradb.error.ErrorCode;
import io.defradb.objects.mapping.ClassMapping;
import io.defradb.objects.spi.Row;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Checks the changes that typed collections write. */
class TypedWritesTest {
  record Page(@Id String path, String title, @Counter long visits) {}

  private final RecordingStore store = new RecordingStore(Page.class);
  private final TypedCollection<Page> pages = store.open(Page.class);

  private void store(Page page) {
    store.found = new Row("id", ClassMapping.of(Page.class).encode(page));
  }

  @Test
  void givenAnObjectWithoutId_whenItIsSaved_thenItIsReturnedWithTheStoredId() {
    Page saved = pages.save(new Page(null, "Home", 0));

    assertThat(saved.path()).hasSize(36);
    assertThat(store.writes.get(0)).containsEntry("path", Value.text(saved.path()));
  }

  @Test
  void givenAChangedCounter_whenItIsUpdated_thenOnlyItsIncrementIsWritten() {
    store(new Page("/", "Home", 40));

    pages.update("/", page -> new Page("/", "Home", 42));

    assertThat(store.writes).containsExactly(Map.of("visits", new Value.Int(2)));
  }

  @Test
  void givenNoChange_whenAnObjectIsUpdated_thenNothingIsWritten() {
    store(new Page("/", "Home", 40));

    pages.update("/", page -> page);

    assertThat(store.writes).isEmpty();
  }

  @Test
  void givenAnOutdatedCounter_whenItIsSaved_thenItIsRejected() {
    store(new Page("/", "Home", 40));

    assertThatThrownBy(() -> pages.save(new Page("/", "Home", 39)))
        .hasMessageContaining("would overwrite the increments");
    assertThat(store.writes).isEmpty();
  }

  @Test
  void givenConflicts_whenACounterIsIncremented_thenItIsWrittenOnce() {
    store(new Page("/", "Home", 40));
    store.writeFailures.addAll(List.of(ErrorCode.TXN_CONFLICT, ErrorCode.TXN_CONFLICT));

    pages.increment("/", Page::visits, 1);

    assertThat(store.writes).containsExactly(Map.of("visits", new Value.Int(1)));
  }

  @Test
  void givenAFailureWithAnUnknownResult_whenACounterIsIncremented_thenItIsNotRepeated() {
    store(new Page("/", "Home", 40));
    store.writeFailures.add(ErrorCode.UNAVAILABLE);

    assertThatThrownBy(() -> pages.increment("/", Page::visits, 1)).hasMessage("in a test");
    assertThat(store.writes).isEmpty();
  }
}
