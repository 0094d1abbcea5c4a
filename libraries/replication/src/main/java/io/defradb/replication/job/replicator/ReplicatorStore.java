package io.defradb.replication.job.replicator;

import static io.defradb.replication.job.replicator.PeerEntries.PENDING;
import static io.defradb.replication.job.replicator.PeerEntries.REJECTED;
import static io.defradb.replication.job.replicator.PeerEntries.UNAPPLIED;

import io.defradb.db.ConflictRetry;
import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.db.account.DeliveryMarks;
import io.defradb.db.local.Codec;
import io.defradb.db.local.LocalState;
import io.defradb.db.local.LocalTable;
import io.defradb.db.local.RecordKind;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.PeerCodec;
import io.defradb.replication.job.replicator.SentDocuments.SentDocument;
import io.defradb.schema.CollectionVersion;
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
  private static final LocalTable<PeerId, ReplicatorState> STATES =
      LocalTable.of(
          RecordKind.REPLICATOR,
          PeerCodec.KEY,
          Codec.ofBytes(ReplicatorState::encode, it -> ReplicatorState.decode(Bytes.wrap(it))));

  ReplicatorStore(Database database) {
    this(database, peer -> {});
  }

  Map<PeerId, ReplicatorState> all() {
    return database.read(transaction -> all(transaction.local()));
  }

  static Map<PeerId, ReplicatorState> all(LocalState local) {
    return new TreeMap<>(STATES.all(local));
  }

  Optional<ReplicatorState> find(PeerId peer) {
    return database.read(transaction -> Optional.ofNullable(read(transaction.local(), peer)));
  }

  /**
   * Returns the documents and collection chains whose newest heads the peer has not acknowledged:
   * at most {@code max} names after {@code last}.
   */
  List<String> pending(PeerId peer, String last, int max) {

    return database.read(transaction -> PENDING.of(peer).keys(transaction.local(), last, max));
  }

  /** Returns the number of pending names. */
  int countPending(PeerId peer) {
    return database.read(transaction -> PENDING.of(peer).count(transaction.local()));
  }

  /** Returns whether at most {@code max} names are pending after adding these. */
  boolean canAdd(PeerId peer, Collection<String> names, int max) {
    try (Transaction transaction = database.begin(true)) {
      LocalState local = transaction.local();
      long more = names.stream().filter(name -> !PENDING.of(peer).contains(local, name)).count();
      return more == 0 || PENDING.of(peer).count(local) + more <= max;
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
    return write(peer, change, pending, acknowledged, List.of(), false);
  }

  /**
   * Stores the progress of pushes like {@link #change}, and the documents that the peer has. It
   * waits for no sync, because a power failure only makes the replicator push again.
   */
  void advance(
      PeerId peer,
      Function<@Nullable ReplicatorState, @Nullable ReplicatorState> change,
      Collection<String> pending,
      Collection<String> acknowledged,
      Collection<SentDocument> sent) {
    write(peer, change, pending, acknowledged, sent, true);
  }

  private @Nullable ReplicatorState write(
      PeerId peer,
      Function<@Nullable ReplicatorState, @Nullable ReplicatorState> change,
      Collection<String> pending,
      Collection<String> acknowledged,
      Collection<SentDocument> sent,
      boolean isRepeatable) {
    return ConflictRetry.OWN.run(() -> {
      try (Transaction transaction = database.begin(false)) {
        if (isRepeatable) {
          transaction.markRepeatable();
        }
        LocalState local = transaction.local();
        ReplicatorState before = read(local, peer);
        ReplicatorState after = change.apply(before);
        if (before != null) {
          EarlierPush.update(transaction, peer, before, after);
        }
        if (after == null) {
          STATES.delete(local, peer);
          PeerEntries.clear(local, peer);
        } else {
          STATES.put(local, peer, after);
          PENDING.of(peer).deleteAll(local, acknowledged);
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

    names.stream()
        .filter(name -> !PENDING.of(peer).contains(local, name))
        .forEach(name -> PENDING.of(peer).put(local, name, Optional.of(position)));
  }

  /** Returns the position after which the commits of a pending name are unacknowledged. */
  static Optional<Long> pendingAfter(LocalState local, PeerId peer, String name) {
    return PENDING.of(peer).get(local, name).flatMap(it -> it);
  }

  /** Returns the documents and chains whose current heads the peer rejects. */
  List<String> rejected(PeerId peer) {
    return database.read(transaction -> rejected(transaction.local(), peer));
  }

  static List<String> rejected(LocalState local, PeerId peer) {
    return REJECTED.of(peer).keys(local, "", Integer.MAX_VALUE);
  }

  /** Returns the first names of each kind: pending, rejected, and not applied by the peer. */
  static List<String> unconfirmed(LocalState local, PeerId peer) {
    return Stream.of(PENDING, REJECTED, UNAPPLIED)
        .flatMap(entries -> entries.of(peer).keys(local, null, ReplicatorTask.PENDING_MAX).stream())
        .toList();
  }

  /** Adds rejected names and removes those that the peer has accepted since. */
  void noteRejected(PeerId peer, Collection<String> rejected, Collection<String> accepted) {
    ConflictRetry.OWN.commit(
        database,
        transaction -> {
          LocalState local = transaction.local();
          if (read(local, peer) != null) {
            REJECTED.of(peer).putAll(local, rejected, true);
          }
          REJECTED.of(peer).deleteAll(local, accepted);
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
    return STATES.get(local, peer).orElse(null);
  }
}
