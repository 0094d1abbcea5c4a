package io.defradb.graphql.execution;

import java.util.List;

/** Runs the work of a GraphQL request after it is parsed, and may abort it by an exception. */
@FunctionalInterface
public interface Supervisor {
  /** Runs work that only reads. */
  void query(Runnable work);

  /** Runs work that writes. If it is aborted, its transaction must not be committed. */
  default void mutation(Runnable work) {
    query(work);
  }

  /** Receives the errors of a request that is invalid, and therefore has no work. */
  default void rejected(List<String> messages) {}
}
