package io.defradb.simulation.world;

import io.defradb.db.account.AccountEntry;
import io.defradb.document.DocId;
import io.defradb.multiformats.Cid;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Records the own commits and the lost entries that restores have taken from one member. */
public final class TakenByRestores {
  private final Map<Cid, DocId> own = new HashMap<>();
  private final Set<AccountEntry> shown = new HashSet<>();
  private final List<Commit> commits = new ArrayList<>();
  private final Set<AccountEntry> entries = new HashSet<>();
  private int count;

  /** An own commit, and the time of the restore that has taken it. */
  public record Commit(Cid cid, DocId docId, Duration time) {}

  void noteOwn(Cid commit, DocId docId) {
    own.put(commit, docId);
  }

  void noteAccount(List<AccountEntry> account) {
    account.stream().filter(it -> it.state() == AccountEntry.State.LOST).forEach(shown::add);
  }

  void noteRestore(Journal before, Journal after, Duration time) {
    count++;
    entries.addAll(shown);
    own.forEach((cid, docId) -> {
      if (before.has(cid) && !after.has(cid)) {
        commits.add(new Commit(cid, docId, time));
      }
    });
  }

  public int countRestores() {
    return count;
  }

  /** Returns the taken commits of a document. */
  public Stream<Commit> commits(String docId) {
    return commits.stream().filter(it -> it.docId.text().equals(docId));
  }

  /** Returns the lost entries with the reason and collection of a later entry. */
  public Stream<AccountEntry> entriesLike(AccountEntry later) {
    return entries.stream()
        .filter(it -> it.reason().equals(later.reason()))
        .filter(it -> it.collection().equals(later.collection()));
  }
}
