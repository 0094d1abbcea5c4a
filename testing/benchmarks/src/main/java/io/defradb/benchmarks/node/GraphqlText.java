package io.defradb.benchmarks.node;

/**
 * Builds GraphQL request bodies and extracts values from responses by plain string search, without
 * a JSON parser, for the benchmarks' load generators.
 */
final class GraphqlText {
  private GraphqlText() {}

  /** Returns the JSON body for a query. */
  static String body(String query) {
    StringBuilder body = new StringBuilder(query.length() + 32).append("{\"query\":\"");
    for (int i = 0; i < query.length(); i++) {
      char letter = query.charAt(i);
      if (letter == '"' || letter == '\\') {
        body.append('\\');
      }
      body.append(letter);
    }
    return body.append("\"}").toString();
  }

  /** Returns the text after the n-th {@code "name":"}, up to the next quote. */
  static String member(String json, String name) {
    String before = "\"" + name + "\":\"";
    int from = json.indexOf(before);
    if (from < 0) {
      throw new IllegalStateException("no " + name + " in " + json);
    }
    from += before.length();
    return json.substring(from, json.indexOf('"', from));
  }

  /** Returns the number of occurrences of {@code "name":}. */
  static int count(String json, String name) {
    String before = "\"" + name + "\":";
    int count = 0;
    for (int at = json.indexOf(before); at >= 0; at = json.indexOf(before, at + 1)) {
      count++;
    }
    return count;
  }
}
