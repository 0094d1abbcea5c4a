package io.defradb.request;

/**
 * An aggregate at the top level of a parsed GraphQL query, such as {@code _count}, which runs over
 * the documents of collections.
 */
public record TopAggregate(Aggregate aggregate) implements RootField {
  @Override
  public String responseName() {
    return aggregate.responseName();
  }
}
