package io.defradb.connect.source;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.connect.source.settings.SourceSettings;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class CollectionWatchTest {
  @Test
  void givenADroppedCollection_thenItsTasksKeepItLongEnoughToReportTheDrop() {
    long minute = Duration.ofMinutes(1).toNanos();
    try (var watch =
        new CollectionWatch(SourceSettings.of(Map.of("topic.prefix", "p")), () -> {})) {
      assertThat(watch.update(List.of("B", "A"), 0)).containsExactly("A", "B");
      assertThat(watch.update(List.of("B"), minute)).containsExactly("A", "B");
      assertThat(watch.update(List.of("B"), 2 * minute)).containsExactly("B");
    }
  }
}
