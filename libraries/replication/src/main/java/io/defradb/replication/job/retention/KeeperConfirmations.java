package io.defradb.replication.job.retention;

import io.defradb.db.ConflictRetry;
import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.db.local.Codec;
import io.defradb.db.local.LocalTable;
import io.defradb.db.local.RecordKind;
import io.defradb.db.retention.keeper.Confirmation;
import io.defradb.db.retention.keeper.ConfirmationRequest;
import io.defradb.db.retention.policy.RetentionRecords;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.host.Host;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.logging.Loggers;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.job.replicator.PushProgress;
import io.defradb.replication.protocol.keeper.KeeperClient;
import io.defradb.replication.protocol.keeper.KeeperRequest;
import io.defradb.replication.protocol.keeper.KeeperRequest.ConfirmResponse;
import io.defradb.schema.CollectionVersion;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.slf4j.Logger;

/**
 * Asks one keeper for confirmations. It stores the end of the keeper's log with each, and so
 * notices when the keeper has lost what it had confirmed. Its methods read the store. Thread-safe.
 *
 * @param onVoid runs after confirmations have become void
 */
record KeeperConfirmations(Host host, Database database, Executor workers, Runnable onVoid) {
  private static final Logger LOG = Loggers.get("net");

  /** By the peer ID and the collection ID, without a separator. */
  private static final LocalTable<String, Bytes> POSITIONS =
      LocalTable.of(RecordKind.KEEPER_POSITION, Codec.UTF8, Codec.BYTES);

  /** Returns whether a keeper has confirmed anything of a collection. */
  static boolean hasConfirmed(Transaction transaction, PeerId keeper, String collectionId) {
    return !position(transaction, keeper, collectionId).isEmpty();
  }

  /**
   * Returns the keeper's response. Never fails.
   *
   * @param areStored whether this node has the claimed states, so that the keeper may fetch them
   */
  CompletionStage<Confirmation> ask(
      PeerAddresses keeper, ConfirmationRequest request, boolean areStored) {
    var offered = new BitSet();
    Bytes position;
    try (Transaction transaction = database.begin(true)) {
      position = position(transaction, keeper.id(), request.collectionId());
      var progress = new PushProgress(transaction, keeper.id());
      for (int i = 0; i < request.claims().size() && areStored && !request.isPreview(); i++) {
        offered.set(
            i, progress.isUpdating(request.collectionId(), request.claims().get(i).docId()));
      }
    }
    return new KeeperClient(host)
        .send(keeper, new KeeperRequest.Confirm(request, position, offered))
        .thenApplyAsync(
            in -> {
              ConfirmResponse response = ConfirmResponse.read(in, request.claims().size());
              if (response.isRestored() || !response.position().isEmpty()) {
                ConflictRetry.OWN.execute(
                    () -> store(keeper.id(), request.collectionId(), response));
              }
              return response.confirmation();
            },
            workers)
        .exceptionally(failure -> Confirmation.refusal(KeeperClient.describe(failure)));
  }

  private void store(PeerId keeper, String collectionId, ConfirmResponse response) {
    try (Transaction transaction = database.begin(false)) {
      POSITIONS.put(transaction.local(), keeper + collectionId, response.position());
      CollectionVersion collection = transaction.catalog().activeById(collectionId).orElse(null);
      if (response.isRestored() && collection != null) {
        var records = new RetentionRecords(transaction, collection);
        records.voidConfirmations("the keeper " + keeper + " has lost what it had confirmed");
        records.noteFailedKeepers(List.of(keeper.toString()));
        transaction.afterCommit(() -> {
          LOG.atWarn()
              .addKeyValue("Peer", keeper)
              .addKeyValue("Collection", collection.name())
              .log(
                  "A keeper was restored from an older copy or has removed the collection's documents, so the evicted documents are confirmed again");
          onVoid.run();
        });
      }
      transaction.commit();
    } catch (DefraException failure) {
      if (failure.code() != ErrorCode.STORAGE_FULL) { // only this confirmation can free the disk
        throw failure;
      }
    }
  }

  private static Bytes position(Transaction transaction, PeerId keeper, String collectionId) {
    return POSITIONS.get(transaction.local(), keeper + collectionId).orElse(Bytes.EMPTY);
  }
}
