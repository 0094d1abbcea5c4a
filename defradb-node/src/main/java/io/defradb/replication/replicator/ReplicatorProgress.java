package io.defradb.replication.replicator;

import io.defradb.error.DefraException;
import io.defradb.libp2p.peer.PeerId;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records which commits pushed to one replication peer were acknowledged, failed or were rejected,
 * for retries and status reports. Thread-safe.
 */
final class ReplicatorProgress implements RetryQueue {
  private static final Logger LOG = LoggerFactory.getLogger("net");

  /** The error text of peers that do not have a pushed collection's ID. */
  private static final String NO_COLLECTION = "collection not found";

  private static final String SAME_TYPE =
      "The peer needs the type as it was first added on this node, followed by the same changes";

  private final PeerId peer;
  private final ReplicatorStore store;
  private final InstantSource clock;

  /** The stored rejections. */
  private final Set<String> rejected = new HashSet<>();

  private @Nullable Instant lastSuccess;
  private @Nullable String lastFailure;
  private @Nullable String lastRejection;

  /** Whether a missing collection was logged since the peer last had all documents. */
  private boolean hasLoggedNoCollection;

  ReplicatorProgress(PeerId peer, ReplicatorStore store, InstantSource clock) {
    this.peer = peer;
    this.store = store;
    this.clock = clock;
    rejected.addAll(store.rejected(peer));
  }

  synchronized @Nullable Instant lastSuccess() {
    return lastSuccess;
  }

  synchronized @Nullable String lastFailure() {
    return lastFailure != null || rejected.isEmpty() ? lastFailure : lastRejection;
  }

  synchronized int countRejected() {
    return rejected.size();
  }

  /** Pushes the rejected documents once more. */
  void pushRejectedAgain() {
    Set<String> formerlyRejected;
    synchronized (this) {
      formerlyRejected = Set.copyOf(rejected);
      rejected.clear();
    }
    if (!formerlyRejected.isEmpty()) {
      store.change(peer, state -> state, formerlyRejected, Set.of());
      store.noteRejected(peer, Set.of(), formerlyRejected);
    }
  }

  @Override
  public List<String> pending(String last, int max) {
    return store.pending(peer, last, max);
  }

  @Override
  public void acknowledged(List<PushItem> items, Set<String> acknowledged, boolean isAll) {
    pushed(PushBatch.ofPending(items), Set.of(), acknowledged, isAll);
  }

  /**
   * Records a pushed batch.
   *
   * @param failed names that are pending now
   * @param acknowledged names that are no longer pending
   * @param isAll whether nothing is pending any more
   */
  void pushed(
      PushBatch pushBatch, Collection<String> failed, Set<String> acknowledged, boolean isAll) {
    List<PushItem> items = pushBatch.items();
    Instant now = clock.instant();
    store.change(
        peer,
        state ->
            state == null
                ? null // removed meanwhile
                : pushBatch
                    .progress()
                    .apply(state)
                    .withActive(items.isEmpty() ? state.isActive() : isAll, now),
        failed,
        acknowledged,
        pushBatch.leaving());
    removeAccepted(items, failed);
    synchronized (this) {
      if (!items.isEmpty() && failed.size() < items.size()) {
        lastSuccess = now;
      }
      if (isAll) {
        lastFailure = null;
        hasLoggedNoCollection = false;
      }
    }
  }

  private void removeAccepted(List<PushItem> items, Collection<String> failed) {
    Set<String> accepted = new HashSet<>();
    synchronized (this) {
      if (rejected.isEmpty()) {
        return;
      }
      items.stream()
          .map(PushItem::name)
          .filter(name -> !failed.contains(name))
          .filter(rejected::remove)
          .forEach(accepted::add);
    }
    if (!accepted.isEmpty()) {
      store.noteRejected(peer, Set.of(), accepted);
    }
  }

  /**
   * Records rejected documents. They are pushed again when they change or the replicator is
   * configured again.
   */
  @Override
  public void rejected(Set<String> names, @Nullable Throwable rejection) {
    store.noteRejected(peer, names, Set.of());
    synchronized (this) {
      rejected.addAll(names);
      lastRejection = rejection == null ? null : rejection.getMessage();
    }
  }

  @Override
  public void failed(Set<String> names, @Nullable Throwable failure) {
    setLastFailure(failure);
  }

  /**
   * Records the reason of a failed push. A missing collection is also logged, once, because retries
   * do not help until the operator acts.
   */
  synchronized void setLastFailure(@Nullable Throwable failure) {
    String text = failure == null ? null : failure.getMessage();
    if (text == null || !text.contains(NO_COLLECTION)) {
      lastFailure = text == null ? "unknown" : text;
      return;
    }
    if (!hasLoggedNoCollection) {
      hasLoggedNoCollection = true;
      LOG.atWarn()
          .addKeyValue("Peer", peer)
          .addKeyValue("Error", text)
          .log("Pushing to a peer without the collection failed. " + SAME_TYPE);
    }
    lastFailure = text + ". " + SAME_TYPE;
  }

  @Override
  public void unreachable(@Nullable Throwable failure) {
    setLastFailure(failure);
    Instant now = clock.instant();
    try {
      if (store.find(peer).map(ReplicatorState::isActive).orElse(false)) {
        store.change(peer, state -> state == null ? null : state.withActive(false, now));
      }
    } catch (DefraException unavailable) {
      LOG.atWarn()
          .addKeyValue("Peer", peer)
          .addKeyValue("Error", unavailable.getMessage())
          .log("Storing the state of a replicator failed");
    }
  }
}
