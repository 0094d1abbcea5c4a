package io.defradb.db.account;

import io.defradb.dag.Block;
import io.defradb.db.CommitReader;
import io.defradb.db.log.LogEntry;
import io.defradb.db.log.Origin;
import io.defradb.multiformats.Cid;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** Finds the commits that this node has made in the history of a document. */
public record OwnCommits(CommitReader commits) {
  /** A search of a history ends after this many commits. */
  private static final int SEARCHED_MAX = 10_000;

  /** Returns whether a log entry changes a document, and has not come from a peer. */
  public static boolean isOwn(LogEntry entry) {
    return entry.kind() == LogEntry.Kind.DOCUMENT && !(entry.origin() instanceof Origin.Remote);
  }

  /** Returns whether an entry has made its commit. A schema change can log a commit again. */
  public boolean isFirstEntry(LogEntry entry) {
    Cid cid = entry.cid();
    return cid != null && commits.entry(cid).filter(first -> first.seq() < entry.seq()).isEmpty();
  }

  /** Returns whether a history has an own commit after a log position that passes a test. */
  public boolean hasAny(Collection<Cid> heads, long afterSeq, Predicate<LogEntry> test) {
    return search(heads, afterSeq, entry -> isOwn(entry) && test.test(entry)).isPresent();
  }

  /** Returns whether a history has a signer's commit that has arrived after a log position. */
  public boolean hasReceived(Cid head, long afterSeq, String signer) {
    return search(List.of(head), afterSeq, it -> !isOwn(it) && signer.equals(it.signer()))
        .isPresent();
  }

  /** Returns the entry that has created the document of a history, if this node still has it. */
  public Optional<LogEntry> creation(Collection<Cid> heads) {
    return search(heads, 0, entry -> entry.op() == LogEntry.Op.CREATE);
  }

  /** Returns whether a history is known to have a commit. */
  public boolean contains(Cid head, LogEntry commit) {
    return search(List.of(head), commit.seq() - 1, it -> it.seq() == commit.seq()).isPresent();
  }

  /** Returns a head that this node has made, other than a deletion. */
  public Optional<Cid> ownHead(List<Cid> heads) {
    return heads.stream()
        .filter(head ->
            commits
                .entry(head)
                .filter(entry -> isOwn(entry) && entry.op() != LogEntry.Op.DELETE)
                .isPresent())
        .findFirst();
  }

  /**
   * Returns whether this node has created a document, and the authors of the other heads had not
   * received that creation.
   *
   * @param own a head that this node has made
   */
  public boolean isCreationUnseen(Cid own, List<Cid> heads) {
    LogEntry creation = creation(List.of(own)).filter(OwnCommits::isOwn).orElse(null);
    if (creation == null) {
      return false;
    }
    // The first commit of a key is equal on all nodes, and the next commit has the values.
    LogEntry values =
        search(
                List.of(own),
                creation.seq(),
                entry -> entry.txnId() == creation.txnId() && entry.height() == 2)
            .orElse(creation);
    return isAbsent(values, heads.stream().filter(head -> !head.equals(own)).toList());
  }

  /** Returns whether a history is known to lack a commit. It may be part of a running merge. */
  private boolean isAbsent(LogEntry commit, List<Cid> heads) {
    Set<Cid> seen = new HashSet<>(heads);
    Deque<Cid> open = new ArrayDeque<>(heads);
    while (!open.isEmpty()) {
      Cid cid = open.remove();
      Block block = commits.block(cid).orElse(null);
      if (cid.equals(commit.cid()) || block == null || seen.size() > SEARCHED_MAX) {
        return false;
      }
      if (block.delta().priority() > commit.height()) {
        block.heads().stream().filter(seen::add).forEach(open::add);
      }
    }
    return true;
  }

  /** Returns whether all commits of a history are known to pass a test. */
  public boolean areAll(Collection<Cid> heads, Predicate<LogEntry> test) {
    Set<Cid> reached = new HashSet<>(heads);
    Predicate<LogEntry> fails =
        entry -> {
          reached.addAll(entry.heads());
          return !test.test(entry);
        };
    return search(heads, 0, fails).isEmpty() && reached.size() <= SEARCHED_MAX;
  }

  /** Returns an entry of a history after a log position, whoever has made its commit. */
  public Optional<LogEntry> search(
      Collection<Cid> heads, long afterSeq, Predicate<LogEntry> isWanted) {
    Set<Cid> seen = new HashSet<>(heads);
    Deque<Cid> open = new ArrayDeque<>(heads);
    while (!open.isEmpty() && seen.size() <= SEARCHED_MAX) {
      LogEntry entry = commits.entry(open.remove()).orElse(null);
      if (entry != null && entry.seq() > afterSeq) {
        if (isWanted.test(entry)) {
          return Optional.of(entry);
        }
        entry.heads().stream().filter(seen::add).forEach(open::add);
      }
    }
    return Optional.empty();
  }
}
