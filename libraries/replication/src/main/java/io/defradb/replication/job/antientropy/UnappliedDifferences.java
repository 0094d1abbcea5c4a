package io.defradb.replication.job.antientropy;

import io.defradb.db.Transaction;
import io.defradb.document.DocId;
import io.defradb.document.DocIds;
import io.defradb.multiformats.Cid;
import io.defradb.replication.DocumentDifference;
import io.defradb.replication.Problem;
import io.defradb.replication.gate.problem.CommitProblems;
import io.defradb.schema.CollectionVersion;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Finds the documents that differ between this node and a peer because only one of the nodes shows
 * a value that both have stored.
 */
record UnappliedDifferences(Transaction transaction, CollectionVersion collection) {
  /**
   * Adds these documents to those whose heads differ, and returns the first {@code max} by DocID.
   *
   * @param peerProblems the problems of the peer
   */
  List<DocumentDifference> add(
      List<DocumentDifference> differences, List<Problem> peerProblems, int max) {
    var all = new TreeMap<String, DocumentDifference>();
    differences.forEach(difference -> all.put(difference.docId(), difference));
    Set<List<String>> unappliedOnPeer = new HashSet<>();
    for (Problem problem : peerProblems) {
      unappliedOnPeer.add(List.of(problem.docId(), problem.field()));
      DocId docId = DocIds.parse(problem.docId());
      if (transaction.merger().unappliedFields(collection, docId).stream()
          .noneMatch(field -> field.field().equals(problem.field()))) {
        add(all, problem, "the peer");
      }
    }
    var problems = new CommitProblems(transaction, collection);
    int sizeMax = all.size() + max;
    transaction
        .merger()
        .scanUnappliedFields(
            collection,
            field -> {
              if (!unappliedOnPeer.contains(List.of(field.docId().text(), field.field()))) {
                add(all, problems.of(field), "this node");
              }
              return all.size() < sizeMax;
            });
    return all.values().stream().limit(max).toList();
  }

  private void add(Map<String, DocumentDifference> all, Problem problem, String node) {
    List<String> heads =
        transaction.commits().tip(collection, new DocId(problem.docId())).stream()
            .flatMap(tip -> tip.heads().stream())
            .map(Cid::toString)
            .toList();
    DocumentDifference known = all.get(problem.docId());
    if (known != null || !heads.isEmpty()) {
      all.put(
          problem.docId(),
          new DocumentDifference(
              collection.name(),
              problem.docId(),
              heads,
              known == null ? heads : known.there(),
              node + " does not show a change: " + problem.text()));
    }
  }
}
