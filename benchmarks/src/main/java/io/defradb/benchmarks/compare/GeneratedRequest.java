package io.defradb.benchmarks.compare;

/**
 * A randomly generated HTTP request that a differential test sends to both nodes under comparison.
 *
 * @param path below {@code /api/v0}
 * @param isWrite whether it may change data, so that it is sent only once
 */
record GeneratedRequest(String method, String path, String body, boolean isWrite) {

  static GeneratedRequest read(String graphql) {
    return new GeneratedRequest("POST", "/graphql", Json.query(graphql), false);
  }

  static GeneratedRequest write(String graphql) {
    return new GeneratedRequest("POST", "/graphql", Json.query(graphql), true);
  }

  @Override
  public String toString() {
    return method + " " + path + " " + body;
  }
}
