package io.defradb.replication.gate.changes;

import io.defradb.acp.Principal;
import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.db.log.LogReader;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.LogPosition;
import io.defradb.replication.gate.PeerView;
import io.defradb.replication.gate.Views;
import io.defradb.replication.gate.digest.ChainHeads;
import io.defradb.replication.gate.pacing.FlowGroup;
import io.defradb.replication.gate.pacing.FlowPacer;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Reads the responses of the pull protocol from the store, each from one snapshot. Thread-safe. */
record PageReader(Database database, Views views, FlowPacer pacer) {
  /**
   * A page that was read.
   *
   * @param pause time for which only rate limits keep the page empty; otherwise zero
   */
  record Paced(PullPage page, Duration pause, List<Poll.Followed> followed) {}

  /** Returns whether the response depends on the identity of the client. */
  static boolean isProtected(Transaction transaction, PullRequest request) {
    return request.selections().stream()
        .flatMap(next -> transaction.catalog().activeById(next.collectionId()).stream())
        .anyMatch(collection -> collection.policy() != null);
  }

  HeadsResult heads(PeerView view, PullRequest.Heads request) {
    ListedCollection list =
        new PageSelection(view, views.scopes(), request.selections()).list(request.collectionId());
    return list == null ? HeadsResult.EMPTY : list.headsOf(request.docIds());
  }

  Paced changes(
      PeerId peer,
      Principal principal,
      List<PullRequest.Selection> selections,
      Bytes after,
      OwnCommits omitted) {
    try (Transaction transaction = database.begin(true)) {
      var selection =
          new PageSelection(views.of(transaction, peer, principal), views.scopes(), selections);
      LogReader log = transaction.log();
      PullPosition position = PullPosition.decode(after);
      PullPage.Start start = start(position, selection.hash(), log);
      if (position == null || start != PullPage.Start.RESUMED) {
        position =
            new PullPosition(
                selection.hash(),
                LogPosition.after(log.newestSeq(), log),
                0,
                ChainHeads.COLLECTION);
      }
      List<String> ids =
          selections.stream().map(PullRequest.Selection::collectionId).distinct().toList();
      List<PullPosition.Progress> before =
          position.progress(ids.size(), LogPosition.seq(position.log(), log));
      Map<String, PullPosition.Progress> progress = new LinkedHashMap<>();
      ids.forEach(id -> progress.put(id, before.get(progress.size())));
      var plan = new PagePlan(transaction, selection, progress, omitted);
      for (FlowGroup group : pacer.groups(peer, ids, transaction.catalog(), after.hashCode())) {
        pacer.selected(peer, group, plan.add(group));
      }
      var next = PullPosition.of(position.selection(), List.copyOf(progress.values()), log);
      long newest = log.newestSeq();
      boolean isMore =
          progress.values().stream().anyMatch(one -> one.next() != null || one.seq() < newest);
      return new Paced(
          new PullPage(start, next.encode(), isMore, selection.parts()),
          start == PullPage.Start.RESUMED ? plan.pause() : Duration.ZERO,
          selection.followed());
    }
  }

  private static PullPage.Start start(
      @Nullable PullPosition position, Bytes selection, LogReader log) {
    if (position == null) {
      return PullPage.Start.NEW_SELECTION;
    }
    if (!position.log().isEmpty() && LogPosition.seq(position.log(), log) == 0) {
      return PullPage.Start.NEW_LOG;
    }
    return position.selection().equals(selection)
        ? PullPage.Start.RESUMED
        : PullPage.Start.NEW_SELECTION;
  }
}
