package io.defradb.node;

import io.defradb.acp.NodeAccess;
import io.defradb.acp.Principal;
import io.defradb.acp.PublicDocuments;
import io.defradb.backup.BackupManifest;
import io.defradb.db.ConflictRetry;
import io.defradb.db.Database;
import io.defradb.db.DocumentReader;
import io.defradb.db.Transaction;
import io.defradb.db.erasure.PeerRecords;
import io.defradb.db.erasure.RestoredOrders;
import io.defradb.db.feed.FeedOrigins;
import io.defradb.db.feed.FeedState;
import io.defradb.db.ingest.SourceOffsetStore;
import io.defradb.db.restore.BrokerSession;
import io.defradb.db.restore.HistoryGap;
import io.defradb.db.restore.RestorePoint;
import io.defradb.db.restore.RestoredPolicies;
import io.defradb.db.restore.RestoredRelationships;
import io.defradb.db.restore.Rollback;
import io.defradb.db.restore.UnreachablePointException;
import io.defradb.db.verify.Observer;
import io.defradb.db.verify.Verifier;
import io.defradb.engine.EngineSettings;
import io.defradb.engine.StoppedDatabase;
import io.defradb.engine.StoreLocation;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.fleet.state.FleetStore;
import io.defradb.graphql.execution.JsonFilters;
import io.defradb.http.login.RestoredLogins;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.job.replicator.RestoredReplicators;
import io.defradb.replication.protocol.topic.RestoredSubscriptions;
import io.defradb.schema.CollectionVersion;
import io.defradb.storage.KeyValueStore;
import io.defradb.storage.rocksdb.StoreFolder;
import io.defradb.storage.sealed.KeyRotation;
import io.defradb.storage.sealed.SealedStore;
import io.defradb.v019.policy.PolicyText;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The store of a backup after it was extracted into a folder. It can be checked, and prepared for
 * the start of a node. For one thread.
 */
public final class RestoredStore implements AutoCloseable {

  private final BackupManifest manifest;
  private final StoppedDatabase stopped;
  private final InstantSource clock = InstantSource.system();

  /**
   * Opens the folder that {@link io.defradb.backup.BackupRepository#extract} has written.
   *
   * @param key {@code null} if the backup is not encrypted
   * @param nativeDirectory see {@link NodeConfig#nativeDirectory}
   * @throws DefraException CORRUPT, ENCRYPTION_KEY_MISMATCH
   */
  public RestoredStore(
      Path folder, BackupManifest manifest, @Nullable Bytes key, @Nullable Path nativeDirectory) {
    var location = new StoreLocation(folder, nativeDirectory);
    if (!StoreFolder.hasStore(folder)) {
      throw new DefraException(ErrorCode.CORRUPT, "the backup has no store");
    }
    var settings =
        new EngineSettings(
            location,
            KeyValueStore.Durability.OS,
            key,
            null,
            true,
            new PolicyText(),
            JsonFilters::parse,
            () -> {},
            PublicDocuments.REJECTED);
    this.manifest = manifest;
    this.stopped = StoppedDatabase.open(settings, clock, new SecureRandom());
    long seq = stopped.database().lastSeq();
    if (seq != manifest.seq()) {
      stopped.close();
      throw new DefraException(
          ErrorCode.CORRUPT, "the backup's log differs", "Seq", seq, "Expected", manifest.seq());
    }
  }

  /** Returns the database, for reading. */
  public Database database() {
    return stopped.database();
  }

  /** Checks what {@code defradb verify} checks, and decrypts every entry. */
  public void verify(Observer observer) {
    var verifier = new Verifier(observer, 0);
    verifier.checkFiles(stopped.store());
    verifier.checkContent(stopped.database());
  }

  /**
   * Returns the number of stored documents that are not deleted, by collection. It runs no
   * migration, because a backup lacks the modules of lenses.
   */
  public SortedMap<String, Long> documents() {
    SortedMap<String, Long> counts = new TreeMap<>();
    try (Transaction transaction = database().begin(true)) {
      DocumentReader documents = transaction.documents(Principal.NODE);
      transaction.catalog().active().stream()
          .filter(collection -> !collection.isView())
          .forEach(collection ->
              counts.put(collection.name(), documents.countStored(collection, false)));
    }
    return counts;
  }

  /** Gives the store a new change feed, because its next sequence numbers may have been used. */
  public void renewFeed() {
    ConflictRetry.OWN.commit(
        database(),
        transaction -> {
          FeedOrigins.add(transaction.local(), manifest.feedId(), manifest.seq());
          noteGap(transaction, manifest.time());
          new PeerRecords(transaction.local()).setRestored(true);
          if (BrokerSession.STATE.exists(transaction.local())) {
            BrokerSession.ADOPTED.set(transaction.local(), true);
          }
        });
    stopped.store().write(FeedState.renewal(manifest.store()), KeyValueStore.Durability.SYNC);
  }

  /** Keeps a copy of a node from taking the MQTT messages that wait for the original. */
  public void forgetMqttSession() {
    ConflictRetry.OWN.commit(
        database(),
        transaction -> {
          BrokerSession.CLIENT_ID.delete(transaction.local());
          BrokerSession.STATE.delete(transaction.local());
        });
  }

  private void noteGap(Transaction transaction, Instant from) {
    new HistoryGap(from, clock.instant(), manifest.feedId()).store(transaction.local());
  }

  /**
   * Takes documents, types and rights back to a point, after {@link #renewFeed}. See {@link
   * Rollback#run}.
   */
  public Rollback.Result rollBack(RestorePoint point, boolean isInexactAccepted) {
    List<String> differences = new ArrayList<>();
    Instant time;
    try (Transaction transaction = database().begin(false)) {
      time = point.latest(transaction.log());
      var logins = new RestoredLogins(transaction, clock);
      if (!logins.undoAfter(time)) {
        differences.add("roles have changed too often since then");
        if (!isInexactAccepted) {
          throw new UnreachablePointException(differences, true);
        }
      }
      logins
          .ended()
          .forEach(right -> differences.add("removed, because it was granted later: " + right));

      SourceOffsetStore.list(transaction.local(), null).stream()
          .filter(position -> position.time().isAfter(time))
          .map(position -> position.partition().sink())
          .distinct()
          .forEach(sink ->
              differences.add(
                  "the sink "
                      + sink
                      + " keeps its later position, and does not send the undone records again unless you reset its offsets"));
      transaction.commit();
    }
    Rollback.Result result = Rollback.run(stopped.database(), point, isInexactAccepted);
    differences.addAll(0, result.differences());
    if (result.seq() < manifest.seq()) {
      ConflictRetry.OWN.commit(database(), transaction -> noteGap(transaction, time));
    }
    return new Rollback.Result(result.seq(), differences);
  }

  /**
   * Applies the revocations and erasures that a newer backup of this store knows, and describes
   * them.
   */
  public List<String> restrictTo(RestoredStore newer) {
    try (Transaction later = newer.database().begin(true)) {
      List<String> ended = endRights(later, Instant.MAX);
      try (Transaction transaction = database().begin(false)) {
        new PeerRecords(transaction.local()).limitTrustTo(new PeerRecords(later.local()));
        transaction.commit();
      }
      var fleet = new FleetStore(database());
      if (!fleet.isMember()) {
        RestoredPolicies.removeChanged(database(), later)
            .forEach(name ->
                ended.add(
                    "removed, because it was changed or dropped later: the retention policy of "
                        + name
                        + ". Set it again if it is needed"));
        RestoredReplicators.restrict(database(), later).forEach(it -> ended.add("removed: " + it));
        int subscriptions = RestoredSubscriptions.restrict(database(), later);
        if (subscriptions > 0) {
          ended.add("removed: subscriptions to collections and documents (" + subscriptions + ")");
        }
      } else if (fleet.adopt(new FleetStore(newer.database()))) {
        ended.add("adopted: the fleet's later members, revocations, hubs, labels and description");
      }
      return ended;
    }
  }

  /**
   * Applies the erasures of a backup that this store does not continue, and its revocations of the
   * rights that are older than their separation. Describes them.
   */
  public List<String> restrictToAbandoned(RestoredStore abandoned) {
    try (Transaction other = abandoned.database().begin(true)) {
      List<String> ended = endRights(other, manifest.separationFrom(abandoned.manifest));
      if (new FleetStore(database()).adoptMembers(new FleetStore(abandoned.database()))) {
        ended.add("adopted: members and revocations of the fleet");
      }
      return ended;
    }
  }

  private List<String> endRights(Transaction later, Instant grantedUntil) {
    List<String> ended = new ArrayList<>();
    try (Transaction transaction = database().begin(false)) {
      var logins = new RestoredLogins(transaction, clock);
      logins.limitTo(later, grantedUntil);
      new PeerRecords(transaction.local()).addKnownOf(new PeerRecords(later.local()));
      transaction.commit();
      logins.ended().forEach(right -> ended.add("revoked: " + right));
    }
    long relationships = new RestoredRelationships(database()).revokeAsIn(later, grantedUntil);
    if (relationships > 0) {
      ended.add("revoked: relationships to documents (" + relationships + ")");
    }
    int orders = RestoredOrders.copy(later, stopped.database());
    if (orders > 0) {
      ended.add(
          "erased: the documents of later orders ("
              + orders
              + "). They leave the files when the node runs");
    }
    return ended;
  }

  /** Returns the collections that another backup protects by a policy that they lack here. */
  public List<String> lessProtectedThan(RestoredStore other) {
    try (Transaction own = database().begin(true);
        Transaction others = other.database().begin(true)) {
      return own.catalog().active().stream()
          .filter(collection ->
              others
                  .catalog()
                  .activeByName(collection.name())
                  .map(CollectionVersion::policy)
                  .filter(policy ->
                      !policy.hasResourceOf(collection.policy())
                          || !collection
                              .fieldPolicies()
                              .entrySet()
                              .containsAll(
                                  policy.fields().entrySet().stream()
                                      .filter(it -> collection.field(it.getKey()).isPresent())
                                      .toList()))
                  .isPresent())
          .map(CollectionVersion::name)
          .toList();
    }
  }

  /**
   * The owner of a node.
   *
   * @param isEnabled whether node access control is enabled
   */
  public record Owner(String did, Instant since, boolean isEnabled) {}

  /** Returns the node's owner; empty without node access control. */
  public Optional<Owner> owner() {
    try (Transaction transaction = database().begin(true)) {
      NodeAccess node = transaction.nodeAccess();
      return Optional.ofNullable(node.owner())
          .map(did ->
              new Owner(
                  did,
                  Objects.requireNonNull(node.ownerSince()),
                  node.status() == NodeAccess.Status.ENABLED));
    }
  }

  /** Takes over the owner of another backup of this store, and describes the changes. */
  public List<String> adopt(Owner owner) {
    try (Transaction transaction = database().begin(false)) {
      var logins = new RestoredLogins(transaction, clock);
      logins.adoptOwner(owner.did(), owner.isEnabled());
      transaction.commit();
      return logins.ended().stream().map(right -> "revoked: " + right).toList();
    }
  }

  /** Writes all changes into the store's tables. */
  public void flush() {
    stopped.store().flush();
  }

  /** Makes another key the only one that opens the store. The node encrypts the values again. */
  public void changeKey(Bytes next) {
    new KeyRotation((SealedStore) stopped.store(), StoreLocation.COLUMNS)
        .beginWith(next, new SecureRandom());
    stopped.store().flush();
  }

  @Override
  public void close() {
    stopped.close();
  }
}
