package io.defradb.replication.job.account;

import io.defradb.db.Transaction;
import io.defradb.db.account.DerivedEntry;
import io.defradb.db.log.LogEntry;
import io.defradb.db.log.LogReader;
import io.defradb.db.log.Origin;
import io.defradb.document.DocId;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.LoggedCollection;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Follows the log to count the commits that filters and flows withhold. It reads each entry once,
 * and begins again when a filter changes. Not thread-safe.
 */
final class WithheldWrites {
  /** A stale tally is counted again after one round for this many entries that it must read. */
  private static final int ENTRIES_PER_ROUND = 50_000;

  /** The tallies by collection ID. */
  private final Map<String, WithheldTally> tallies = new HashMap<>();

  private final Consumer<PeerId> onReceived;
  private long roundsSinceRecount;

  /** {@code onReceived} gets the sender of each commit that arrives for a withheld document. */
  WithheldWrites(Consumer<PeerId> onReceived) {
    this.onReceived = onReceived;
  }

  /** Examines the new entries of the log, and returns the withheld writes. */
  List<DerivedEntry> update(Transaction transaction, List<WithheldRule> rules) {
    Map<String, WithheldRule> open = new HashMap<>();
    rules.stream()
        .filter(WithheldRule::isRestrictive)
        .forEach(rule -> open.put(rule.collection.collectionId(), rule));
    tallies.keySet().retainAll(open.keySet());
    examine(transaction, open);
    if (tallies.values().stream().anyMatch(WithheldTally::isUnfounded)) {
      open.forEach((id, rule) -> tallies.compute(id, (same, old) -> recounted(old, rule)));
      examine(transaction, open);
    }
    List<DerivedEntry> entries = new ArrayList<>();
    open.values().forEach(rule -> entries.addAll(tally(rule).entries(rule.collection.name())));
    return entries;
  }

  private static WithheldTally recounted(@Nullable WithheldTally old, WithheldRule rule) {
    return old == null ? begin(rule) : old.isStale ? again(old, rule) : old;
  }

  /** Lets the next update count the stale tallies again, as often as their size allows. */
  void nextRound(List<WithheldRule> rules) {
    roundsSinceRecount++;
    for (WithheldRule rule : rules) {
      WithheldTally tally = tallies.get(rule.collection.collectionId());
      if (tally != null
          && tally.isStale
          && tally.examinedSeq - rule.marks.completeSeq()
              < roundsSinceRecount * ENTRIES_PER_ROUND) {
        tallies.put(rule.collection.collectionId(), again(tally, rule));
        roundsSinceRecount = 0;
      }
    }
  }

  /** Lets the next update count a collection again. */
  void forget(String collectionId) {
    tallies.remove(collectionId);
  }

  /** Returns the tally of the last update; empty if the collection is sent completely. */
  Optional<WithheldTally> find(String collectionId) {
    return Optional.ofNullable(tallies.get(collectionId));
  }

  private static WithheldTally again(WithheldTally old, WithheldRule rule) {
    return new WithheldTally(old.signature, old.ruleSeq, rule.marks.completeSeq());
  }

  private static WithheldTally begin(WithheldRule rule) {
    return new WithheldTally(
        rule.signature(), rule.transaction.log().newestSeq(), rule.marks.completeSeq());
  }

  /** Returns the positions of the named commits that may have been sent nevertheless. */
  Stream<Long> uncertain(Transaction transaction) {
    return tallies.values().stream().flatMap(tally -> tally.uncertain(transaction.commits()));
  }

  /** Returns the {@link WithheldTally#unsentCreations} of the last update. */
  Stream<LogEntry> unsentCreations(List<WithheldRule> rules) {
    return rules.stream()
        .flatMap(rule ->
            find(rule.collection.collectionId()).stream()
                .flatMap(tally -> tally.unsentCreations(rule)));
  }

  /** Notes that documents have left the tallies without an entry in the log. */
  void invalidate() {
    tallies.values().forEach(tally -> tally.isStale |= tally.hasUnnamed());
  }

  private WithheldTally tally(WithheldRule rule) {
    return tallies.compute(
        rule.collection.collectionId(),
        (id, known) ->
            Optional.ofNullable(known)
                .or(() -> WithheldTally.decode(rule.marks.examination()))
                .filter(tally -> tally.signature.equals(rule.signature()))
                .filter(tally -> tally.examinedSeq <= rule.transaction.log().newestSeq())
                .orElseGet(() -> begin(rule)));
  }

  private void examine(Transaction transaction, Map<String, WithheldRule> rules) {
    record Examination(WithheldRule rule, WithheldTally tally) {}
    Map<String, Examination> open = new HashMap<>();
    rules.forEach((id, rule) -> open.put(id, new Examination(rule, tally(rule))));
    long newest = transaction.log().newestSeq();
    long from = open.values().stream().mapToLong(it -> it.tally.examinedSeq).min().orElse(newest);
    try (LogReader.Entries entries = transaction.log().after(from)) {
      for (LogEntry entry = entries.next();
          entry != null && !open.isEmpty();
          entry = entries.next()) {
        DocId docId = entry.docId();
        if (entry.kind() == LogEntry.Kind.GAP) { // documents were removed
          invalidate();
        } else if (docId != null) {
          String id = LoggedCollection.id(transaction, entry);
          Examination next = open.get(id);
          if (next != null && entry.seq() > next.tally.examinedSeq) {
            if (entry.origin() instanceof Origin.Remote sender && next.tally.names(docId)) {
              onReceived.accept(PeerId.parse(sender.peerId()));
            }
            boolean isJudged = next.tally.examine(entry, docId, next.rule);
            next.tally.examinedSeq = isJudged ? entry.seq() : entry.seq() - 1;
            if (!isJudged) {
              open.remove(id);
            }
          }
        }
      }
    }
    open.values().forEach(it -> it.tally.examinedSeq = newest);
    rules.values().forEach(rule -> tally(rule).recheck(rule));
  }
}
