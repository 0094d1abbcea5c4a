package io.defradb.benchmarks.compare;

import java.util.regex.Pattern;

/**
 * A randomly generated HTTP request that a differential test sends to both nodes under comparison.
 *
 * @param path below {@code /api/v0}
 * @param isWrite whether it may change data, so that it is sent only once
 */
record GeneratedRequest(String method, String path, String body, boolean isWrite) {
  private static final Pattern UPDATE_BY_FILTER = Pattern.compile("up(date|sert)_\\w+\\(filter:");

  static GeneratedRequest read(String graphql) {
    return new GeneratedRequest("POST", "/graphql", Json.query(graphql), false);
  }

  static GeneratedRequest write(String graphql) {
    return new GeneratedRequest("POST", "/graphql", Json.query(graphql), true);
  }

  /**
   * Returns whether it is an update by a filter or an upsert. The reference returns the documents
   * that match afterwards, not those that it has changed.
   */
  boolean isUpdateByFilter() {
    return UPDATE_BY_FILTER.matcher(body).find();
  }

  @Override
  public String toString() {
    return method + " " + path + " " + body;
  }
}
