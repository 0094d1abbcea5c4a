package io.defradb.graphql.validation;

import java.util.Collection;
import java.util.Map;

/**
 * Points from the names of DefraDB 1.x, whose public manual newcomers read, and from those of
 * Hasura to the names of this node.
 */
public final class OtherSpellings {
  private static final Map<String, String> LATER =
      Map.ofEntries(
          Map.entry("COUNT", "_count"),
          Map.entry("SUM", "_sum"),
          Map.entry("AVG", "_avg"),
          Map.entry("MIN", "_min"),
          Map.entry("MAX", "_max"),
          Map.entry("SIMILARITY", "_similarity"),
          Map.entry("GROUP", "_group"),
          Map.entry("_neq", "_ne"),
          Map.entry("_geq", "_ge"),
          Map.entry("_leq", "_le"),
          Map.entry("_commits", "commits"),
          Map.entry("add", "create"),
          Map.entry("collectionVersionId", "schemaVersionId"),
          Map.entry("heads", "links"));
  private static final Map<String, String> HASURA =
      Map.of("_gte", "_ge", "_lte", "_le", "where", "filter", "order_by", "order");

  private OtherSpellings() {}

  /** Returns a sentence with a leading space; empty unless one of the known names is meant. */
  public static String hint(String written, Collection<String> known) {
    String ours =
        LATER.getOrDefault(
            written, written.replaceFirst("^add_", "create_").replaceFirst("^_(.+)ID$", "$1_id"));
    if (known.contains(ours) && !ours.equals(written)) {
      return " That is the name in DefraDB 1.x; this node follows v0.19, where it is \""
          + ours
          + "\".";
    }
    if (written.equals("_is_null") && known.contains("_eq")) {
      return " Use {_eq: null} or {_ne: null}.";
    }
    String usual = HASURA.get(written);
    return usual != null && known.contains(usual) ? " Use \"" + usual + "\"." : "";
  }

  /** Returns the {@link #hint}, or else the similar names. */
  public static String hintOrSimilar(String written, Collection<String> known) {
    String hint = hint(written, known);
    return hint.isEmpty() ? Suggestions.didYouMean(written, known) : hint;
  }
}
