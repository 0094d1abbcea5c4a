package io.defradb.replication.protocol.push;

import io.defradb.acp.Principal;
import io.defradb.dag.Block;
import io.defradb.db.BlockMerger;
import io.defradb.db.MergeOutcome;
import io.defradb.db.Transaction;
import io.defradb.db.merge.MergeRequest;
import io.defradb.document.DocId;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.replication.Problem;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Merges many received commits in few transactions, with the checks of a single merge. It fetches
 * nothing and reports no errors: a commit that it does not store must be received again as an
 * {@link IncomingCommit}. Thread-safe.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a commit without its key is retried periodically
public final class BundleIntake {
  private final IncomingCommit.Services services;

  BundleIntake(IncomingCommit.Services services) {
    this.services = services;
  }

  /**
   * Returns a receipt for each bundle. Call it on a worker. The commits of a document are merged in
   * the order of the calls.
   */
  public CompletionStage<List<Receipt>> receive(PeerId from, List<CommitBundle> bundles) {
    return receive(from, bundles, Principal.ANONYMOUS);
  }

  CompletionStage<List<Receipt>> receive(
      PeerId from, List<CommitBundle> bundles, Principal assumedAuthor) {
    String peerId = from.toString();
    List<MergeRequest> requests = new ArrayList<>();
    for (CommitBundle next : bundles) {
      requests.add(
          new MergeRequest(
              next.collectionId(),
              next.docId(),
              next.cid(),
              peerId,
              next.blocks(),
              next.decoded(),
              assumedAuthor,
              null));
    }
    return services.merges().attemptAll(requests).thenApply(all -> receipts(from, requests, all));
  }

  private List<Receipt> receipts(
      PeerId from, List<MergeRequest> requests, List<Optional<MergeOutcome>> outcomes) {
    List<Receipt> receipts = new ArrayList<>();
    List<Cid> stored = new ArrayList<>();
    try (Transaction transaction = services.fetching().database().begin(true)) {
      BlockMerger merger = transaction.merger();
      for (int i = 0; i < requests.size(); i++) {
        MergeRequest request = requests.get(i);
        MergeOutcome outcome = outcomes.get(i).orElse(null);
        if (outcome instanceof MergeOutcome.MissingKeys
            || (outcome instanceof MergeOutcome.Applied applied && applied.isComplete())) {
          stored.addAll(request.fetched().keySet());
          receipts.add(stored(transaction, merger, from, request, outcome));
        } else {
          boolean isIncomplete = outcome instanceof MergeOutcome.MissingBlocks;
          receipts.add(isIncomplete ? Receipt.INCOMPLETE : Receipt.DECLINED);
        }
      }
    }
    services.exchange().stored(stored);
    return receipts;
  }

  private Receipt stored(
      Transaction transaction,
      BlockMerger merger,
      PeerId from,
      MergeRequest request,
      MergeOutcome outcome) {
    var commit =
        new ReportedCommit(
            request.collectionId(), request.docId(), request.cid(), from, request.assumedAuthor());
    List<Problem> found = services.problems().find(transaction, merger, commit, outcome);
    if (outcome instanceof MergeOutcome.MissingKeys missing) {
      services
          .encrypted()
          .mergeWithKeys(commit.merge(Map.of()), missing.keys())
          .thenAccept(isApplied -> services.problems().log(commit, isApplied ? List.of() : found));
    } else if (!found.isEmpty()) {
      services.problems().log(commit, found);
    }
    return found.isEmpty() ? Receipt.STORED : new Receipt(Receipt.Status.STORED, found);
  }

  /**
   * A received commit with the blocks that came with it.
   *
   * @param docId {@code null} for a commit of the collection's own chain
   * @param blocks the commit and blocks below it, and no others; they match their CIDs
   * @param decoded see {@link MergeRequest#decoded}
   */
  public record CommitBundle(
      String collectionId,
      @Nullable DocId docId,
      Cid cid,
      Map<Cid, Bytes> blocks,
      Map<Cid, Block> decoded) {}
}
