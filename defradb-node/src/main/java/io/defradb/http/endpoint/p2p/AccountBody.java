package io.defradb.http.endpoint.p2p;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.defradb.db.account.Account;
import io.defradb.db.account.AccountEntry;
import io.defradb.db.account.Notice;
import io.defradb.replication.Warning;
import java.time.Instant;
import java.util.List;

/** The account and the warnings of a node or of a fleet's member, as the HTTP API shows them. */
public record AccountBody(
    long pending,
    long pendingAgeSeconds,
    long withheld,
    long lost,
    List<Entry> entries,
    List<WarningEntry> warnings) {
  public static AccountBody of(Account account, List<Warning> warnings) {
    return new AccountBody(
        account.pending(),
        account.pendingAge().toSeconds(),
        account.count(AccountEntry.State.WITHHELD),
        account.count(AccountEntry.State.LOST),
        account.entries().stream().map(Entry::of).toList(),
        warnings.stream().map(WarningEntry::of).toList());
  }

  record Entry(
      String id,
      AccountEntry.State state,
      String reason,
      String collection,
      long count,
      @JsonProperty("docIDs") List<String> docIds,
      String remedy,
      String text,
      String manual) {
    static Entry of(AccountEntry it) {
      return new Entry(
          it.id(),
          it.state(),
          it.reason(),
          it.collection(),
          it.count(),
          it.samples(),
          it.remedy(),
          it.text(),
          Notice.manual(it.reason()));
    }
  }

  record WarningEntry(
      String id,
      String cause,
      String collection,
      long count,
      @JsonProperty("docIDs") List<String> docIds,
      Instant since,
      String text,
      String manual) {
    static WarningEntry of(Warning it) {
      return new WarningEntry(
          it.id(),
          it.cause(),
          it.collection(),
          it.count(),
          it.samples(),
          it.since(),
          it.text(),
          Notice.manual(it.cause()));
    }
  }
}
