package io.defradb.replication.keeper;

import io.defradb.db.Transaction;
import io.defradb.db.keeper.Ancestry;
import io.defradb.db.keeper.Confirmation;
import io.defradb.db.keeper.ConfirmationRequest;
import io.defradb.db.keeper.Keeper;
import io.defradb.db.log.ByteSink;
import io.defradb.db.log.LogReader;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.host.FairShareLimiter;
import io.defradb.libp2p.host.Host;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.replication.DocumentHeads;
import io.defradb.replication.LogPosition;
import io.defradb.replication.LoggedCollection;
import io.defradb.replication.Sharing;
import io.defradb.replication.headexchange.DocumentFetcher;
import io.defradb.replication.rpc.SingleMessages;
import io.defradb.schema.CollectionVersion;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Serves the keeper protocol. Thread-safe and non-blocking.
 *
 * @param fetcher fetches documents whatever their age
 */
public record KeeperServer(
    Keeper keeper,
    Sharing sharing,
    DocumentFetcher fetcher,
    InstantSource clock,
    Executor workers) {
  private static final int REQUESTS_MAX = 256;
  private static final int FAIR_REQUESTS = 8;
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  /** Registers the protocol with a host. */
  public void serve(Host host) {
    var limiter = new FairShareLimiter<PeerId>(REQUESTS_MAX, FAIR_REQUESTS);
    host.handle(
        List.of(KeeperRequest.PROTOCOL),
        stream ->
            SingleMessages.serve(
                stream,
                limiter,
                KeeperRequest.BYTES_MAX,
                TIMEOUT,
                message ->
                    CompletableFuture.completedFuture(message)
                        .thenComposeAsync(
                            any -> respond(stream.remotePeer(), KeeperRequest.decode(message)),
                            workers)
                        .thenApply(out -> Bytes.wrap(out.toBytes()))));
  }

  private CompletionStage<ByteSink> respond(PeerId peer, KeeperRequest request) {
    try (Transaction transaction = keeper.database().begin(true)) {
      CollectionVersion collection =
          transaction
              .catalog()
              .activeById(request.collectionId())
              .filter(found -> sharing.includes(peer, found))
              .orElse(null);
      if (request instanceof KeeperRequest.Confirm confirm) {
        return confirm(peer, collection, confirm, transaction.log());
      }
      if (collection == null) {
        throw new DefraException(ErrorCode.COLLECTION_NOT_FOUND, "collection not found");
      }
      List<Long> numbers =
          request instanceof KeeperRequest.Below below
              ? Ancestry.heights(
                  transaction, collection, below.docId(), below.heads(), below.blocks())
              : ((KeeperRequest.Ages) request)
                  .commits().stream().map(cid -> age(transaction, collection, cid)).toList();
      var out = new ByteSink().text("").varint(numbers.size());
      numbers.forEach(out::varint);
      return CompletableFuture.completedFuture(out);
    } catch (DefraException failure) {
      return CompletableFuture.completedFuture(new ByteSink().text(failure.text()));
    }
  }

  private long age(Transaction transaction, CollectionVersion collection, Cid commit) {
    return transaction
        .commits()
        .entry(commit)
        .filter(entry -> LoggedCollection.id(transaction, entry).equals(collection.collectionId()))
        .map(entry -> Math.max(1, Duration.between(entry.time(), clock.instant()).toSeconds() + 1))
        .orElse(0L);
  }

  private CompletionStage<ByteSink> confirm(
      PeerId peer,
      @Nullable CollectionVersion collection,
      KeeperRequest.Confirm confirm,
      LogReader log) {
    ConfirmationRequest request = confirm.request();
    Confirmation confirmation =
        collection == null
            ? Confirmation.refusal(
                "it lacks the collection, or does not exchange it with this node")
            : keeper.confirm(request);
    boolean isSynced =
        !request.isPreview()
            && !confirmation.verdicts().stream().allMatch(Confirmation.Verdict.MISSING::equals);
    var out = new ByteSink().text("");
    new ConfirmResponse(
            confirmation,
            !confirm.position().isEmpty() && LogPosition.seq(confirm.position(), log) == 0,
            isSynced ? LogPosition.after(log.newestSeq(), log) : Bytes.EMPTY)
        .write(out);
    List<DocumentHeads> lost = new ArrayList<>();
    for (int i = 0; i < confirmation.verdicts().size(); i++) {
      if (confirm.offered().get(i)
          && confirmation.verdicts().get(i).equals(Confirmation.Verdict.MISSING)) {
        lost.add(
            DocumentHeads.of(request.claims().get(i).docId(), request.claims().get(i).heads()));
      }
    }
    return collection == null || lost.isEmpty() || !sharing.receives(peer, collection)
        ? CompletableFuture.completedFuture(out)
        : fetcher.fetch(peer, collection, lost).handle((fetched, failure) -> out);
  }
}
