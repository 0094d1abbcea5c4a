package io.defradb.system.guide;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A fenced code block of a page. */
record Example(Kind kind, String text) {
  private static final Pattern FENCE =
      Pattern.compile(
          "^```(sh refused|sh|json|text|graphql types|graphql|json variables)\\n(.*?)^```$",
          Pattern.DOTALL | Pattern.MULTILINE);

  enum Kind {
    /** A script that succeeds; {@code defradb start} continues to run. */
    SH,
    /** A script that ends with exit code 1 and an error message. */
    SH_REFUSED,
    /** Types to add to the node. */
    GRAPHQL_TYPES,
    /** The variables of the next request. */
    JSON_VARIABLES,
    /** A request to the node. */
    GRAPHQL,
    /** The last printed value, or the whole response. */
    JSON,
    /** Part of the output or response. */
    TEXT
  }

  static List<Example> all(String page) {
    var examples = new ArrayList<Example>();
    Matcher matcher = FENCE.matcher(page);
    while (matcher.find()) {
      Kind kind = Kind.valueOf(matcher.group(1).replace(' ', '_').toUpperCase(Locale.ROOT));
      examples.add(new Example(kind, matcher.group(2)));
    }
    return examples;
  }
}
