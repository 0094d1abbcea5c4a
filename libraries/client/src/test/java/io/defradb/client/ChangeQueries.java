package io.defradb.client;

import java.time.Duration;
import java.util.List;
import java.util.Set;

/** Creates a query for tests in which only the node's response matters. */
final class ChangeQueries {
  static final ChangeQuery ANY =
      new ChangeQuery(
          "",
          0,
          "",
          1,
          Duration.ZERO,
          List.of(),
          0,
          1,
          Set.of(),
          Set.of(),
          Set.of(),
          false,
          Set.of(),
          false,
          "");

  private ChangeQueries() {}
}
