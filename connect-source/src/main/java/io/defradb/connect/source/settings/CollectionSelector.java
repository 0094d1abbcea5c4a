package io.defradb.connect.source.settings;

import java.util.List;
import java.util.regex.Pattern;

/**
 * Selects the DefraDB collections that the Kafka source reads: those whose whole name matches an
 * included regular expression and no excluded one. Immutable.
 *
 * @param included names or regular expressions; empty = all
 * @param excluded names or regular expressions; empty = none
 */
public record CollectionSelector(List<String> included, List<String> excluded) {
  private static final Pattern NAME = Pattern.compile("[_A-Za-z][_0-9A-Za-z]*");

  public CollectionSelector {
    included = List.copyOf(included);
    excluded = List.copyOf(excluded);
  }

  /** Returns whether all collections are listed by name, so that the node need not be queried. */
  public boolean isFixed() {
    return !included.isEmpty() && included.stream().allMatch(CollectionSelector::isName);
  }

  /** Returns whether a text is the name of a collection, and not an expression. */
  public static boolean isName(String text) {
    return NAME.matcher(text).matches();
  }

  /**
   * Returns the selected collections of those that exist, in their order; for a fixed selection,
   * all that it names.
   */
  public List<String> of(List<String> present) {
    return (isFixed() ? included : present).stream().filter(this::has).distinct().toList();
  }

  public boolean has(String collection) {
    return (included.isEmpty() || matches(included, collection)) && !matches(excluded, collection);
  }

  private static boolean matches(List<String> expressions, String name) {
    return expressions.stream()
        .anyMatch(regex -> regex.equals(name) || Pattern.matches(regex, name));
  }
}
