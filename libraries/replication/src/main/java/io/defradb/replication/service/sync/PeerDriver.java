package io.defradb.replication.service.sync;

import io.defradb.db.Transaction;
import io.defradb.db.account.Account;
import io.defradb.db.account.Notice;
import io.defradb.document.DocId;
import io.defradb.embedded.sync.SyncProblem;
import io.defradb.embedded.sync.SyncStatus;
import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.Problem;
import io.defradb.replication.job.account.Destinations;
import io.defradb.replication.job.follow.PeerProblems;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;

/** Syncs with the peers that the application names, and with those that connect. */
final class PeerDriver extends SyncDriver {
  private final SyncContext context;
  private final PeerLinks links;

  PeerDriver(SyncContext context, List<Multiaddr> peers) {
    super(context.links(), Destinations.EXPECTED_BY_SYNC);
    this.context = context;
    this.links = new PeerLinks(context, peers);
    // The account stores its progress also if the start fails, and needs the filters for that.
    context.links().accounting().follow(transaction -> Optional.of(destinations()));
  }

  /** Local peers pull by themselves, so only the named peers are destinations. */
  private Destinations destinations() {
    return new Destinations(
        Destinations.Kind.SYNC,
        context.settings().pushed(),
        Set.copyOf(context.settings().collections()),
        links.all().stream()
            .filter(link -> link.role.isNamed())
            .map(link -> Optional.ofNullable(link.role.id()))
            .toList());
  }

  void start() {
    links.start();
  }

  @Override
  protected SyncStatus readStatus() {
    Account account = context.links().accounting().read();
    long pending = account.unconfirmed();
    boolean isCaughtUp = true;
    Set<String> peers = new TreeSet<>();
    List<SyncProblem> problems = new ArrayList<>();
    List<SyncProblem> warnings = new ArrayList<>();
    for (PeerLink link : links.all()) {
      LinkState.Report report = link.state.report();
      if (!report.unmerged().isEmpty()) {
        pending = Math.max(pending, countWith(link, report.unmerged()));
      }
      isCaughtUp &= report.isCaughtUp() && !isRecovering(link);
      PeerId peer = link.role.id();
      String refusal = peer == null ? null : links.refusal(peer).orElse(null);
      if (refusal != null) { // the link's other problems follow from it
        peers.add(String.valueOf(peer));
        problems.add(link.state.problems.of(Notice.NOT_ADMITTED, "", "", refusal));
        continue;
      }
      problems.addAll(report.problems());
      warnings.addAll(report.warnings());
      if (peer != null && link.isConnected()) {
        peers.add(peer.toString());
        for (Problem problem : context.links().pushProblems(peer)) {
          if (problem.cause().isHarmless()) {
            warnings.add(link.state.problems.of(problem));
          } else if (account.unconfirmed() > 0 && problem.cause() != Notice.UNREACHABLE) {
            problems.add(link.state.problems.of(problem));
          }
        }
      }
    }
    warnings.addAll(rejectedPeers());
    return status(account, pending, List.copyOf(peers), isCaughtUp, problems, warnings);
  }

  /** Returns a warning for each connected peer that the application has not admitted. */
  private List<SyncProblem> rejectedPeers() {
    return context.admitted().refusals().remedies().entrySet().stream()
        .filter(it -> context.links().host().isConnected(it.getKey()))
        .filter(it -> !context.admitted().rules().isAdmitted(it.getKey()))
        .map(it ->
            new PeerProblems(it.getKey().toString())
                .of(
                    Notice.NOT_ADMITTED,
                    "",
                    "",
                    "this database has not admitted the peer. If you trust it, " + it.getValue()))
        .toList();
  }

  /** Counts a link's backlog together with documents that its peer has only acknowledged. */
  private int countWith(PeerLink link, Set<DocId> unmerged) {
    try (Transaction transaction = context.database().begin(true)) {
      Set<DocId> all = context.backlog(transaction, link.role.id()).find(SyncStatus.PENDING_MAX);
      all.addAll(unmerged);
      return all.size();
    }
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
    if (!isPushed(link, lastSeq)) {
      return false;
    }
    if (round == null) {
      rounds.put(link, link.state.requestRound());
    }
    return isPulled && !isRecovering(link);
  }

  private boolean isRecovering(PeerLink link) {
    PeerId peer = link.role.id();
    return peer != null && link.isConnected() && context.links().isRecoveringFrom(peer);
  }

  private boolean isPushed(PeerLink link, long lastSeq) {
    return !link.role.isNamed()
        || context
            .database()
            .read(transaction -> context.backlog(transaction, link.role.id()).isDone(lastSeq));
  }

  @Override
  @SuppressWarnings("UnsynchronizedOverridesSynchronized") // the status stays readable meanwhile
  public void close() {
    links.close();
    super.close();
  }
}
