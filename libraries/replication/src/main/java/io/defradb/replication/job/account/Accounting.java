package io.defradb.replication.job.account;

import io.defradb.db.ConflictRetry;
import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.db.account.Account;
import io.defradb.db.account.AccountEntry;
import io.defradb.db.account.AccountStore;
import io.defradb.replication.PeerStatus;
import io.defradb.replication.job.replicator.Replicators;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Provides the node's account to every status. Thread-safe; its methods use the store. */
public final class Accounting {
  private final Database database;
  private final Replicators replicators;

  public Accounting(Database database, Replicators replicators) {
    this.database = database;
    this.replicators = replicators;
  }

  /** Returns the node's whole account. */
  public Account read() {
    long pending = replicators.status().stream().mapToLong(PeerStatus::lag).max().orElse(0);
    return new Account(
        pending,
        Duration.ZERO,
        database.read(transaction -> new AccountStore(transaction).entries()));
  }

  /** Acknowledges entries and returns them, see {@link AccountStore#acknowledge}. */
  public List<AccountEntry> acknowledge(@Nullable String reason, @Nullable String collection) {
    return acknowledge(store -> store.acknowledge(reason, collection));
  }

  /** Acknowledges the entries that still have one of some IDs, and returns them. */
  public List<AccountEntry> acknowledge(Set<String> ids) {
    return acknowledge(store -> store.acknowledge(ids));
  }

  private List<AccountEntry> acknowledge(Function<AccountStore, List<AccountEntry>> change) {
    return ConflictRetry.OWN.run(
        () -> {
          try (Transaction transaction = database.begin(false)) {
            List<AccountEntry> entries = change.apply(new AccountStore(transaction));
            transaction.commit();
            return entries;
          }
        });
  }
}
