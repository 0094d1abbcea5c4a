package io.defradb.replication.job.restore;

import io.defradb.dag.Block;
import io.defradb.db.CommitReader;
import io.defradb.db.account.OwnCommits;
import io.defradb.db.log.LogEntry;
import io.defradb.db.log.Origin;
import io.defradb.db.retention.marker.HistoryCut;
import io.defradb.multiformats.Cid;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Finds the writes of this node that returned commits have displaced. Such a write is usually a
 * concurrent head, which {@link #localHead} finds. But a value that is written on the same parents
 * as a lost one has the same block, so the later lost blocks follow it without a conflict. A
 * summary removes a lower head, too. {@link #replaced} finds these writes.
 *
 * @param composite the heads of the document
 * @param tip the entry of a commit that this node had lost, or that a predecessor has made
 * @param self this node's DID
 * @param signers the DIDs of this node, and of the devices that it replaces
 */
record DisplacedWrites(
    CommitReader commits,
    List<Cid> composite,
    @Nullable HistoryCut cut,
    LogEntry tip,
    String self,
    Set<String> signers) {
  /** A search of a field's history ends after this many blocks. */
  private static final int SEARCHED_MAX = 100_000;

  /** A block of a field, with the entry of the commit that has stored it. */
  private record Written(Cid block, LogEntry entry) {}

  /**
   * The block of this node's last write of a field, which a returned commit has displaced.
   *
   * @param isLater whether the write is certainly later than the returned commits
   */
  record Displaced(Cid block, boolean isLater) {}

  /**
   * Returns the displaced write of a field.
   *
   * @param restoredSeq the log position up to which all writes are older than this node's own lost
   *     commits
   * @param startSeq the end of the log when the node started
   */
  Optional<Displaced> find(CommitReader.FieldHeads field, long restoredSeq, long startSeq) {
    return localHead(withoutBeaten(field.heads()))
        .map(block -> new Displaced(block, true))
        .or(() ->
            replaced(field, restoredSeq)
                .map(it -> new Displaced(it.block, isLatest(it.entry, field.heads(), startSeq))));
  }

  /** Leaves out the heads of other nodes that have also lost against a returned commit. */
  private List<Cid> withoutBeaten(List<Cid> heads) {
    long returnedHeight =
        heads.stream()
            .filter(head -> commits.entry(head).filter(this::hasReturned).isPresent())
            .mapToLong(this::height)
            .max()
            .orElse(0);
    return heads.stream()
        .filter(head ->
            height(head) >= returnedHeight
                || commits.entry(head).filter(it -> !isLocal(it)).isEmpty())
        .toList();
  }

  private long height(Cid block) {
    return commits.block(block).map(it -> it.delta().priority()).orElse(0L);
  }

  /**
   * Returns the head that this node has written, if all others are its own returned commits. A
   * write that has lost against another node's stays lost.
   */
  Optional<Cid> localHead(List<Cid> heads) {
    List<Cid> others =
        heads.stream()
            .filter(head -> commits.entry(head).filter(this::hasReturned).isEmpty())
            .toList();
    return heads.size() > 1 && others.size() == 1
        ? Optional.of(others.getFirst())
            .filter(head -> commits.entry(head).filter(this::isLocal).isPresent())
        : Optional.empty();
  }

  /**
   * Returns whether this node has made a commit and never lost it. If it has evicted the document
   * before the lost commits arrived, the commit has come back from a keeper with them.
   */
  private boolean isLocal(LogEntry entry) {
    return !(entry.origin() instanceof Origin.Remote)
        || (entry.kind() == LogEntry.Kind.RETURN && self.equals(entry.signer()));
  }

  /**
   * Returns whether a commit is this node's own. One that is unsigned, or signed by the same user
   * as {@code tip}, must have come with it.
   */
  private boolean hasReturned(LogEntry entry) {
    return !isLocal(entry)
        && (hasOwnSigner(entry)
            || ((entry.signer() == null || entry.signer().equals(tip.signer()))
                && entry.origin().equals(tip.origin())
                && entry.seq() <= tip.seq()));
  }

  /**
   * Returns this node's last write of a field, if a lost commit follows it or has displaced it in a
   * summary.
   */
  private Optional<Written> replaced(CommitReader.FieldHeads field, long restoredSeq) {
    long afterSeq = signers.size() > 1 && !self.equals(tip.signer()) ? 0 : restoredSeq;
    return summarized(field)
        .filter(write -> write.entry.seq() > afterSeq)
        .or(() -> followed(field.heads(), afterSeq));
  }

  /** Returns this node's last write of a field, if a summary has left only returned heads. */
  private Optional<Written> summarized(CommitReader.FieldHeads field) {
    String name = field.fieldName();
    Cid block = cut == null ? null : cut.displaced().get(name);
    LogEntry write = block == null ? null : commits.entry(block).orElse(null);
    if (block == null || write == null) {
      return Optional.empty();
    }
    boolean isLast =
        !new OwnCommits(commits).hasAny(composite, write.seq(), it -> it.fields().contains(name));
    boolean hasLost =
        field.heads().stream()
            .map(commits::entry)
            .allMatch(
                head -> head.filter(it -> hasReturned(it) && !hasSeen(it, write)).isPresent());
    return isLast && hasLost ? Optional.of(new Written(block, write)) : Optional.empty();
  }

  private Optional<Written> followed(List<Cid> heads, long afterSeq) {
    TreeMap<Long, Open> open = new TreeMap<>();
    heads.forEach(head -> add(open, head, List.of()));
    for (int i = 0; i < SEARCHED_MAX && !open.isEmpty() && open.lastKey() > afterSeq; i++) {
      Open newest = open.pollLastEntry().getValue();
      LogEntry entry = newest.written.entry;
      if (OwnCommits.isOwn(entry)) {
        return Optional.of(newest.written)
            .filter(it ->
                newest.children.stream()
                    .anyMatch(child -> isLost(child) && !hasSeen(child, entry)));
      }
      for (Cid parent : commits.block(newest.written.block).map(Block::heads).orElse(List.of())) {
        add(open, parent, List.of(entry));
      }
    }
    return Optional.empty();
  }

  /** A block that the search has reached, with the entries of the blocks that name it. */
  private record Open(Written written, List<LogEntry> children) {}

  private void add(Map<Long, Open> open, Cid block, List<LogEntry> children) {
    commits
        .entry(block)
        .ifPresent(entry ->
            open.computeIfAbsent(
                    entry.seq(), seq -> new Open(new Written(block, entry), new ArrayList<>()))
                .children
                .addAll(children));
  }

  /** A predecessor whose commit follows this node's signature has really received the write. */
  private boolean hasSeen(LogEntry later, LogEntry write) {
    return isInherited(later) && self.equals(write.signer()) && follows(later, write);
  }

  /**
   * Returns whether a replaced write is certainly later than all heads of its field. A write of an
   * earlier run may have been part of the restored copy. A write that follows returned commits may
   * be a repetition, which is as old as its original.
   */
  private boolean isLatest(LogEntry write, List<Cid> heads, long startSeq) {
    var own = new OwnCommits(commits);
    boolean isNew =
        write.seq() > startSeq
            && signers.stream().noneMatch(it -> own.hasReceived(cid(write), startSeq, it));
    return heads.stream()
        .map(commits::entry)
        .allMatch(head -> head.filter(it -> isInherited(it) || (isNew && isLost(it))).isPresent());
  }

  private boolean isLost(LogEntry entry) {
    return hasOwnSigner(entry) || follows(tip, entry);
  }

  private boolean isInherited(LogEntry entry) {
    return hasOwnSigner(entry) && !self.equals(entry.signer());
  }

  /** Returns whether this node, or a device that it replaces, has signed a commit. */
  private boolean hasOwnSigner(LogEntry entry) {
    String signer = entry.signer();
    return signer != null && signers.contains(signer);
  }

  private boolean follows(LogEntry later, LogEntry earlier) {
    return new OwnCommits(commits).contains(cid(later), earlier);
  }

  private static Cid cid(LogEntry entry) {
    return Objects.requireNonNull(entry.cid());
  }
}
