package io.defradb.request;

/**
 * A top-level field of a parsed GraphQL operation, such as a document query, a commit query, an
 * aggregate or a mutation. {@code responseName} is its key in the response.
 */
public sealed interface RootField permits Select, CommitSelect, TopAggregate, Mutation, TypeName {
  String responseName();
}
