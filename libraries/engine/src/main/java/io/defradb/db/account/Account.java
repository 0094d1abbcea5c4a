package io.defradb.db.account;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;

/**
 * The accepted writes of a node that are not delivered, counted in documents. Every other write has
 * reached its destination, or has none.
 *
 * @param pending the documents with changes that will be delivered without an operator's help
 * @param pendingAge how long the oldest of these changes has waited; zero if none is pending
 * @param pendingByCollection the pending documents that were examined, which may be only some
 * @param entries the withheld and lost changes that no operator has acknowledged, sorted by
 *     collection and reason
 * @param acknowledgedWithheld the documents that are still withheld after an acknowledgement
 */
public record Account(
    long pending,
    Duration pendingAge,
    List<PendingDocuments> pendingByCollection,
    List<AccountEntry> entries,
    long acknowledgedWithheld) {
  /** The account of a node that has delivered everything. */
  public static final Account EMPTY = new Account(0, Duration.ZERO, List.of(), List.of(), 0);

  public Account {
    pendingByCollection = List.copyOf(pendingByCollection);
    entries =
        entries.stream()
            .sorted(
                Comparator.comparing(AccountEntry::collection).thenComparing(AccountEntry::reason))
            .toList();
  }

  /** Returns the sum of the counts of the entries in one state. */
  public long count(AccountEntry.State state) {
    return entries.stream()
        .filter(entry -> entry.state() == state)
        .mapToLong(AccountEntry::count)
        .sum();
  }

  /** Returns the pending documents, and those that a receiver rejects or does not show. */
  public long unconfirmed() {
    return pending
        + entries.stream().filter(AccountEntry::isUnconfirmed).mapToLong(AccountEntry::count).sum();
  }

  /** Returns whether nothing is pending, withheld or lost. */
  public boolean isEmpty() {
    return pending == 0 && entries.isEmpty();
  }
}
