package io.defradb.db.retention;

import io.defradb.acp.Principal;
import io.defradb.db.Catalog;
import io.defradb.db.ConflictRetry;
import io.defradb.db.Transaction;
import io.defradb.db.feed.DocumentFilter;
import io.defradb.db.feed.Feed;
import io.defradb.db.log.LogEntry;
import io.defradb.db.order.OrderMaintainer;
import io.defradb.db.policy.RetentionPolicy;
import io.defradb.db.retention.keeper.Keeper;
import io.defradb.db.retention.marker.DocumentMarkers;
import io.defradb.db.retention.marker.Eviction;
import io.defradb.db.retention.marker.MarkerIndex;
import io.defradb.db.retention.policy.HubExpiry;
import io.defradb.db.retention.policy.RetentionRecords;
import io.defradb.db.retention.removal.Garbage;
import io.defradb.db.txn.StoreDatabase;
import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.schema.CollectionVersion;
import io.defradb.storage.KeyValueStore;
import io.defradb.storage.Snapshot;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Sets and enforces the retention policies of a database. Thread-safe, but {@link #step} is for one
 * thread.
 */
public final class Retention {
  /** How often {@link #round} is to be called. */
  public static final int ROUNDS_PER_SECOND = 4;

  /** After a minute without writes, only time makes work due, so steps are rare. */
  private static final int QUIET_AFTER_ROUNDS = 60 * ROUNDS_PER_SECOND;

  private static final int QUIET_STEP_ROUNDS = 5 * ROUNDS_PER_SECOND;

  private final RetentionContext context;
  private final Runnable wake;
  private final CollectionSizes sizes;
  private final Map<String, CollectionRetention> enforced = new HashMap<>();
  private volatile Map<String, String> obstacles = Map.of();
  private volatile boolean isExpiryPaused;
  private volatile boolean isIdle;
  private long generation;
  private volatile long busyRound;
  private volatile long seenSeq;
  private final AtomicLong rounds = new AtomicLong();

  /** Compiles the filter of a policy. */
  @FunctionalInterface
  public interface Filters {
    /**
     * Throws a {@link DefraException} of category INVALID if the JSON conditions do not fit the
     * collection.
     */
    DocumentFilter.Test compile(CollectionVersion collection, String filter, Catalog catalog);
  }

  /** The thread that enforces the policies. */
  public interface Worker {
    /** Requests a call of {@link #step}, and returns at once. */
    void wake();

    /** Throws to end long work when the database closes. */
    void check();
  }

  public Retention(
      StoreDatabase database,
      KeyValueStore store,
      Feed feed,
      InstantSource clock,
      Filters filters,
      OrderMaintainer orders,
      Worker worker) {
    long startSeq = database.lastSeq();
    var clockWatch =
        new ClockWatch(
            clock, () -> database.read(it -> it.log().entry(startSeq).map(LogEntry::time)));
    this.context =
        new RetentionContext(
            database,
            store,
            feed,
            clock,
            clockWatch,
            filters,
            orders,
            new AtomicReference<>(RetentionPeers.NONE),
            worker::check);
    this.sizes = new CollectionSizes(context);
    this.wake = worker::wake;
  }

  /** Gives retention access to other nodes; {@link RetentionPeers#NONE} ends it. */
  public void connect(RetentionPeers peers) {
    context.network().set(peers);
  }

  /** Returns the service that says how much a collection with a size limit can take. */
  public Capacity capacity() {
    return new Capacity(context);
  }

  /** Returns the service that confirms documents to other nodes. */
  public Keeper keeper() {
    return new Keeper(context.database(), context.store(), context.feed());
  }

  /**
   * Replaces the policy of a collection; {@code null} removes it. Throws COLLECTION_NOT_FOUND, and
   * errors of category INVALID.
   */
  public void set(String collection, @Nullable RetentionPolicy policy) {
    ConflictRetry.OWN.execute(() -> {
      try (Transaction transaction = context.database().begin(false)) {
        CollectionVersion version = transaction.catalog().requireByName(collection);
        if (policy != null) {
          validate(transaction, version, policy);
        }
        var records = new RetentionRecords(transaction, version);
        if (!Objects.equals(policy, records.policy())) {
          records.setTime(RetentionRecords.Figure.POLICY_SET_AT, context.clock().instant());
        }
        records.setPolicy(policy);
        transaction.afterCommit(
            () -> context.database().sizeLimits().clear(version.collectionId()));
        transaction.commit();
      }
    });
    isIdle = false;
    busyRound = rounds.get();
    wake.run();
    context.peers().audit();
  }

  /** Returns whether a collection has or had a policy with keepers. */
  public boolean hasKeepers(String collection) {
    try (Transaction transaction = context.database().begin(true)) {
      return transaction
          .catalog()
          .activeByName(collection)
          .filter(version -> new RetentionRecords(transaction, version).hasHadKeepers())
          .isPresent();
    }
  }

  /**
   * Replaces the keepers of a collection, also those of earlier policies, as a fleet does when its
   * hubs change. Set a policy with them afterwards.
   *
   * @param hubs the peer IDs of the hubs of all groups
   * @param readable the filter of the documents that they show to this node; empty = none
   * @param awaited why nothing may be removed yet although they confirm it; empty = no such reason
   */
  public void replaceKeepers(
      String collection, List<String> keepers, List<String> hubs, String readable, String awaited) {
    long now = context.clock().instant().getEpochSecond();
    ConflictRetry.OWN.commit(
        context.database(),
        transaction ->
            transaction
                .catalog()
                .activeByName(collection)
                .map(version -> new RetentionRecords(transaction, version))
                .ifPresent(records -> {
                  records.noteMove(keepers, hubs, now);
                  records.replaceKeepers(keepers, awaited);
                  records.setReadable(readable, now);
                }));
    context.peers().audit();
  }

  /** Records the age at which the hubs of a fleet remove documents for good; null = never. */
  public void setHubExpiry(String collection, @Nullable Duration age) {
    ConflictRetry.OWN.commit(
        context.database(),
        transaction ->
            transaction
                .catalog()
                .activeByName(collection)
                .ifPresent(version -> {
                  var records = new RetentionRecords(transaction, version);
                  HubExpiry expiry = records.hubExpiry();
                  if (expiry.setAge(age, context.clock().instant().getEpochSecond())) {
                    records.setHubExpiry(expiry);
                  }
                }));
  }

  /**
   * Deletes the markers of the documents that no keeper has, among some, and returns these. An
   * older state of such a document can then return, and its key can be written again.
   */
  public List<DocId> releaseLost(CollectionVersion collection, List<DocId> docIds) {
    return context
        .database()
        .remove(removal -> {
          List<DocId> released = new ArrayList<>();
          for (DocId docId : docIds) {
            DocumentMarkers markers =
                removal.transaction().markers().of(collection.collectionId(), docId);
            Eviction marker = markers.eviction();
            if (marker != null
                && marker.isUnobtainable()
                && marker.state() != Eviction.State.CLEARING) {
              markers.delete(MarkerIndex.EVICTION);
              new ReleasedLosses(removal.transaction(), collection).add(docId, marker);
              removal.noteDigestChange();
              released.add(docId);
            }
          }
          return released;
        });
  }

  /**
   * Brings the {@link EvictionAudit#losses} of a collection up to date. Writes the store.
   *
   * @param areOthersNeeded whether the unreachable keepers may be the only ones with some documents
   */
  public CompletionStage<Void> audit(CollectionVersion collection, boolean areOthersNeeded) {
    return context.peers().audit(collection, areOthersNeeded);
  }

  /** Returns how many of some documents are stored and match JSON conditions, also deleted ones. */
  public long countMatching(CollectionVersion collection, String filter, List<DocId> docIds) {
    try (Transaction transaction = context.database().begin(true)) {
      DocumentFilter.Test test =
          context.filters().compile(collection, filter, transaction.catalog());
      return docIds.stream()
          .flatMap(
              docId -> transaction.documents(Principal.NODE).get(collection, docId, true).stream())
          .filter(it -> test.predicate().test(name -> it.value(collection.indexOf(name))))
          .count();
    }
  }

  private void validate(
      Transaction transaction, CollectionVersion collection, RetentionPolicy policy) {
    reject(policy.findMismatch(collection), collection);
    context.peers().validate(policy.keepers());
    if (!policy.filter().isEmpty()) {
      context.filters().compile(collection, policy.filter(), transaction.catalog());
    }
    if (new RetentionRecords(transaction, collection).isKeeper()
        && !policy.options().contains(RetentionPolicy.Option.ACCEPT_LIMITS)) {
      reject(
          Optional.of(
              "other nodes rely on this node as their keeper, and cannot fetch back what it removes. Choose accept-limits to agree"),
          collection);
    }
  }

  private static void reject(Optional<String> reason, CollectionVersion collection) {
    if (reason.isPresent()) {
      throw new DefraException(
          ErrorCode.UNSUPPORTED, reason.get(), "Collection", collection.name());
    }
  }

  /** Returns the policies by the names of their collections. */
  public Map<String, RetentionPolicy> policies() {
    Map<String, RetentionPolicy> byName = new TreeMap<>();
    try (Transaction transaction = context.database().begin(true)) {
      readPolicies(transaction)
          .forEach((collection, policy) -> byName.put(collection.name(), policy));
    }
    return byName;
  }

  private static Map<CollectionVersion, RetentionPolicy> readPolicies(Transaction transaction) {
    Map<CollectionVersion, RetentionPolicy> policies = new LinkedHashMap<>();
    if (RetentionRecords.hasPolicies(transaction.local())) {
      for (CollectionVersion collection : transaction.catalog().active()) {
        RetentionPolicy policy = new RetentionRecords(transaction, collection).policy();
        if (policy != null) {
          policies.put(collection, policy);
        }
      }
    }
    return policies;
  }

  /** Returns the status of a collection; empty if it has no policy. Waits for the keepers. */
  public Optional<RetentionStatus> status(String collection) {
    try (Transaction transaction = context.database().begin(true)) {
      CollectionVersion version = transaction.catalog().requireByName(collection);
      return Optional.ofNullable(new RetentionRecords(transaction, version).policy())
          .map(policy -> new Preview(context, transaction, version, policy).run());
    }
  }

  /**
   * Returns what a policy would remove, and changes nothing. Waits for the keepers, and fails like
   * {@link #set}.
   */
  public RetentionStatus preview(String collection, RetentionPolicy policy) {
    try (Transaction transaction = context.database().begin(true)) {
      CollectionVersion version = transaction.catalog().requireByName(collection);
      validate(transaction, version, policy);
      return new Preview(context, transaction, version, policy).run();
    }
  }

  /** Returns a summary for each collection with a policy. */
  public List<RetentionSummary> summaries() {
    try (Transaction transaction = context.database().begin(true)) {
      return readPolicies(transaction).entrySet().stream()
          .map(it -> RetentionSummary.read(context, transaction, it.getKey(), it.getValue(), sizes))
          .toList();
    }
  }

  /** Returns why the keepers have not confirmed new documents for minutes, by collection. */
  public Map<String, String> confirmationObstacles() {
    return obstacles;
  }

  /** Returns why a hub keeps documents beyond their age, if it does. */
  public Optional<String> expiryPause() {
    return isExpiryPaused ? Optional.of(ClockWatch.CAUSE) : Optional.empty();
  }

  private boolean isExpiryPaused(
      Transaction transaction, CollectionVersion collection, RetentionPolicy policy) {
    Duration age = policy.evictAfter();
    return age != null
        && context.clockWatch().isHoldingBack(age)
        && new RetentionRecords(transaction, collection).hubExpiry().explains(policy);
  }

  /** Measures all collections. Reads the whole store. */
  public StorageReport storage() {
    try (Transaction transaction = context.database().begin(true);
        Snapshot snapshot = context.store().snapshot()) {
      List<CollectionVersion> collections =
          transaction.catalog().active().stream().filter(each -> !each.isView()).toList();
      return new StorageReport(
          context.store().sizeBytes(),
          Garbage.bytes(transaction.local()),
          new StorageScan(context, transaction, snapshot).measure(collections));
    }
  }

  /**
   * Removes the documents of a collection from this node, without events, and returns their number.
   *
   * @param isForced whether to remove documents that replicators, consumers of the feed or other
   *     nodes still need
   */
  public long truncate(String collection, Principal principal, boolean isForced) {
    CollectionVersion version;
    try (Transaction transaction = context.database().begin(true)) {
      version = transaction.catalog().requireByName(collection);
    }
    reject(RetentionPolicy.unsupported(version), version);
    long removed = new Truncation(context, version).run(principal, isForced);
    sizes.invalidate();
    context.database().sizeLimits().clear(version.collectionId());
    return removed;
  }

  /** Advances the time by which pauses are measured, and requests a step if there is a policy. */
  public void round() {
    context.clockWatch().read();
    long round = rounds.incrementAndGet();
    long seq = context.database().lastSeq();
    if (seq != seenSeq) {
      seenSeq = seq;
      busyRound = round;
    }
    if (!isIdle && (round - busyRound < QUIET_AFTER_ROUNDS || round % QUIET_STEP_ROUNDS == 0)) {
      wake.run();
    }
  }

  /** Does some work, and returns whether more can be done at once. */
  public boolean step() {
    Map<CollectionVersion, RetentionPolicy> policies;
    try (Transaction transaction = context.database().begin(true)) {
      isIdle = !RetentionRecords.hasPolicies(transaction.local());
      policies = readPolicies(transaction);
      retain(policies, transaction.catalog().generation());
      isExpiryPaused =
          policies.entrySet().stream()
              .anyMatch(it -> isExpiryPaused(transaction, it.getKey(), it.getValue()));
    }
    Map<CollectionVersion, Long> limits = new LinkedHashMap<>();
    policies.forEach((collection, policy) -> {
      if (policy.maxBytes() > 0) {
        limits.put(collection, policy.maxBytes());
      }
    });
    long round = rounds.get();
    sizes.update(limits, round);
    boolean isMore = false;
    Map<String, String> found = new TreeMap<>();
    for (CollectionVersion collection : policies.keySet()) {
      CollectionRetention each = Objects.requireNonNull(enforced.get(collection.collectionId()));
      isMore |= each.step(collection, sizes, round);
      each.confirmationObstacle(round).ifPresent(cause -> found.put(collection.name(), cause));
    }
    obstacles = Collections.unmodifiableMap(found);
    return isMore;
  }

  /** Begins again where a policy or a type has changed. */
  private void retain(Map<CollectionVersion, RetentionPolicy> policies, long newGeneration) {
    Map<String, CollectionRetention> before = new HashMap<>(enforced);
    enforced.clear();
    policies.forEach((collection, policy) -> {
      CollectionRetention known = before.remove(collection.collectionId());
      if (known == null || !known.policy.equals(policy) || newGeneration != generation) {
        known = new CollectionRetention(context, policy, wake);
        sizes.invalidate();
      }
      enforced.put(collection.collectionId(), known);
    });
    before.keySet().forEach(context.database().sizeLimits()::clear);
    generation = newGeneration;
  }
}
