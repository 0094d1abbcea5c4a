package io.defradb.graphql.view;

import java.util.Set;
import java.util.regex.Pattern;

/**
 * Constants for converting a database view's query between GraphQL and its stored JSON form: the
 * names of the aggregates and the pattern of a valid GraphQL name.
 */
final class ViewQueryNames {
  static final String SIMILARITY = "_similarity";
  static final Set<String> AGGREGATES = Set.of("_count", "_sum", "_avg", "_min", "_max");

  /** A valid GraphQL name. */
  static final Pattern NAME = Pattern.compile("[_A-Za-z][_0-9A-Za-z]*");

  private ViewQueryNames() {}
}
