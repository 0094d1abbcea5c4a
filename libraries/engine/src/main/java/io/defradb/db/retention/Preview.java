package io.defradb.db.retention;

import io.defradb.db.Transaction;
import io.defradb.db.overlay.LongSet;
import io.defradb.db.policy.RetentionPolicy;
import io.defradb.db.retention.RetentionStatus.Amount;
import io.defradb.db.retention.keeper.Confirmation;
import io.defradb.db.retention.keeper.ConfirmationRequest;
import io.defradb.db.retention.policy.RetentionRecords;
import io.defradb.db.retention.policy.RetentionRecords.Figure;
import io.defradb.error.DefraException;
import io.defradb.schema.CollectionVersion;
import io.defradb.storage.Snapshot;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Applies the rules of a policy without removing anything. It waits for the keepers. Use an
 * instance once.
 */
final class Preview {
  private static final Duration TIME_MAX = Duration.ofSeconds(10);

  /** The estimated bytes of the record of an owner. */
  private static final int OWNER_BYTES = 150;

  private final RetentionContext context;
  private final Transaction transaction;
  private final CollectionVersion collection;
  private final RetentionPolicy policy;
  private final Map<String, Amount> waiting = new TreeMap<>();
  private final Set<String> uncutCounters = new TreeSet<>();
  private final List<String> problems = new ArrayList<>();

  /** The entries that an earlier rule has selected. */
  private final LongSet counted = new LongSet();

  private final long deadline = System.nanoTime() + TIME_MAX.toNanos();
  private Amount ready = Amount.NONE;
  private long selectedBytes;
  private boolean isComplete = true;

  Preview(
      RetentionContext context,
      Transaction transaction,
      CollectionVersion collection,
      RetentionPolicy policy) {
    this.context = context;
    this.transaction = transaction;
    this.collection = collection;
    this.policy = policy;
  }

  RetentionStatus run() {
    long size = policy.maxBytes() == 0 ? 0 : size();
    probe();
    policy.findMismatch(collection).ifPresentOrElse(problems::add, () -> countAll(size));
    try (Transaction afterProbe = context.database().begin(true)) {
      var records = new RetentionRecords(afterProbe, collection);
      problems.addAll(0, EvictionAudit.findings(afterProbe, collection));
      if (!records.awaitedKeeper().isEmpty()) {
        problems.add(records.awaitedKeeper());
      }
      RetentionPeers peers = context.peers();
      Map<String, Amount> named = new TreeMap<>();
      waiting.forEach((cause, amount) -> named.merge(peers.withNames(cause), amount, Amount::plus));
      return new RetentionStatus(
          collection.name(),
          policy,
          size,
          records.get(Figure.EVICTED_DOCUMENTS),
          records.get(Figure.CUT_COMMITS),
          records.get(Figure.DROPPED_DOCUMENTS),
          ready,
          named,
          isComplete,
          problems);
    }
  }

  private long size() {
    try (Snapshot snapshot = context.store().snapshot()) {
      StorageReport.Usage usage =
          new StorageScan(context, transaction, snapshot).measure(List.of(collection)).getFirst();
      if (policy.keepers().isEmpty()
          && CollectionSizes.withReserve(usage.markerBytes()) > policy.maxBytes() / 2) {
        problems.add(
            "markers that cannot expire take more than half of the size limit: raise the limit, or choose write-once if no evicted document or key is written again");
      }
      noteRights(usage.documents());
      return CollectionSizes.withReserve(usage.totalBytes());
    }
  }

  private void noteRights(long documents) {
    if (!transaction.access().isExternal() && transaction.rights().governs(collection)) {
      long bytes = (transaction.rights().countOwned(collection) - documents) * OWNER_BYTES;
      if (bytes > policy.maxBytes()) {
        problems.add(
            "the owners of removed documents take about "
                + bytes
                + " bytes beside the size limit, and keep growing: only a device of a fleet forgets them, and those of keys only with write-once");
      }
    }
  }

  private void probe() {
    if (policy.keepers().isEmpty()) {
      return;
    }
    Map<String, Confirmation> responses =
        context
            .peers()
            .confirm(
                policy, new ConfirmationRequest(collection.collectionId(), "", true, List.of()))
            .toCompletableFuture()
            .join();
    responses.forEach((keeper, response) -> {
      if (!response.blockingReason().isEmpty()) {
        problems.add(
            context.peers().withNames("the keeper " + keeper + ": " + response.blockingReason()));
      }
    });
  }

  private void countAll(long size) {
    try {
      for (Rule rule : List.of(Rule.AGE, Rule.HISTORY, Rule.SIZE)) {
        count(rule, rule.excess(policy, size));
      }
    } catch (DefraException failure) { // such as a filter whose field was removed
      problems.add(failure.getMessage());
    }
    long unmarkedUntil =
        new RetentionRecords(transaction, collection).get(RetentionRecords.Figure.UNMARKED_UNTIL);
    if (unmarkedUntil > 0 && !policy.connector().isEmpty() && policy.keepers().isEmpty()) {
      problems.add(
          "the markers up to "
              + Instant.ofEpochSecond(unmarkedUntil)
              + " have expired. If a peer sends an older document again, after its restore or with a later change, Kafka gets its commits twice: drop repeated CIDs there, or raise the size limit");
    }
    for (String name : uncutCounters) {
      problems.add(
          "the commits of the Float counter "
              + name
              + " cannot be cut, so their documents keep growing: count in an Int counter");
    }
  }

  private void count(Rule rule, long excess) {
    long position = 0;
    while (isComplete && selectedBytes < excess) {
      Selection selection =
          new Selection(context, transaction, collection, policy, rule, excess - selectedBytes)
              .read(position, ConfirmationRequest.CLAIMS_MAX);
      selection
          .candidates
          .values()
          .removeIf(candidate ->
              counted.contains(candidate.seqs.getFirst()) || counted.contains(candidate.tip.seq()));
      new Approval(context, transaction, selection).ask(true).toCompletableFuture().join();
      selection.candidates.values().forEach(this::add);
      uncutCounters.addAll(selection.uncutCounters);
      if (selection.isAtEnd) {
        return;
      }
      position = selection.end;
      isComplete = System.nanoTime() - deadline < 0;
    }
  }

  private void add(Candidate candidate) {
    candidate.seqs.forEach(counted::add);
    selectedBytes += candidate.bytes;
    var amount =
        new Amount(
            candidate.isCut ? 0 : 1, candidate.isCut ? candidate.seqs.size() : 0, candidate.bytes);
    if (candidate.outcome instanceof Candidate.Waiting cause) {
      waiting.merge(cause.reason(), amount, Amount::plus);
    } else {
      ready = ready.plus(amount);
    }
  }
}
