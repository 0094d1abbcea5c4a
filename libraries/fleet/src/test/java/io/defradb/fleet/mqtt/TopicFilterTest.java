package io.defradb.fleet.mqtt;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Compares the relations of filters with the topics that regular expressions match. */
class TopicFilterTest {
  private static final List<String> TOPICS = paths(List.of("a", "b", "c", "", "$s"), 4);

  private static List<String> paths(List<String> levels, int depth) {
    return depth == 1
        ? levels
        : Stream.concat(
                levels.stream(),
                levels.stream()
                    .flatMap(
                        first -> paths(levels, depth - 1).stream().map(rest -> first + "/" + rest)))
            .toList();
  }

  private static Set<String> matches(String filter) {
    String levels =
        filter.replace("$", "\\$").replace("+", "[^/]*").replace("/#", "(/.*)?").replace("#", ".*");
    Pattern pattern = Pattern.compile((filter.matches("[+#].*") ? "(?!\\$)" : "") + levels);
    return TOPICS.stream().filter(pattern.asMatchPredicate()).collect(Collectors.toSet());
  }

  @Test
  void givenAllShortFilters_thenMatchingCoveringAndOverlappingFollowFromTheirTopics() {
    Map<String, Set<String>> filters = new HashMap<>();
    paths(List.of("a", "b", "+", "#", "$s"), 3).stream()
        .filter(it -> !it.contains("#/"))
        .forEach(it -> filters.put(it, matches(it)));
    filters.forEach((text, topics) -> {
      TopicFilter filter = TopicFilter.parse(text);
      assertThat(TOPICS.stream().filter(it -> filter.match(it) != null).collect(Collectors.toSet()))
          .as(text)
          .isEqualTo(topics);
      filters.forEach((other, theirs) -> {
        assertThat(filter.overlaps(TopicFilter.parse(other)))
            .as("%s overlaps %s", text, other)
            .isEqualTo(!Collections.disjoint(topics, theirs));
        assertThat(!filter.covers(TopicFilter.parse(other)) || topics.containsAll(theirs))
            .as("%s covers %s", text, other)
            .isTrue();
      });
    });
  }
}
