package io.defradb.replication.service.sync;

import io.defradb.document.DocId;
import io.defradb.embedded.sync.SyncProblem;
import io.defradb.embedded.sync.SyncStatus;
import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.Problem;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;

/** Syncs with the peers that the application names, and with those that connect. */
final class PeerDriver extends SyncDriver {
  private final SyncContext context;
  private final PeerLinks links;

  PeerDriver(SyncContext context, List<Multiaddr> peers) {
    this.context = context;
    this.links = new PeerLinks(context, peers);
  }

  void start() {
    links.start();
  }

  @Override
  protected SyncStatus readStatus() {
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

  /**
   * For each link it waits for the pushes, and then for a round of pulls, which also shows whether
   * the peer has lost pushes.
   */
  @Override
  protected BooleanSupplier beginWait() {
    long lastSeq =
        whileOpen(() -> context.database().read(transaction -> transaction.log().newestSeq()));
    Map<PeerLink, Long> rounds = new HashMap<>();
    links.update();
    links.all().stream()
        .filter(link -> !link.state.report().problems().isEmpty())
        .forEach(link -> link.state.requestRound());
    return () -> {
      List<PeerLink> all = links.all();
      return !all.isEmpty() && all.stream().allMatch(link -> advance(link, lastSeq, rounds));
    };
  }

  /**
   * Requests the link's round once its pushes are acknowledged, and returns whether it is synced.
   */
  private boolean advance(PeerLink link, long lastSeq, Map<PeerLink, Long> rounds) {
    Long round = rounds.get(link);
    boolean isPulled =
        round != null && link.state.isCompleted(round) && link.state.report().problems().isEmpty();
    if (!backlog(link, lastSeq, 1).isEmpty()) {
      return false;
    }
    if (round == null) {
      rounds.put(link, link.state.requestRound());
    }
    return isPulled;
  }

  private Set<DocId> backlog(PeerLink link, long lastSeq, int max) {
    return link.role.isNamed()
        ? context
            .database()
            .read(transaction -> context.backlog(transaction, link.role.id()).find(lastSeq, max))
        : Set.of();
  }

  @Override
  @SuppressWarnings("UnsynchronizedOverridesSynchronized") // the status stays readable meanwhile
  public void close() {
    links.close();
    super.close();
  }
}
