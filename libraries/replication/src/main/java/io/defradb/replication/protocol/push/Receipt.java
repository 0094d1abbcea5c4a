package io.defradb.replication.protocol.push;

import io.defradb.replication.Problem;
import io.defradb.replication.protocol.push.BundleIntake.CommitBundle;
import java.util.List;

/**
 * The result of one {@link CommitBundle} among many.
 *
 * @param problems why the receiver does not show a stored commit as it was sent
 */
public record Receipt(Status status, List<Problem> problems) {
  public static final Receipt STORED = new Receipt(Status.STORED, List.of());
  public static final Receipt INCOMPLETE = new Receipt(Status.INCOMPLETE, List.of());
  public static final Receipt DECLINED = new Receipt(Status.DECLINED, List.of());

  /** The result of a pushed commit. The ordinals are sent. */
  public enum Status {
    /** It is applied, or completely stored and waiting for its key. */
    STORED,
    /** The receiver lacks blocks below it. It fetches them if the commit is pushed alone. */
    INCOMPLETE,
    /** It is not applied. The receiver reports the reason if the commit is pushed alone. */
    DECLINED
  }
}
