package io.defradb.replication.job.account;

import io.defradb.db.CommitReader;
import io.defradb.db.Transaction;
import io.defradb.db.account.DerivedEntry;
import io.defradb.db.account.Notice;
import io.defradb.db.account.NoticeStore;
import io.defradb.db.account.OwnCommits;
import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import io.defradb.db.log.LogEntry;
import io.defradb.document.DocId;
import io.defradb.multiformats.Bytes;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Counts the withheld documents of one collection while the log is read. It names the first
 * documents of each reason, and tests them again later. The others are only counted, so they leave
 * the tally when the log is read again. Not thread-safe.
 */
final class WithheldTally {
  /** The signature of the rule by which the entries were judged. */
  final String signature;

  /** The end of the log when that rule took effect. */
  final long ruleSeq;

  /** The last entry that was examined. */
  long examinedSeq;

  /** Whether a document that is only counted may no longer be withheld. */
  boolean isStale;

  private final Map<Notice, Group> groups = new EnumMap<>(Notice.class);

  /** The documents of one reason. */
  private static final class Group {
    /** The position of each document's newest withheld commit. */
    final Map<DocId, Long> named = new LinkedHashMap<>();

    long unnamed;
    long firstSeq = Long.MAX_VALUE;
    long lastSeq;
  }

  WithheldTally(String signature, long ruleSeq, long examinedSeq) {
    this.ruleSeq = ruleSeq;
    this.signature = signature;
    this.examinedSeq = examinedSeq;
  }

  /** Examines the next entry of the collection. Returns false if it cannot be judged yet. */
  boolean examine(LogEntry next, DocId docId, WithheldRule rule) {
    // A tally with unnamed documents becomes stale instead, so that it counts no document twice.
    LogEntry entry = hasUnnamed() ? next : rule.affectedHead(next, docId).orElse(next);
    Notice reason = rule.reason(entry, docId, ruleSeq).orElse(null);
    if (reason == null) {
      isStale |= entry.op() != LogEntry.Op.CREATE && hasUnnamed();
      return true;
    }
    if (rule.isUndecided(entry, docId)) {
      return false;
    }
    boolean isNamed = false;
    for (Group group : groups.values()) {
      isNamed |= group.named.remove(docId) != null;
    }
    if (isNamed || !hasUnnamed() || !isCounted(entry, docId, rule)) {
      add(reason, docId, entry.seq());
    } else {
      note(reason, entry.seq());
    }
    return true;
  }

  /** Returns whether a document was withheld before an entry already. */
  private boolean isCounted(LogEntry entry, DocId docId, WithheldRule rule) {
    return entry.heads().stream()
        .flatMap(parent -> rule.transaction.commits().entry(parent).stream())
        .anyMatch(it -> OwnCommits.isOwn(it) && rule.reason(docId, it.seq(), ruleSeq).isPresent());
  }

  private void add(Notice reason, DocId docId, long seq) {
    Group group = note(reason, seq);
    if (group.named.size() < NoticeStore.NAMED_MAX) {
      group.named.put(docId, seq);
    } else {
      group.unnamed++;
    }
  }

  private Group note(Notice reason, long seq) {
    Group group = groups.computeIfAbsent(reason, _ -> new Group());
    group.firstSeq = Math.min(group.firstSeq, seq);
    group.lastSeq = Math.max(group.lastSeq, seq);
    return group;
  }

  /** Removes the named documents that are no longer withheld. */
  void recheck(WithheldRule rule) {
    for (Group group : groups.values()) {
      group.named.entrySet().removeIf(it -> !isWithheld(it.getKey(), it.getValue(), rule));
    }
    groups.values().removeIf(group -> group.named.isEmpty() && group.unnamed == 0);
  }

  /** A cut only removes commits that a keeper has, or that a newer own commit follows. */
  private boolean isWithheld(DocId docId, long seq, WithheldRule rule) {
    Transaction transaction = rule.transaction;
    return rule.reason(docId, seq, ruleSeq).isPresent()
        && (!transaction.commits().isCut(docId) || transaction.log().entry(seq).isPresent());
  }

  /**
   * Returns the positions of the named commits that were made under another rule, or whose cut
   * history may no longer show that they were within the filter.
   */
  Stream<Long> uncertain(CommitReader commits) {
    return groups.values().stream()
        .flatMap(group -> group.named.entrySet().stream())
        .filter(named -> named.getValue() <= ruleSeq || commits.isCut(named.getKey()))
        .map(Map.Entry::getValue);
  }

  /** Returns the creations of the named documents that are withheld only if a hub has them. */
  Stream<LogEntry> unsentCreations(WithheldRule rule) {
    return groups.values().stream()
        .flatMap(group -> group.named.keySet().stream())
        .flatMap(docId -> rule.unsentCreation(docId).stream());
  }

  boolean names(DocId docId) {
    return groups.values().stream().anyMatch(group -> group.named.containsKey(docId));
  }

  boolean hasUnnamed() {
    return groups.values().stream().anyMatch(group -> group.unnamed > 0);
  }

  /** Returns whether documents are counted although none of them is known to be withheld. */
  boolean isUnfounded() {
    return isStale && groups.values().stream().anyMatch(group -> group.named.isEmpty());
  }

  /** Returns the position up to which no commit is withheld for one of the selected reasons. */
  long clearSeq(Predicate<Notice> isSelected) {
    return groups.entrySet().stream()
        .filter(group -> isSelected.test(group.getKey()))
        .mapToLong(group -> group.getValue().firstSeq - 1)
        .reduce(examinedSeq, Math::min);
  }

  List<DerivedEntry> entries(String collection) {
    List<DerivedEntry> entries = new ArrayList<>();
    groups.forEach((reason, group) ->
        entries.add(
            new DerivedEntry(
                reason,
                collection,
                group.named.size() + group.unnamed,
                List.copyOf(group.named.keySet()),
                group.lastSeq)));
    return entries;
  }

  Bytes encode() {
    var out = new ByteSink().text(signature).varint(ruleSeq).varint(examinedSeq).bool(isStale);
    out.varint(groups.size());
    groups.forEach((reason, group) -> {
      out.text(reason.label()).varint(group.unnamed);
      out.varint(group.firstSeq).varint(group.lastSeq).varint(group.named.size());
      group.named.forEach((docId, seq) -> out.text(docId.text()).varint(seq));
    });
    return Bytes.wrap(out.toBytes());
  }

  /** Decodes a tally; empty if none is stored, or if another release has stored it. */
  static Optional<WithheldTally> decode(Bytes stored) {
    if (stored.isEmpty()) {
      return Optional.empty();
    }
    var in = new ByteSource(stored.unsafeArray());
    var tally = new WithheldTally(in.text(), in.varint(), in.varint());
    tally.isStale = in.bool();
    for (int i = in.count(); i > 0; i--) {
      Notice reason = Notice.ofAccount(in.text()).orElse(null);
      if (reason == null) {
        return Optional.empty();
      }
      var group = new Group();
      group.unnamed = in.varint();
      group.firstSeq = in.varint();
      group.lastSeq = in.varint();
      for (int j = in.count(); j > 0; j--) {
        group.named.put(new DocId(in.text()), in.varint());
      }
      tally.groups.put(reason, group);
    }
    return Optional.of(tally);
  }
}
