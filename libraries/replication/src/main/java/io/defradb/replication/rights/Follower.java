package io.defradb.replication.rights;

import io.defradb.db.LocalState;
import io.defradb.db.Transaction;
import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import io.defradb.db.log.Origin;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.logging.Loggers;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.gate.Offer;
import io.defradb.replication.gate.PeerRights;
import io.defradb.replication.gate.reader.RightsPage;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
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
@SuppressWarnings("FutureReturnValueIgnored") // a failed round is repeated by poll
final class Follower {
  private static final Logger LOG = Loggers.get("net");
  private static final int SKIPPED_POLLS_MAX = 12;

  private final RightsContext context;
  private final RightsReceiver receiver;
  private final PeerId peer;

  /** The hash of the request that was last read to its end; {@code null} after a failure. */
  private @Nullable Bytes completed;

  private boolean isRunning;
  private boolean isRepeated;
  private int failures;
  private int skippedPolls;

  /** The number of requests that were begun. */
  private long requests;

  /** The number of the last request whose response was the last page. */
  private volatile long caughtUp;

  /** The collections to request. Another hash makes the peer list all documents again. */
  private record Wanted(List<String> collectionIds, Bytes hash) {}

  Follower(RightsContext context, RightsReceiver receiver, PeerId peer) {
    this.context = context;
    this.receiver = receiver;
    this.peer = peer;
  }

  /** Reads the changes if other collections are wanted, or after a failure and its backoff. */
  void poll(Transaction transaction) {
    Bytes hash = wanted(transaction).hash;
    synchronized (this) {
      if (isRunning || Objects.equals(hash, completed) || skippedPolls++ < failures - 1) {
        return;
      }
    }
    follow();
  }

  /** Reads all changes, and returns the condition that those made before this call are stored. */
  BooleanSupplier refresh() {
    long begun;
    synchronized (this) {
      begun = requests;
    }
    follow();
    return () -> caughtUp > begun;
  }

  private synchronized void noteCaughtUp() {
    caughtUp = requests;
  }

  /** Reads all changes, at once or after the running request. */
  void follow() {
    synchronized (this) {
      isRepeated = isRunning;
      if (isRunning) {
        return;
      }
      isRunning = true;
      requests++;
    }
    context.later(this::request).thenCompose(next -> next).whenComplete(this::ended);
  }

  private CompletionStage<Wanted> request() {
    try (Transaction transaction = context.database().begin(true)) {
      Wanted wanted = wanted(transaction);
      if (wanted.collectionIds.isEmpty()) {
        noteCaughtUp();
        return CompletableFuture.completedFuture(wanted);
      }
      return new RightsRequest.Changes(wanted.collectionIds, position(transaction, wanted))
          .send(context.host(), peer)
          .thenApplyAsync(page -> apply(page, wanted), context.workers());
    }
  }

  private Wanted apply(RightsPage page, Wanted wanted) {
    if (!receiver.receive(peer, page.entries())) {
      throw new DefraException(ErrorCode.BUSY, "the peer's rights in the fleet have changed");
    }
    byte[] value = new ByteSink().prefixed(wanted.hash).prefixed(page.position()).toBytes();
    if (page.position().length() > 0) { // a peer that offers nothing leaves no record
      context.write(Origin.LOCAL, next -> next.local().put(LocalState.Space.RIGHTS, key(), value));
    }
    if (page.isMore()) {
      follow();
    } else {
      noteCaughtUp();
    }
    return wanted;
  }

  private void ended(@Nullable Wanted wanted, @Nullable Throwable failure) {
    boolean isAgain;
    synchronized (this) {
      completed = wanted == null ? null : wanted.hash;
      failures = failure == null ? 0 : Math.min(failures + 1, SKIPPED_POLLS_MAX);
      skippedPolls = 0;
      isRunning = false;
      isAgain = isRepeated;
      if (failure != null && failures == 3) {
        LOG.atWarn()
            .addKeyValue("Peer", peer)
            .addKeyValue("Error", failure.getMessage())
            .log("Reading the rights of documents failed repeatedly");
      }
    }
    if (isAgain) {
      follow();
    }
  }

  private Wanted wanted(Transaction transaction) {
    List<String> ids = new ArrayList<>();
    var hashed = new ByteSink().octet(context.isAuthority(peer) ? 1 : 0);
    for (CollectionVersion collection : PeerRights.protectedCollections(transaction)) {
      PeerRights rights = context.rights(transaction, peer, collection);
      if (rights.areAccepted()) {
        ids.add(collection.collectionId());
        hashed.varint(transaction.catalog().shortId(collection.collectionId())); // new after a drop
        rights.describeTrust().ifPresent(hashed::text);
      }
    }
    return new Wanted(ids, Offer.hash(hashed));
  }

  private Bytes position(Transaction transaction, Wanted wanted) {
    byte[] stored = transaction.local().get(LocalState.Space.RIGHTS, key());
    if (stored == null) {
      return Bytes.EMPTY;
    }
    var in = new ByteSource(stored);
    return in.prefixed().equals(wanted.hash) ? in.prefixed() : Bytes.EMPTY;
  }

  private byte[] key() {
    return Bytes.utf8("p" + peer).toArray();
  }
}
