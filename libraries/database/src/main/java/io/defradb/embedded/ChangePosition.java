package io.defradb.embedded;

import io.defradb.api.PublicApi;

/**
 * A resume token for the change feed of an embedded database, which marks where a subscription
 * starts. Store its text to continue there after a restart.
 *
 * @param text {@code oldest}, {@code newest}, or the position of a change. Its form is that of the
 *     event IDs of a node
 */
@PublicApi
public record ChangePosition(String text) {
  /**
   * The position before the oldest change that is stored completely. Changes are kept for seven
   * days.
   */
  public static final ChangePosition OLDEST = new ChangePosition("oldest");

  /** The position after the newest change, so that only later ones are read. */
  public static final ChangePosition NEWEST = new ChangePosition("newest");

  /** Returns the text, from which an equal position can be created. */
  @Override
  public String toString() {
    return text;
  }
}
