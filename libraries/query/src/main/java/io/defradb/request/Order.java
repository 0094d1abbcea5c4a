package io.defradb.request;

import java.util.List;

/**
 * One sort key from the {@code order} argument of a GraphQL query: a field path and a direction.
 *
 * @param path a field, or single relations followed by a field; {@code _alias} and a response name
 *     for an aggregate
 */
public record Order(List<String> path, boolean isDescending) {
  public Order {
    path = List.copyOf(path);
  }
}
