package io.defradb.replication.job.retention;

import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.db.policy.RetentionPolicy;
import io.defradb.db.retention.RetentionPeers;
import io.defradb.db.retention.keeper.Confirmation;
import io.defradb.db.retention.keeper.ConfirmationRequest;
import io.defradb.db.retention.policy.Forgotten;
import io.defradb.db.retention.policy.RetentionRecords;
import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.host.Host;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.gate.Members;
import io.defradb.replication.job.replicator.PushProgress;
import io.defradb.replication.job.replicator.Replicators;
import io.defradb.replication.protocol.keeper.KeeperClient;
import io.defradb.replication.protocol.topic.SubscribedTopics;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/**
 * Gives retention the responses of keepers, and the progress of replicators. Thread-safe.
 *
 * @param isRecovering tests whether a replicator's target may still return lost commits
 * @param restoredSeq see {@link RetentionPeers#restoredSeq}
 * @param recreatedKeys holds the created keys that this node may have written before
 * @param onPolicy is called when the keepers may have changed
 */
public record NetworkRetention(
    Host host,
    Database database,
    Replicators replicators,
    KeeperAudit keeperAudit,
    AbsentReaders absentReaders,
    Supplier<Members> members,
    Predicate<PeerId> isRecovering,
    ToLongFunction<Transaction> restoredSeq,
    BiFunction<Transaction, CollectionVersion, Optional<Hold>> recreatedKeys,
    Runnable onPolicy)
    implements RetentionPeers {

  @Override
  public void validate(List<String> keepers) {
    Set<PeerId> named = new HashSet<>(Set.of(host.id()));
    for (String keeper : keepers) {
      if (!named.add(KeeperClient.parse(keeper).id())) {
        throw new DefraException(
            ErrorCode.INVALID_ARGUMENT,
            "a keeper is named twice, or is this node itself",
            "Keeper",
            keeper);
      }
    }
  }

  /** Asks the connected keepers if they are enough, and otherwise all. */
  @Override
  public CompletionStage<Map<String, Confirmation>> confirm(
      RetentionPolicy policy, ConfirmationRequest request) {
    validate(policy.keepers()); // the policy may have been set while replication was not running
    List<String> connected =
        policy.keepers().stream().filter(new KeeperClient(host)::isConnected).toList();
    CompletionStage<Map<String, Confirmation>> all =
        CompletableFuture.completedFuture(new TreeMap<>());
    for (String name : connected.size() >= policy.quorum() ? connected : policy.keepers()) {
      PeerAddresses keeper = KeeperClient.parse(name);
      all =
          all.thenCombine(
              keeperAudit.confirmations().ask(keeper, request, true),
              (responses, response) -> {
                responses.put(keeper.id().toString(), response);
                return responses;
              });
    }
    return all;
  }

  @Override
  public int countConnected(RetentionPolicy policy) {
    try {
      return (int) policy.keepers().stream().filter(new KeeperClient(host)::isConnected).count();
    } catch (DefraException malformed) { // the status reports it
      return 0;
    }
  }

  @Override
  public String withNames(String message) {
    return members.get().withHubNames(message);
  }

  @Override
  public boolean keepRights(RetentionPolicy policy) {
    Members fleet = members.get();
    return !fleet.isHub(host.id())
        && !policy.keepers().isEmpty()
        && policy.keepers().stream().allMatch(it -> fleet.isHub(KeeperClient.parse(it).id()));
  }

  @Override
  public void announceRemoval() {
    keeperAudit.announceRemoval();
  }

  @Override
  public void audit() {
    onPolicy.run();
    keeperAudit.request();
  }

  @Override
  public CompletionStage<Void> audit(CollectionVersion collection, boolean areOthersNeeded) {
    return keeperAudit.update(collection, areOthersNeeded);
  }

  @Override
  public List<Hold> holds(Transaction transaction, CollectionVersion collection) {
    List<Hold> holds = new ArrayList<>();
    for (PeerId peer : replicators.awaitedPeers(transaction)) {
      var progress = new PushProgress(transaction, peer);
      progress
          .deliveredSeq(collection.collectionId())
          .ifPresent(seq ->
              holds.add(
                  new Hold(
                      seq,
                      progress.unconfirmed(),
                      "the peer "
                          + peer
                          + " has not acknowledged them"
                          + (host.isConnected(peer) ? "" : ", and is not connected"))));
    }
    recreatedKeys.apply(transaction, collection).ifPresent(holds::add);
    return holds;
  }

  @Override
  public Optional<String> absentReader(Transaction transaction, CollectionVersion collection) {
    return absentReaders.find(transaction, collection);
  }

  @Override
  public boolean awaitsLostCommits(Transaction transaction) {
    return replicators.awaitedPeers(transaction).stream().anyMatch(isRecovering);
  }

  @Override
  public long restoredSeq(Transaction transaction) {
    return restoredSeq.applyAsLong(transaction);
  }

  @Override
  public boolean subscribes(Transaction transaction, CollectionVersion collection) {
    return SubscribedTopics.collectionIds(transaction).contains(collection.collectionId());
  }

  @Override
  public void forget(Transaction transaction, CollectionVersion collection, List<DocId> docIds) {
    replicators.forgetDocuments(transaction, collection.collectionId(), docIds);
  }

  /**
   * Rejects a new replicator for a collection with cut histories, because its peer could never
   * complete them.
   *
   * @param names empty = all collections
   */
  public static void requireWholeHistories(
      Transaction transaction, PeerId peer, List<String> names) {
    Set<String> pushed = new PushProgress(transaction, peer).filters().keySet();
    for (CollectionVersion collection : transaction.catalog().active()) {
      String id = collection.collectionId();
      if ((names.isEmpty() || names.contains(collection.name()))
          && !pushed.contains(id)
          && transaction.markers().hasCuts(id)
          && new Forgotten(transaction, collection).hasCut()) {
        List<PeerId> keepers =
            new RetentionRecords(transaction, collection)
                .keepers().stream().map(name -> KeeperClient.parse(name).id()).toList();
        if (!keepers.contains(peer)) {
          throw new DefraException(
              ErrorCode.UNSUPPORTED,
              "retention has cut histories on this node, so a new peer cannot get its documents here: set the replicator on a keeper",
              "Collection",
              collection.name(),
              "Keepers",
              keepers);
        }
      }
    }
  }
}
