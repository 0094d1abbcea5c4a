package io.defradb.db.retention;

import io.defradb.db.Transaction;
import io.defradb.db.local.RecordKind;
import io.defradb.db.policy.RetentionPolicy;
import io.defradb.db.retention.keeper.Confirmation;
import io.defradb.db.retention.keeper.ConfirmationRequest;
import io.defradb.document.DocId;
import io.defradb.schema.CollectionVersion;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * What retention needs to know of other nodes. The defaults are those of a database whose
 * replication is not running. Thread-safe.
 */
public interface RetentionPeers {
  /** Reaches no peer. */
  RetentionPeers NONE = new RetentionPeers() {};

  /**
   * The data that a reader of the log still needs.
   *
   * @param afterSeq it needs all later entries
   * @param docIds it also needs these documents
   * @param reason names the reader, for the operator
   */
  record Hold(long afterSeq, Set<String> docIds, String reason) {}

  /**
   * Throws INVALID_ARGUMENT if the names of keepers are malformed, repeat a node, or name this
   * node.
   */
  default void validate(List<String> keepers) {}

  /**
   * Returns the responses of a policy's keepers, by their names. Never fails and does not block.
   */
  default CompletionStage<Map<String, Confirmation>> confirm(
      RetentionPolicy policy, ConfirmationRequest request) {
    return CompletableFuture.completedFuture(
        Map.of(
            policy.keepers().getFirst(),
            Confirmation.refusal("replication is not running on this node")));
  }

  /** Returns the number of a policy's keepers that are connected. */
  default int countConnected(RetentionPolicy policy) {
    return 0;
  }

  /** Returns whether as many keepers are connected as a policy needs. */
  default boolean hasQuorum(RetentionPolicy policy) {
    return countConnected(policy) >= policy.quorum();
  }

  /** Replaces the addresses and peer IDs in a message with names, as far as the peers have any. */
  default String withNames(String message) {
    return message;
  }

  /**
   * Returns whether the keepers of a policy decide about the rights of documents, and this node
   * closes a document that returns without them.
   */
  default boolean keepRights(RetentionPolicy policy) {
    return false;
  }

  /** Returns what the replicators have not delivered of a collection. */
  default List<Hold> holds(Transaction transaction, CollectionVersion collection) {
    return !RecordKind.REPLICATOR.exists(transaction.local())
        ? List.of()
        : List.of(
            new Hold(0, Set.of(), "this node has replicators, and replication is not running"));
  }

  /** Returns the name of an offline device that can get changes of a collection only here. */
  default Optional<String> absentReader(Transaction transaction, CollectionVersion collection) {
    return Optional.empty();
  }

  /**
   * Returns whether commits may still return that this node has lost by a restore. A later write
   * that loses against them is then repeated, which needs its document.
   */
  default boolean awaitsLostCommits(Transaction transaction) {
    return false;
  }

  /** Returns the log position up to which own writes precede all commits that may be lost. */
  default long restoredSeq(Transaction transaction) {
    return 0;
  }

  /**
   * Returns whether this node may compare the whole collection with its peers, to fetch what it
   * lacks.
   */
  default boolean subscribes(Transaction transaction, CollectionVersion collection) {
    return RecordKind.SUBSCRIBED_COLLECTION.exists(transaction.local());
  }

  /** Deletes what replication has stored about documents that are removed. */
  default void forget(Transaction transaction, CollectionVersion collection, List<DocId> docIds) {}

  /** Tells the connected peers that this node has removed confirmed documents. Does not block. */
  default void announceRemoval() {}

  /** Requests the {@link EvictionAudit}s that are due. Does not block. */
  default void audit() {}

  /** See {@link Retention#audit}. */
  default CompletionStage<Void> audit(CollectionVersion collection, boolean areOthersNeeded) {
    return CompletableFuture.completedFuture(null);
  }
}
