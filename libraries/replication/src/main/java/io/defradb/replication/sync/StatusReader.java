package io.defradb.replication.sync;

import io.defradb.document.DocId;
import io.defradb.embedded.sync.SyncProblem;
import io.defradb.embedded.sync.SyncStatus;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.Problem;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Computes the status of a sync from its links and the store. Thread-safe. */
final class StatusReader {
  private final SyncContext context;
  private final PeerLinks links;
  private @Nullable SyncStatus closed;

  StatusReader(SyncContext context, PeerLinks links) {
    this.context = context;
    this.links = links;
  }

  synchronized SyncStatus read() {
    if (closed != null) {
      return closed;
    }
    int pending = 0;
    boolean isCaughtUp = true;
    Set<String> peers = new TreeSet<>();
    List<SyncProblem> problems = new ArrayList<>();
    List<SyncProblem> warnings = new ArrayList<>();
    for (PeerLink link : links.all()) {
      LinkState.Report report = link.state.report();
      Set<DocId> backlog = new HashSet<>(backlog(link, Long.MAX_VALUE, SyncStatus.PENDING_MAX));
      backlog.addAll(report.unmerged());
      pending = Math.max(pending, Math.min(backlog.size(), SyncStatus.PENDING_MAX));
      isCaughtUp &= report.isCaughtUp();
      problems.addAll(report.problems());
      warnings.addAll(report.warnings());
      PeerId peer = link.role.id();
      if (peer != null && link.isConnected()) {
        peers.add(peer.toString());
        for (Problem problem : context.links().pushProblems(peer)) {
          if (problem.cause().effect() == Problem.Effect.WARNING) {
            warnings.add(link.state.problems.of(problem));
          } else if (!backlog.isEmpty() && problem.cause() != Problem.Cause.UNREACHABLE) {
            problems.add(link.state.problems.of(problem));
          }
        }
      }
    }
    return new SyncStatus(
        state(!peers.isEmpty(), problems, isCaughtUp && pending == 0),
        pending,
        List.copyOf(peers),
        problems,
        warnings);
  }

  private static SyncStatus.State state(
      boolean isConnected, List<SyncProblem> problems, boolean isComplete) {
    if (!isConnected) {
      return SyncStatus.State.OFFLINE;
    }
    if (!problems.isEmpty()) {
      return SyncStatus.State.FAILING;
    }
    return isComplete ? SyncStatus.State.SYNCED : SyncStatus.State.SYNCING;
  }

  /** Returns the sequence number of the last change. Throws if the sync is closed. */
  synchronized long lastSeq() {
    if (closed != null) {
      throw new IllegalStateException("the sync is closed");
    }
    return context.read(transaction -> transaction.log().newestSeq());
  }

  /** Returns whether the peer of a link has acknowledged all changes up to a sequence number. */
  synchronized boolean isPushed(PeerLink link, long lastSeq) {
    return closed == null && backlog(link, lastSeq, 1).isEmpty();
  }

  private Set<DocId> backlog(PeerLink link, long lastSeq, int max) {
    return link.role.isNamed()
        ? context.read(
            transaction -> context.backlog(transaction, link.role.id()).find(lastSeq, max))
        : Set.of();
  }

  /** Computes the final status. The store is not read afterwards. */
  synchronized void close() {
    int pending = 0;
    try {
      pending = read().pending();
    } finally {
      closed = new SyncStatus(SyncStatus.State.CLOSED, pending, List.of(), List.of(), List.of());
    }
  }
}
