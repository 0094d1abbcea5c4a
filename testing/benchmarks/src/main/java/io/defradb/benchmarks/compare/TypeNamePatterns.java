package io.defradb.benchmarks.compare;

import java.util.List;

/**
 * Format strings for the names of GraphQL types, from which a differential test of two nodes builds
 * random introspection queries. {@code %1$s} stands for a collection, {@code %2$s} for one of its
 * fields.
 */
final class TypeNamePatterns {
  static final List<String> NAMES =
      List.of(
          "%1$s",
          "%1$s",
          "%1$sFilterArg",
          "%1$sOrderArg",
          "%1$sField",
          "%1$sMutationInputArg",
          "%1$sExplicitField",
          "%1$s__CountSelector",
          "%1$s__NumericSelector",
          "%1$s___group__CountSelector",
          "%1$s___version__CountSelector",
          "%1$s__%2$s__CountSelector",
          "%1$s__%2$s__NumericSelector",
          "%1$s__%2$s__SimilaritySelector",
          "%1$sNumericFieldsArg");

  private TypeNamePatterns() {}
}
