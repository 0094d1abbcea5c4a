package io.defradb.graphql.view;

import java.util.Set;
import java.util.regex.Pattern;

/**
 * Constants shared by the converters between a database view's GraphQL query and its stored JSON:
 * aggregate names and the pattern of valid names.
 */
final class ViewQueryNames {
  static final String SIMILARITY = "_similarity";
  static final Set<String> AGGREGATES = Set.of("_count", "_sum", "_avg", "_min", "_max");

  /** A valid GraphQL name. */
  static final Pattern NAME = Pattern.compile("[_A-Za-z][_0-9A-Za-z]*");

  private ViewQueryNames() {}
}
