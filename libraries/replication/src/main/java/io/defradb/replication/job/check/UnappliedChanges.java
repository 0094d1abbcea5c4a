package io.defradb.replication.job.check;

import io.defradb.db.CommitReader;
import io.defradb.db.Transaction;
import io.defradb.db.account.Notice;
import io.defradb.db.account.OwnCommits;
import io.defradb.db.log.Conflict;
import io.defradb.document.DocId;
import io.defradb.document.DocIds;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Cid;
import io.defradb.replication.CheckReport.Finding;
import io.defradb.replication.CheckReport.Kind;
import io.defradb.replication.CheckReport.Side;
import io.defradb.replication.Problem;
import io.defradb.replication.gate.problem.CommitProblems;
import io.defradb.replication.gate.problem.MissingFieldKeys;
import io.defradb.schema.CollectionVersion;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Finds the documents that differ between this node and a peer because only one of the nodes shows
 * a value that both have stored.
 *
 * @param isOnHub whether this node should have the keys of all protected values
 */
record UnappliedChanges(Transaction transaction, CollectionVersion collection, boolean isOnHub) {
  private static final int DOCUMENTS_MAX = 100_000;

  /**
   * Returns the findings by DocID. They assume that the peer has this node's heads.
   *
   * @param peerProblems the problems of the peer
   * @param isCompared selects the documents
   */
  Map<String, Finding> find(List<Problem> peerProblems, Predicate<DocId> isCompared) {
    Map<String, Finding> all = new TreeMap<>();
    Set<List<String>> unappliedOnPeer = new HashSet<>();
    for (Problem problem : peerProblems) {
      unappliedOnPeer.add(List.of(problem.docId(), problem.field()));
      DocId docId = DocIds.parse(problem.docId());
      if (isCompared.test(docId)
          && transaction.merger().unappliedFields(collection, docId).stream()
              .noneMatch(field -> field.field().equals(problem.field()))) {
        add(all, problem, Side.THERE);
      }
    }

    if (isOnHub) {
      MissingFieldKeys.of(transaction, collection).stream()
          .filter(problem -> isCompared.test(new DocId(problem.docId())))
          .forEach(problem -> add(all, problem, Side.HERE));
    }
    var problems = new CommitProblems(transaction, collection);
    problems.scan(field -> {
      if (!unappliedOnPeer.contains(List.of(field.docId().text(), field.field()))
          && isCompared.test(field.docId())) {
        add(all, problems.of(field), Side.HERE);
      }
      return all.size() < DOCUMENTS_MAX;
    });
    return all;
  }

  /**
   * Returns whether a received change has lost against an own commit that the peer will not get.
   *
   * @param shared the heads that the peer has
   */
  boolean areHiddenByOwn(DocId docId, List<Cid> shared, PeerId peer) {
    var problems = new CommitProblems(transaction, collection);
    CommitReader commits = transaction.commits();
    Stream<Cid> deletions =
        shared.stream()
            .filter(head -> commits.entry(head).filter(it -> !OwnCommits.isOwn(it)).isPresent())
            .flatMap(head -> problems.of(docId, head, peer).stream())
            .filter(it -> it.cause() == Notice.DELETED_AT_PEER && !it.commit().isEmpty())
            .map(it -> Cid.fromText(it.commit()));
    return Stream.concat(deletions, winnersOfFields(docId))
        .flatMap(winner -> commits.entry(winner).stream())
        .anyMatch(winner -> OwnCommits.isOwn(winner) && !shared.contains(winner.cid()));
  }

  /**
   * Returns whether a received change has lost against a commit that the peer lacks.
   *
   * @param theirs the peer's heads, which this node has
   */
  boolean areHiddenByUnreturned(DocId docId, List<Cid> theirs) {
    var history = new OwnCommits(transaction.commits());
    return winnersOfFields(docId)
        .flatMap(winner -> transaction.commits().entry(winner).stream())
        .anyMatch(winner -> theirs.stream().noneMatch(head -> history.contains(head, winner)));
  }

  /** Returns the commits against which the last received value of a field has lost. */
  private Stream<Cid> winnersOfFields(DocId docId) {
    CommitReader commits = transaction.commits();
    return commits.heads(docId).stream()
        .flatMap(document -> document.fields().stream())
        .flatMap(field ->
            field.heads().stream()
                .flatMap(block -> commits.entry(block).stream())
                .filter(entry -> !OwnCommits.isOwn(entry))
                .flatMap(entry -> entry.conflicts().stream())
                .filter(conflict -> conflict.field().equals(field.fieldName())))
        .filter(conflict -> !conflict.isWon() && !collection.isSecret(conflict.field()))
        .map(Conflict::other);
  }

  private void add(Map<String, Finding> all, Problem problem, Side side) {
    List<String> heads =
        transaction.commits().tip(collection, new DocId(problem.docId())).stream()
            .flatMap(tip -> tip.heads().stream())
            .map(Cid::toString)
            .toList();
    if (!heads.isEmpty()) {
      all.put(
          problem.docId(),
          new Finding(Kind.UNAPPLIED, problem.docId(), side, heads, heads, problem.text()));
    }
  }

  /** Returns an unapplied change with the heads that a comparison has found on the peer. */
  static Finding withHeads(Finding unapplied, List<String> there) {
    return new Finding(
        unapplied.kind(),
        unapplied.docId(),
        unapplied.lacking(),
        unapplied.here(),
        there,
        unapplied.detail());
  }
}
