package io.defradb.client.oneshot;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;

/** Percent-encodes the path segments and query strings of HTTP request URLs. */
final class Urls {
  private Urls() {}

  /** Escapes a path segment or a query value. */
  static String escape(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
  }

  /** Returns {@code ?a=b&c=d}, sorted by name; empty without parameters. */
  static String query(Map<String, String> parameters) {
    var query = new StringJoiner("&", "?", "").setEmptyValue("");
    new TreeMap<>(parameters)
        .forEach((name, value) -> query.add(escape(name) + "=" + escape(value)));
    return query.toString();
  }
}
