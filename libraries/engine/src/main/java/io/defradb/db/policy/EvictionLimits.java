package io.defradb.db.policy;

/** Explains what a collection that evicts documents cannot have. */
public final class EvictionLimits {
  public static final String UNIQUE_INDEX =
      "a unique index cannot see evicted documents: declare a @key instead, or only cut the history";

  private EvictionLimits() {}
}
