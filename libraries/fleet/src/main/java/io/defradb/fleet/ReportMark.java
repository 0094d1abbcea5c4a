package io.defradb.fleet;

import io.defradb.api.PublicApi;
import io.defradb.db.account.NewestCommit;
import java.util.List;

/**
 * The part of a device's report by which the device can later tell whether a restore has taken the
 * undelivered writes of that report.
 *
 * @param number rises with each such report. It is on the device's disk before the report is sent,
 *     so only an older copy of the store has a lower number
 */
@PublicApi
public record ReportMark(long number, List<NewestCommit> commits) {
  /** Copies the list. */
  public ReportMark {
    commits = List.copyOf(commits);
  }
}
