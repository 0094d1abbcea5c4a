package io.defradb.request;

import org.jspecify.annotations.Nullable;

/**
 * The pagination arguments {@code limit} and {@code offset} of a GraphQL query, as the client wrote
 * them.
 *
 * @param limit maximum number of rows; null if not given
 * @param offset number of rows to skip; null if not given
 */
public record Page(@Nullable Long limit, @Nullable Long offset) {
  public static final Page WHOLE = new Page(null, null);

  public boolean isGiven() {
    return limit != null || offset != null;
  }
}
