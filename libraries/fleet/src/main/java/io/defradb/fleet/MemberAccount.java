package io.defradb.fleet;

import io.defradb.api.PublicApi;
import io.defradb.db.account.AccountEntry;
import io.defradb.db.account.PendingDocuments;
import io.defradb.replication.Acknowledgements;
import io.defradb.replication.ChangeAge;
import io.defradb.replication.Warning;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The part of a member's report that says what has not arrived. All text comes from the member and
 * is not trusted.
 *
 * @param entries its withheld and lost writes
 * @param warnings the warnings about documents that it has received
 * @param omittedEntries the number of further entries, which did not fit into the report
 * @param omittedWarnings the number of further warnings
 * @param behind for how long a device has lacked changes that flow down to it. It has a minute more
 *     until the device has caught up after a start or a change of its flows
 * @param source the name of the hub from which a device receives changes; empty if it has no link
 *     or no choice of hubs
 * @param hubsBehind the peer IDs of the other hubs for which a change of this hub is overdue
 * @param acknowledgedWithheld the documents that are still withheld after an acknowledgement
 * @param pending its backlog by collection, as far as it was examined and has fitted into the
 *     report
 * @param isUnchecked whether the backlog may be incomplete, because the member has not found out
 *     yet which acknowledged commits a new or restored hub lacks
 * @param revokedNeighbours the peer IDs of the revoked devices that may have fetched undelivered
 *     changes from a device. A report has up to {@link #NEIGHBOURS_MAX}
 * @param mark {@code null} unless a device has sent the report, and has undelivered writes
 * @param roomPercent the smallest share of a size limit that is left for an outage; 100 if the
 *     member has no limit; 0 if a device's store has failed
 */
@PublicApi
public record MemberAccount(
    List<AccountEntry> entries,
    List<Warning> warnings,
    long omittedEntries,
    long omittedWarnings,
    Duration behind,
    String source,
    List<String> hubsBehind,
    long acknowledgedWithheld,
    List<PendingDocuments> pending,
    boolean isUnchecked,
    List<String> revokedNeighbours,
    @Nullable ReportMark mark,
    int roomPercent) {
  /** A change that has waited for longer is overdue. */
  public static final Duration OVERDUE = ChangeAge.OVERDUE;

  /** A list of so many revoked neighbours may be incomplete. */
  public static final int NEIGHBOURS_MAX = 8;

  /** The account of a member that has nothing to report. */
  public static final MemberAccount EMPTY =
      new MemberAccount(
          List.of(),
          List.of(),
          0,
          0,
          Duration.ZERO,
          "",
          List.of(),
          0,
          List.of(),
          false,
          List.of(),
          null,
          100);

  /** Copies the lists. */
  public MemberAccount {
    entries = List.copyOf(entries);
    warnings = List.copyOf(warnings);
    hubsBehind = List.copyOf(hubsBehind);
    pending = List.copyOf(pending);
    revokedNeighbours = List.copyOf(revokedNeighbours);
  }

  /** Returns whether an age is overdue. It counts whole seconds, as a report does. */
  public static boolean isOverdue(Duration age) {
    return age.toSeconds() > OVERDUE.toSeconds();
  }

  /** Returns whether any write is withheld or lost. */
  public boolean hasUndelivered() {
    return !entries.isEmpty() || omittedEntries > 0;
  }

  /** Counts the documents with withheld changes, including the acknowledged documents. */
  public long countWithheld() {
    return acknowledgedWithheld
        + entries.stream()
            .filter(entry -> entry.state() == AccountEntry.State.WITHHELD)
            .mapToLong(AccountEntry::count)
            .sum();
  }

  /** Returns the IDs by which an operator acknowledges the entries and warnings. */
  public Set<String> ids() {
    return Acknowledgements.ids(entries, warnings);
  }

  /** Returns the account without the entries and warnings that have one of some IDs. */
  public MemberAccount without(Set<String> ids) {
    return new MemberAccount(
        entries.stream().filter(entry -> !ids.contains(entry.id())).toList(),
        warnings.stream().filter(warning -> !ids.contains(warning.id())).toList(),
        omittedEntries,
        omittedWarnings,
        behind,
        source,
        hubsBehind,
        acknowledgedWithheld,
        pending,
        isUnchecked,
        revokedNeighbours,
        mark,
        roomPercent);
  }

  /** Returns the account with another mark. */
  public MemberAccount with(ReportMark other) {
    return new MemberAccount(
        entries,
        warnings,
        omittedEntries,
        omittedWarnings,
        behind,
        source,
        hubsBehind,
        acknowledgedWithheld,
        pending,
        isUnchecked,
        revokedNeighbours,
        other,
        roomPercent);
  }
}
