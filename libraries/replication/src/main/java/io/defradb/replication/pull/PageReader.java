package io.defradb.replication.pull;

import io.defradb.acp.Principal;
import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.db.log.LogEntry;
import io.defradb.db.log.LogReader;
import io.defradb.document.DocId;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.LogPosition;
import io.defradb.replication.LoggedCollection;
import io.defradb.replication.Sharing;
import io.defradb.replication.digest.ChainHeads;
import io.defradb.replication.replicator.FilterCompiler;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads the responses of the pull protocol from the store, each from one snapshot. Thread-safe. */
public record PageReader(Database database, Sharing sharing, FilterCompiler compiler) {
  /** Returns whether the response depends on the identity of the client. */
  boolean isProtected(PullRequest request) {
    try (Transaction transaction = database.begin(true)) {
      return request.selections().stream()
          .flatMap(next -> transaction.catalog().activeById(next.collectionId()).stream())
          .anyMatch(collection -> collection.policy() != null);
    }
  }

  List<ChainHeads> heads(PeerId peer, Principal principal, PullRequest.Heads request) {
    try (Transaction transaction = database.begin(true)) {
      ListedCollection list =
          new PageSelection(this, transaction, peer, principal, request.selections())
              .list(request.collectionId());
      return list == null ? List.of() : list.headsOf(request.docIds());
    }
  }

  PullPage changes(
      PeerId peer, Principal principal, List<PullRequest.Selection> selections, Bytes after) {
    try (Transaction transaction = database.begin(true)) {
      var selection = new PageSelection(this, transaction, peer, principal, selections);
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
      var budget = new PageBudget();
      position = addExisting(selection, selections, position, budget);
      long seq = addChanged(transaction, selection, LogPosition.seq(position.log(), log), budget);
      var next =
          new PullPosition(
              position.selection(),
              LogPosition.after(seq, log),
              position.collection(),
              position.next());
      boolean isMore = next.collection() < selections.size() || seq < log.newestSeq();
      return new PullPage(start, next.encode(), isMore, selection.parts());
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

  private static PullPosition addExisting(
      PageSelection selection,
      List<PullRequest.Selection> selections,
      PullPosition position,
      PageBudget budget) {
    DocId from = position.next();
    for (int i = position.collection(); i < selections.size(); i++) {
      ListedCollection list = selection.list(selections.get(i).collectionId());
      DocId unexamined = list == null ? null : list.addExisting(from, budget);
      if (unexamined != null) {
        return new PullPosition(position.selection(), position.log(), i, unexamined);
      }
      from = ChainHeads.COLLECTION;
    }
    return new PullPosition(position.selection(), position.log(), selections.size(), from);
  }

  /** Returns the sequence number of the last entry that was examined. */
  private static long addChanged(
      Transaction transaction, PageSelection selection, long after, PageBudget budget) {
    long seq = after;
    try (LogReader.Entries entries = transaction.log().after(after)) {
      for (LogEntry entry = entries.next();
          entry != null && budget.tryExamine();
          entry = entries.next()) {
        seq = entry.seq();
        ListedCollection list = selection.list(LoggedCollection.id(transaction, entry));
        if (list != null) {
          list.addChanged(entry, budget);
        }
      }
    }
    return seq;
  }
}
