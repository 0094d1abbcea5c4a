package io.defradb.replication.gate.problem;

import io.defradb.acp.Principal;
import io.defradb.dag.Block;
import io.defradb.db.CommitReader;
import io.defradb.db.Transaction;
import io.defradb.db.account.Notice;
import io.defradb.db.secret.FieldKeys;
import io.defradb.multiformats.Cid;
import io.defradb.replication.Problem;
import io.defradb.schema.CollectionVersion;
import java.util.List;
import java.util.Optional;

/**
 * Finds the protected fields that show null, because this node lacks the key of their current
 * value. That is a fault only on a hub, which obtains every key. A restored hub can get its commits
 * back from a device that never had their keys.
 */
public final class MissingFieldKeys {
  private static final int EXAMINED_MAX = 10_000;

  private MissingFieldKeys() {}

  public static List<Problem> of(Transaction transaction, CollectionVersion collection) {
    if (collection.fieldPolicies().isEmpty()) {
      return List.of();
    }
    return FieldKeys.of(transaction, collection).missingAfter(null, EXAMINED_MAX).stream()
        .filter(key ->
            transaction.documents(Principal.NODE).get(collection, key.docId(), false).isPresent())
        .flatMap(key ->
            currentBlock(transaction.commits(), key)
                .map(block -> problem(collection, key, block))
                .stream())
        .toList();
  }

  /** Returns the block that a key opens, unless a later value has replaced it. */
  private static Optional<Cid> currentBlock(CommitReader commits, FieldKeys.Missing key) {
    List<Cid> heads =
        commits.heads(key.docId()).stream()
            .flatMap(document -> document.fields().stream())
            .filter(field -> field.fieldName().equals(key.field()))
            .flatMap(field -> field.heads().stream())
            .toList();
    long highest = heads.stream().mapToLong(head -> priority(commits, head)).max().orElse(0);
    return heads.stream()
        .filter(head -> priority(commits, head) == highest)
        .filter(head -> commits.block(head).map(Block::encryption).equals(Optional.of(key.key())))
        .findFirst();
  }

  private static long priority(CommitReader commits, Cid head) {
    return commits.block(head).map(block -> block.delta().priority()).orElse(0L);
  }

  private static Problem problem(CollectionVersion collection, FieldKeys.Missing key, Cid block) {
    return new Problem(
        Notice.MISSING_KEY,
        collection.name(),
        key.docId().text(),
        key.field(),
        block.toString(),
        "the hub lacks the key of this protected value, and shows null. Start a member that has"
            + " the value, or write the value again");
  }
}
