package io.defradb.db.merge;

import io.defradb.dag.BlockCodec;
import io.defradb.db.Database;
import io.defradb.db.MergeOutcome;
import io.defradb.db.OfferedCommit;
import io.defradb.db.Transaction;
import io.defradb.document.DocId;
import io.defradb.heap.PeerMemory;
import io.defradb.multiformats.Cid;
import io.defradb.schema.CollectionVersion;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;

/** Creates merge queues that apply only the policies of documents, and obtain no rights. */
public record PolicyMerges(String self) implements PeerAdmissions, RightsSource, SenderRights {

  public static MergeQueue queue(
      Database database, Executor workers, InstantSource clock, int queuedMax) {
    return queue(database, workers, clock, queuedMax, "");
  }

  /** Creates a queue of a node whose DID is {@code self}. */
  public static MergeQueue queue(
      Database database, Executor workers, InstantSource clock, int queuedMax, String self) {
    MergeLimits limits = MergeLimits.DEFAULT;
    return new PolicyMerges(self)
        .queue(
            database,
            workers,
            clock,
            new MergeLimits(
                queuedMax, limits.waitingCommits(), limits.waitingBytes(), limits.memory()));
  }

  /** Creates a queue that merges within {@code memory}. */
  public static MergeQueue queue(
      Database database, Executor workers, InstantSource clock, PeerMemory memory) {
    MergeLimits all = MergeLimits.DEFAULT;
    var limits = new MergeLimits(all.queued(), all.waitingCommits(), all.waitingBytes(), memory);
    return new PolicyMerges("").queue(database, workers, clock, limits);
  }

  public MergeQueue queue(
      Database database, Executor workers, InstantSource clock, MergeLimits limits) {
    return new MergeQueue(database, workers, clock, limits, this, this);
  }

  /** Stores a commit that waits for a key, and uses the whole default share of its peer. */
  public static void fillKeyWait(Database database, String collectionId, String peerId) {
    Cid cid = BlockCodec.cid(new byte[1]);
    var commit =
        new PendingCommit(
            cid,
            collectionId,
            null,
            peerId,
            PendingCommit.Reason.KEYS,
            Set.of(cid),
            Instant.EPOCH,
            false,
            MergeLimits.DEFAULT.waitingBytes() / 2);
    try (Transaction transaction = database.begin(false)) {
      PendingCommitStore.put(transaction.local(), commit);
      transaction.commit();
    }
  }

  @Override
  public boolean admitsSender(String peerId, CollectionVersion collection) {
    return true;
  }

  @Override
  public Session begin(Transaction transaction, String peerId, Rejections rejections) {
    return (request, collection, rights) -> new PolicyAdmission(transaction, self, request, rights);
  }

  @Override
  public CompletableFuture<MergeOutcome> merge(
      MergeRequest request, Function<SenderRights, CompletableFuture<MergeOutcome>> attempt) {
    return attempt.apply(this);
  }

  @Override
  public CompletableFuture<Function<MergeRequest, SenderRights>> prepare(
      List<MergeRequest> requests) {
    return CompletableFuture.completedFuture(request -> this);
  }

  @Override
  public void store(Transaction transaction, OfferedCommit first, DocId docId) {}

  @Override
  public void storeForWaiting(Transaction transaction, OfferedCommit first, DocId docId) {}

  @Override
  public boolean isTrusted(Transaction transaction, CollectionVersion collection, DocId docId) {
    return false;
  }

  @Override
  public boolean vouchesFor(Transaction transaction, OfferedCommit commit, DocId docId) {
    return false;
  }

  @Override
  public boolean vouchesForFields(Transaction transaction, OfferedCommit commit, DocId docId) {
    return false;
  }

  @Override
  public void requireComplete() {}
}
