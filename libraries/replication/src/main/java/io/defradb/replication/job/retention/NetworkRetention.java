package io.defradb.replication.job.retention;

import io.defradb.db.ConflictRetry;
import io.defradb.db.Database;
import io.defradb.db.LocalState.Space;
import io.defradb.db.Transaction;
import io.defradb.db.keeper.Confirmation;
import io.defradb.db.keeper.ConfirmationRequest;
import io.defradb.db.policy.RetentionPolicy;
import io.defradb.db.policy.RetentionRecords;
import io.defradb.db.retention.RetentionPeers;
import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.host.Host;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.logging.Loggers;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.job.replicator.PushProgress;
import io.defradb.replication.job.replicator.Replicators;
import io.defradb.replication.protocol.keeper.KeeperClient;
import io.defradb.replication.protocol.keeper.KeeperRequest;
import io.defradb.replication.protocol.keeper.KeeperRequest.ConfirmResponse;
import io.defradb.replication.protocol.topic.SubscribedTopics;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.slf4j.Logger;

/** Gives retention the responses of keepers, and the progress of replicators. Thread-safe. */
public record NetworkRetention(
    Host host, Database database, Replicators replicators, Executor workers)
    implements RetentionPeers {
  private static final Logger LOG = Loggers.get("net");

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
              ask(keeper, request),
              (responses, response) -> {
                responses.put(keeper.id().toString(), response);
                return responses;
              });
    }
    return all;
  }

  private CompletionStage<Confirmation> ask(PeerAddresses keeper, ConfirmationRequest request) {
    var offered = new BitSet();
    byte[] position;
    try (Transaction transaction = database.begin(true)) {
      position = transaction.local().get(Space.RETENTION, positionKey(keeper.id(), request));
      var progress = new PushProgress(transaction, keeper.id());
      for (int i = 0; i < request.claims().size() && !request.isPreview(); i++) {
        offered.set(
            i, progress.isUpdating(request.collectionId(), request.claims().get(i).docId()));
      }
    }
    return new KeeperClient(host)
        .send(
            keeper,
            new KeeperRequest.Confirm(
                request, position == null ? Bytes.EMPTY : Bytes.wrap(position), offered))
        .thenApplyAsync(
            in -> {
              ConfirmResponse response = ConfirmResponse.read(in, request.claims().size());
              if (response.isRestored() || !response.position().isEmpty()) {
                ConflictRetry.OWN.execute(() -> store(keeper.id(), request, response));
              }
              return response.confirmation();
            },
            workers)
        .exceptionally(failure -> Confirmation.refusal(KeeperClient.describe(failure)));
  }

  private void store(PeerId keeper, ConfirmationRequest request, ConfirmResponse response) {
    try (Transaction transaction = database.begin(false)) {
      transaction
          .local()
          .put(Space.RETENTION, positionKey(keeper, request), response.position().toArray());
      CollectionVersion collection =
          transaction.catalog().activeById(request.collectionId()).orElse(null);
      if (response.isRestored() && collection != null) {
        new RetentionRecords(transaction, collection)
            .setAlarm(
                "the keeper "
                    + keeper
                    + " was restored from an older copy, and may lack data that it had confirmed. `p2p compare` lists the documents; set the policy again to end this alarm");
        LOG.atError()
            .addKeyValue("Peer", keeper)
            .addKeyValue("Collection", collection.name())
            .log(
                "A keeper was restored from an older copy, and may lack data that this node has removed");
      }
      transaction.commit();
    } catch (DefraException failure) {
      if (failure.code() != ErrorCode.STORAGE_FULL) { // only this confirmation can free the disk
        throw failure;
      }
    }
  }

  private static byte[] positionKey(PeerId keeper, ConfirmationRequest request) {
    return Bytes.utf8("l" + keeper + request.collectionId()).toArray();
  }

  @Override
  public List<Hold> holds(Transaction transaction, CollectionVersion collection) {
    List<Hold> holds = new ArrayList<>();
    for (PeerId peer : replicators.awaitedPeers(transaction)) {
      var progress = new PushProgress(transaction, peer);
      progress
          .deliveredSeq(collection.collectionId())
          .ifPresent(
              seq ->
                  holds.add(
                      new Hold(
                          seq,
                          progress.unconfirmed(),
                          "the peer "
                              + peer
                              + " has not acknowledged them"
                              + (host.isConnected(peer) ? "" : ", and is not connected"))));
    }
    return holds;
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
          && new RetentionRecords(transaction, collection).get(RetentionRecords.Figure.CUT_COMMITS)
              > 0) {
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
