package io.defradb.graphql;

import io.defradb.graphql.syntax.SyntaxLimits;
import io.defradb.heap.HeapLimits;

/**
 * The size limits for parsing GraphQL requests and for the cache of parsed requests.
 *
 * @param fieldsMax maximum number of fields in a request, with fragments expanded
 * @param cachedCharsMax maximum length of a request text that is cached
 * @param cacheCharsMax maximum total length of all cached request texts
 */
public record GraphqlLimits(
    SyntaxLimits syntax, int fieldsMax, int cachedCharsMax, long cacheCharsMax) {
  /** The caches take about 50 bytes for each of these characters, so a fifth of the memory. */
  private static final long CACHE_CHARS_MAX =
      Math.min(4 << 20, HeapLimits.ofProcess().requestBytes() / 256);

  public static final GraphqlLimits DEFAULT =
      new GraphqlLimits(SyntaxLimits.DEFAULT, 200_000, 4 << 10, CACHE_CHARS_MAX);
}
