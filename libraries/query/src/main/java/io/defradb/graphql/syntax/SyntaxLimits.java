package io.defradb.graphql.syntax;

/**
 * The limits on length, token count and nesting depth that the GraphQL parser enforces on its
 * input.
 *
 * @param charsMax maximum length of the text, in chars
 * @param tokensMax maximum number of tokens
 * @param depthMax maximum nesting of braces and brackets
 */
public record SyntaxLimits(int charsMax, int tokensMax, int depthMax) {
  /** These limits are far above usual requests; a batch of 10,000 documents fits. */
  public static final SyntaxLimits DEFAULT = new SyntaxLimits(32 << 20, 2_000_000, 200);

  public SyntaxLimits {
    if (charsMax < 1 || tokensMax < 1 || depthMax < 1) {
      throw new IllegalArgumentException("limits of a request are positive");
    }
  }
}
