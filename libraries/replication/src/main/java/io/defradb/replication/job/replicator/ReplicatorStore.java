package io.defradb.replication.job.replicator;

import static io.defradb.replication.job.replicator.PeerEntries.PENDING;
import static io.defradb.replication.job.replicator.PeerEntries.REJECTED;
import static io.defradb.replication.job.replicator.PeerEntries.UNAPPLIED;

import io.defradb.db.ConflictRetry;
import io.defradb.db.Database;
import io.defradb.db.LocalState;
import io.defradb.db.LocalState.Space;
import io.defradb.db.Transaction;
import io.defradb.db.account.DeliveryMarks;
import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.job.replicator.SentDocuments.SentDocument;
import io.defradb.schema.CollectionVersion;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Persists the state of each replicator, which pushes commits to one peer, and the documents that
 * the peer has not acknowledged. Both are in the node's local state. Every change reads and writes
 * in one transaction, which is retried after a conflict.
 *
 * <pre>
 * 'r' | peer ID text -> state
 * </pre>
 *
 * <p>For the names see {@link PeerEntries}, and for the documents of filtered collections {@link
 * SentDocuments}.
 *
 * @param beforeChange is called before the collections, filters or scopes of a replicator change
 */
record ReplicatorStore(Database database, Consumer<PeerId> beforeChange) {
  ReplicatorStore(Database database) {
    this(database, peer -> {});
  }

  Map<PeerId, ReplicatorState> all() {
    return database.read(transaction -> all(transaction.local()));
  }

  static Map<PeerId, ReplicatorState> all(LocalState local) {
    Map<PeerId, ReplicatorState> all = new TreeMap<>();
    for (LocalState.Entry entry : local.list(Space.REPLICATOR, new byte[] {'r'})) {
      String peer = new String(entry.key(), 1, entry.key().length - 1, StandardCharsets.US_ASCII);
      all.put(PeerId.parse(peer), ReplicatorState.decode(Bytes.wrap(entry.value())));
    }
    return all;
  }

  Optional<ReplicatorState> find(PeerId peer) {
    return database.read(transaction -> Optional.ofNullable(read(transaction.local(), peer)));
  }

  /**
   * Returns the documents and collection chains whose newest heads the peer has not acknowledged:
   * at most {@code max} names after {@code last}.
   */
  List<String> pending(PeerId peer, String last, int max) {

    return database.read(transaction -> PENDING.names(transaction.local(), peer, last, max));
  }

  /** Returns the number of pending names. */
  int countPending(PeerId peer) {
    return database.read(transaction -> PENDING.count(transaction.local(), peer));
  }

  /** Returns whether at most {@code max} names are pending after adding these. */
  boolean canAdd(PeerId peer, Collection<String> names, int max) {
    try (Transaction transaction = database.begin(true)) {
      LocalState local = transaction.local();
      long more = names.stream().filter(name -> !PENDING.contains(local, peer, name)).count();
      return more == 0 || PENDING.count(local, peer) + more <= max;
    }
  }

  /**
   * Changes the stored state of a replicator.
   *
   * @param change maps the state, {@code null} for an unknown peer, to the new one; returning
   *     {@code null} removes the replicator with its pending names
   * @return the new state
   */
  @Nullable ReplicatorState change(
      PeerId peer, Function<@Nullable ReplicatorState, @Nullable ReplicatorState> change) {
    return change(peer, change, Set.of(), Set.of());
  }

  /**
   * Changes the state, removes {@code acknowledged} from the pending names, and then adds {@code
   * pending} to them.
   */
  @Nullable ReplicatorState change(
      PeerId peer,
      Function<@Nullable ReplicatorState, @Nullable ReplicatorState> change,
      Collection<String> pending,
      Collection<String> acknowledged) {
    return change(peer, change, pending, acknowledged, List.of());
  }

  /** Changes the state and the pending names, and stores documents that the peer has. */
  @Nullable ReplicatorState change(
      PeerId peer,
      Function<@Nullable ReplicatorState, @Nullable ReplicatorState> change,
      Collection<String> pending,
      Collection<String> acknowledged,
      Collection<SentDocument> sent) {
    return ConflictRetry.OWN.run(
        () -> {
          try (Transaction transaction = database.begin(false)) {
            LocalState local = transaction.local();
            ReplicatorState before = read(local, peer);
            ReplicatorState after = change.apply(before);
            if (before != null) {
              EarlierPush.update(transaction, peer, before, after);
            }
            if (after == null) {
              local.delete(Space.REPLICATOR, stateKey(peer));
              Arrays.stream(PeerEntries.values()).forEach(entries -> entries.clear(local, peer));
            } else {
              local.put(Space.REPLICATOR, stateKey(peer), after.encode());
              PENDING.remove(local, peer, acknowledged);
              addPending(local, peer, pending, (before == null ? after : before).cursor());
              SentDocuments.put(local, peer, sent);
              after.collectionIds().stream()
                  .filter(id -> before == null || !before.collectionIds().contains(id))
                  .forEach(id -> DeliveryMarks.begin(local, id));
            }
            transaction.commit();
            return after;
          }
        });
  }

  /** Adds pending names. A name that is pending already keeps its position, and so its age. */
  private static void addPending(
      LocalState local, PeerId peer, Collection<String> names, long position) {
    Bytes value = Bytes.wrap(new ByteSink().varint(position).toBytes());
    names.stream()
        .filter(name -> !PENDING.contains(local, peer, name))
        .forEach(name -> PENDING.put(local, peer, name, value));
  }

  /** Returns the position after which the commits of a pending name are unacknowledged. */
  static Optional<Long> pendingAfter(LocalState local, PeerId peer, String name) {
    return Optional.ofNullable(PENDING.get(local, peer, name))
        .filter(value -> value.length > 0)
        .map(value -> new ByteSource(value).varint());
  }

  /** Returns the documents and chains whose current heads the peer rejects. */
  List<String> rejected(PeerId peer) {
    return database.read(transaction -> rejected(transaction.local(), peer));
  }

  static List<String> rejected(LocalState local, PeerId peer) {
    return REJECTED.names(local, peer, "", Integer.MAX_VALUE);
  }

  /** Returns the first names of each kind: pending, rejected, and not applied by the peer. */
  static List<String> unconfirmed(LocalState local, PeerId peer) {
    return Stream.of(PENDING, REJECTED, UNAPPLIED)
        .flatMap(entries -> entries.names(local, peer, "", ReplicatorTask.PENDING_MAX).stream())
        .toList();
  }

  /** Adds rejected names and removes those that the peer has accepted since. */
  void noteRejected(PeerId peer, Collection<String> rejected, Collection<String> accepted) {
    ConflictRetry.OWN.commit(
        database,
        transaction -> {
          LocalState local = transaction.local();
          if (read(local, peer) != null) {
            REJECTED.add(local, peer, rejected);
          }
          REJECTED.remove(local, peer, accepted);
        });
  }

  /**
   * Stores the peer's identity. If it had another one before, protected documents are pushed again,
   * because the previous identity may have had fewer permissions.
   *
   * @param did empty = anonymous
   */
  void noteReader(PeerId peer, String did) {
    ReplicatorState state = find(peer).orElse(null);
    if (state == null || did.equals(state.reader())) {
      return;
    }
    boolean isOther = state.reader() != null;
    Set<String> protectedIds = isOther ? protectedCollections() : Set.of();
    change(
        peer,
        now -> now == null ? null : now.restartBackfill(protectedIds).withReader(did),
        isOther ? state.docIds() : Set.of(),
        Set.of());
  }

  /** Returns the IDs of the collections with a policy. */
  Set<String> protectedCollections() {
    try (Transaction transaction = database.begin(true)) {
      return transaction.catalog().active().stream()
          .filter(collection -> collection.policy() != null)
          .map(CollectionVersion::collectionId)
          .collect(Collectors.toSet());
    }
  }

  static @Nullable ReplicatorState read(LocalState local, PeerId peer) {
    byte[] stored = local.get(Space.REPLICATOR, stateKey(peer));
    return stored == null ? null : ReplicatorState.decode(Bytes.wrap(stored));
  }

  private static byte[] stateKey(PeerId peer) {
    return ("r" + peer).getBytes(StandardCharsets.US_ASCII);
  }
}
