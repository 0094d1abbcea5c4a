package io.defradb.graphql.validation;

import io.defradb.text.NearestName;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;

/**
 * Builds the "Did you mean" hint of a GraphQL validation error from the known names that are
 * closest to a misspelled one.
 */
public final class Suggestions {
  private static final int SHOWN_MAX = 5;

  /** Longer names get no suggestion, because the work grows with the product of both lengths. */
  private static final int NAME_CHARS_MAX = 200;

  private record Near(String name, int distance) {}

  private Suggestions() {}

  /** Returns {@code Did you mean "a", "b", or "c"?}, nearest first; empty if no name is similar. */
  public static String didYouMean(String written, Collection<String> names) {
    List<String> near = near(written, names);
    if (near.isEmpty()) {
      return "";
    }
    String last = near.getLast();
    String list =
        switch (near.size()) {
          case 1 -> last;
          case 2 -> near.get(0) + " or " + last;
          default -> String.join(", ", near.subList(0, near.size() - 1)) + ", or " + last;
        };
    return " Did you mean " + list + "?";
  }

  private static List<String> near(String written, Collection<String> names) {
    if (written.length() > NAME_CHARS_MAX) {
      return List.of();
    }
    var near = new ArrayList<Near>();
    for (String name : names) {
      int tolerated = Math.max(1, Math.max(written.length() / 2, name.length() / 2));
      if (Math.abs(written.length() - name.length()) <= tolerated) {
        int distance = NearestName.distance(written, name);
        if (distance <= tolerated) {
          near.add(new Near(name, distance));
        }
      }
    }
    near.sort(Comparator.comparingInt(Near::distance).thenComparing(Near::name));
    return near.stream().limit(SHOWN_MAX).map(it -> '"' + it.name() + '"').toList();
  }
}
