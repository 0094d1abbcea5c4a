package io.defradb.fleet;

import io.defradb.api.PublicApi;
import java.time.Duration;
import java.util.List;

/**
 * The figures that a member reports to its hub. All text comes from the member and is not trusted.
 *
 * @param version the version of the member's software
 * @param description the number of the description that the member has applied; 0 = none
 * @param descriptionError why a newer description could not be applied; empty if none failed
 * @param backlog the documents with changes that no hub has acknowledged
 * @param backlogAge how long the oldest of these changes has waited
 * @param freeDiskBytes -1 if the store is in memory
 * @param rejectedCommits the member's commits that a hub has rejected, and the commits of others
 *     that the member has rejected, since its start
 * @param sentBytes the bytes sent to peers since the member's start
 * @param problems the current problems of replication, a sentence each. A status adds the entries
 *     of the account
 * @param notes what applying the description has done to existing data, and the last commits of
 *     others that were outside their filters, a sentence each
 * @param account what is withheld or lost
 */
@PublicApi
public record MemberReport(
    String version,
    long description,
    String descriptionError,
    long backlog,
    Duration backlogAge,
    long freeDiskBytes,
    long rejectedCommits,
    long sentBytes,
    long receivedBytes,
    List<String> problems,
    List<String> notes,
    MemberAccount account) {
  /** Copies the lists. */
  public MemberReport {
    problems = List.copyOf(problems);
    notes = List.copyOf(notes);
  }

  /** Returns whether the backlog is empty, and the member has checked what its hub lacks. */
  public boolean hasDelivered() {
    return backlog == 0 && !account.isUnchecked();
  }

  /** Returns a report with the same figures. */
  public MemberReport with(
      List<String> otherProblems, List<String> otherNotes, MemberAccount otherAccount) {
    return new MemberReport(
        version,
        description,
        descriptionError,
        backlog,
        backlogAge,
        freeDiskBytes,
        rejectedCommits,
        sentBytes,
        receivedBytes,
        otherProblems,
        otherNotes,
        otherAccount);
  }
}
