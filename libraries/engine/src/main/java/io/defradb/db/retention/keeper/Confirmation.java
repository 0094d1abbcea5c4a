package io.defradb.db.retention.keeper;

import io.defradb.db.feed.Deliveries;
import java.util.List;

/**
 * A keeper's response.
 *
 * @param blockingReason why it confirms nothing, or why its connector has delivered nothing; may be
 *     empty
 * @param isForgetting whether it removes documents once Kafka has them
 * @param verdicts a verdict for each claim; none if it cannot be a keeper
 */
public record Confirmation(String blockingReason, boolean isForgetting, List<Verdict> verdicts) {
  /** How far a claimed state has come. The ordinals are sent. */
  public enum Progress {
    MISSING,
    /** It is on the keeper's disk, and the connector will not deliver it. */
    STORED,
    /** It is on the keeper's disk, and the connector has not reached it. */
    DELIVERING,
    DELIVERED;

    /** Returns the progress of a stored log entry. */
    public static Progress of(long seq, Deliveries.Delivered delivered) {
      if (!delivered.blockingReason().isEmpty() || seq > delivered.throughSeq()) {
        return DELIVERING;
      }
      return seq > delivered.afterSeq() ? DELIVERED : STORED;
    }
  }

  /**
   * The result for one claim. {@code isWhole} promises that the keeper keeps every commit below the
   * heads.
   */
  public record Verdict(Progress progress, boolean isWhole) {
    public static final Verdict MISSING = new Verdict(Progress.MISSING, false);
  }

  /** Returns a response that confirms nothing. */
  public static Confirmation refusal(String reason) {
    return new Confirmation(reason, false, List.of());
  }
}
