package io.defradb.replication.protocol.rights;

import io.defradb.db.Transaction;
import io.defradb.db.local.Codec;
import io.defradb.db.local.LocalTable;
import io.defradb.db.local.RecordKind;
import io.defradb.db.log.ByteSink;
import io.defradb.db.log.Origin;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.logging.Loggers;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.PeerCodec;
import io.defradb.replication.gate.Offer;
import io.defradb.replication.gate.PeerRights;
import io.defradb.replication.gate.reader.RightsPage;
import io.defradb.retry.Backoff;
import io.defradb.schedule.Outcome;
import io.defradb.schedule.Task;
import io.defradb.schema.CollectionVersion;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Reads the changed rights of one connected peer, and stores the position. Thread-safe and
 * non-blocking.
 *
 * <pre>
 * 'p' | peer ID text -> hash of the requested collections, prefixed | position
 * </pre>
 */
final class Follower {
  private static final Logger LOG = Loggers.get("net");
  private static final LocalTable<PeerId, Position> POSITIONS =
      LocalTable.of(
          RecordKind.RIGHTS_POSITION,
          PeerCodec.KEY,
          new Codec<>(
              (it, out) -> out.prefixed(it.hash).prefixed(it.position),
              in -> new Position(in.prefixed(), in.prefixed())));
  private static final Backoff BACKOFF =
      Backoff.doubling(Duration.ofSeconds(5), Duration.ofMinutes(1));

  /** Number of failures in a row after which a warning is logged. */
  private static final int WARNED_FAILURES = 3;

  private final RightsContext context;
  private final RightsReceiver receiver;
  private final PeerId peer;
  private final Task task;

  /** The hash of the last successful request; {@code null} before the first. */
  private volatile @Nullable Bytes completed;

  /** The number of requests that were begun. */
  private final AtomicLong requests = new AtomicLong();

  /** The number of the last request whose response was the last page. */
  private volatile long caughtUp;

  /** The collections to request. Another hash makes the peer list all documents again. */
  private record Wanted(List<String> collectionIds, Bytes hash) {}

  private record Position(Bytes hash, Bytes position) {}

  Follower(RightsContext context, RightsReceiver receiver, PeerId peer) {
    this.context = context;
    this.receiver = receiver;
    this.peer = peer;
    this.task =
        context.scheduler().task("Reading the rights of documents", peer, BACKOFF, this::run);
  }

  /** Reads the changes if other collections are wanted than before. */
  void poll(Transaction transaction) {
    if (task.isIdle() && !Objects.equals(wanted(transaction).hash, completed)) {
      task.request();
    }
  }

  /** Reads all changes, and returns the condition that those made before this call are stored. */
  BooleanSupplier refresh() {
    long begun = requests.get();
    follow();
    return () -> caughtUp > begun;
  }

  /** Reads all changes, at once or after the running request. */
  void follow() {
    task.requestUrgently(Duration.ZERO);
  }

  void close() {
    task.close();
  }

  private CompletionStage<Outcome> run() {
    requests.incrementAndGet();
    try (Transaction transaction = context.database().begin(true)) {
      Wanted wanted = wanted(transaction);
      if (wanted.collectionIds.isEmpty()) {
        return completed(wanted, false).now();
      }
      return new RightsRequest.Changes(wanted.collectionIds, position(transaction, wanted))
          .send(context.host(), peer)
          .thenCompose(page -> context.identifyRelay(peer, page))
          .thenApplyAsync(page -> apply(page, wanted), context.workers())
          .exceptionally(this::failed);
    }
  }

  private Outcome apply(RightsPage page, Wanted wanted) {
    if (!receiver.receiveChanges(peer, page.entries())) {
      throw new DefraException(ErrorCode.BUSY, "the peer's rights in the fleet have changed");
    }
    var reached = new Position(wanted.hash, page.position());
    if (page.position().length() > 0) { // a peer that offers nothing leaves no record
      context.write(Origin.LOCAL, next -> POSITIONS.put(next.local(), peer, reached));
    }
    return completed(wanted, page.isMore());
  }

  private Outcome completed(Wanted wanted, boolean isMore) {
    completed = wanted.hash;
    if (isMore) {
      return Outcome.AGAIN;
    }
    caughtUp = requests.get();
    return Outcome.DONE;
  }

  private Outcome failed(Throwable failure) {
    if (task.failures() + 1 == WARNED_FAILURES) {
      LOG.atWarn()
          .addKeyValue("Peer", peer)
          .addKeyValue("Error", failure.getMessage())
          .log("Reading the rights of documents failed repeatedly");
    }
    return Outcome.failed(failure);
  }

  private Wanted wanted(Transaction transaction) {
    List<String> ids = new ArrayList<>();
    var hashed = new ByteSink().octet(context.isAuthority(peer) ? 1 : 0);
    for (CollectionVersion collection : PeerRights.protectedCollections(transaction)) {
      PeerRights rights = context.rights(transaction, peer, collection);
      if (rights.areRevocationsAccepted()) {
        ids.add(collection.collectionId());
        hashed.varint(transaction.catalog().shortId(collection.collectionId())); // new after a drop
        rights.describeTrust().ifPresent(hashed::text);
        if (!rights.areAccepted()) {
          hashed.octet(0);
        }
      }
    }
    return new Wanted(ids, Offer.hash(hashed));
  }

  private Bytes position(Transaction transaction, Wanted wanted) {
    return POSITIONS
        .get(transaction.local(), peer)
        .filter(it -> it.hash.equals(wanted.hash))
        .map(Position::position)
        .orElse(Bytes.EMPTY);
  }
}
