package io.defradb.replication.gate.changes;

import io.defradb.acp.Principal;
import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.db.log.LogReader;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.gate.PeerView;
import io.defradb.replication.gate.Views;
import io.defradb.replication.gate.pacing.FlowGroup;
import io.defradb.replication.gate.pacing.FlowPacer;
import java.time.Duration;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Reads the responses of the pull protocol from the store, each from one snapshot. Thread-safe.
 *
 * @param instance differs for each run of each node
 */
record PageReader(
    Database database, Views views, FlowPacer pacer, InstantSource clock, Bytes instance) {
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
      PullRequest.Changes request,
      Bytes after,
      OwnCommits omitted) {
    try (Transaction transaction = database.begin(true)) {
      var selection =
          new PageSelection(
              views.of(transaction, peer, principal), views.scopes(), request.selections());
      LogReader log = transaction.log();
      List<String> ids =
          request.selections().stream()
              .map(PullRequest.Selection::collectionId)
              .distinct()
              .toList();
      PageStart start =
          PageStart.of(transaction, selection, ids, after, request.elsewhere(), clock.instant());
      Map<String, PullPosition.Progress> progress = new LinkedHashMap<>();
      ids.forEach(id -> progress.put(id, start.progress().get(progress.size())));
      boolean isResumed = start.kind() == PullPage.Start.RESUMED;
      var plan =
          new PagePlan(transaction, selection, progress, isResumed ? omitted : OwnCommits.NONE);
      for (FlowGroup group : pacer.groups(peer, ids, transaction.catalog(), after.hashCode())) {
        pacer.selected(peer, group, plan.add(group));
      }
      var next = PullPosition.of(selection.hash(), List.copyOf(progress.values()), log, instance);
      long newest = log.newestSeq();
      boolean isMore =
          progress.values().stream().anyMatch(one -> one.next() != null || one.seq() < newest);
      return new Paced(
          new PullPage(start.kind(), next.encode(), isMore, selection.parts()),
          isResumed ? plan.pause() : Duration.ZERO,
          selection.followed());
    }
  }
}
