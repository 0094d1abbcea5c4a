package io.defradb.embedded;

import io.defradb.embedded.sync.Sync;
import io.defradb.embedded.sync.SyncStatus;
import io.defradb.embedded.sync.UndeliveredWrites;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/** A sync whose {@link #awaitSynced} also waits for the commits that resolve conflicts. */
record ResolvingSync(Sync sync, Set<EmbeddedConflicts> resolvers) implements Sync {
  @Override
  public void awaitSynced(Duration timeout) throws InterruptedException {
    long start = System.nanoTime();
    // The second round sends the resolutions of the first.
    for (int rounds = resolvers.isEmpty() ? 1 : 2; rounds > 0; rounds--) {
      sync.awaitSynced(timeout.minusNanos(System.nanoTime() - start));
      for (EmbeddedConflicts resolver : resolvers) {
        if (!resolver.awaitHandled(timeout.minusNanos(System.nanoTime() - start))) {
          throw new DefraException(
              ErrorCode.PEER_TIMEOUT,
              "the conflicts were not resolved in time",
              "Collection",
              resolver.collection());
        }
      }
    }
  }

  @Override
  public SyncStatus status() {
    return sync.status();
  }

  @Override
  public Registration onStatus(Consumer<? super SyncStatus> listener) {
    return sync.onStatus(listener);
  }

  @Override
  public List<UndeliveredWrites> undelivered() {
    return sync.undelivered();
  }

  @Override
  public List<UndeliveredWrites> acknowledge(List<UndeliveredWrites> seen) {
    return sync.acknowledge(seen);
  }

  @Override
  public void acknowledgeConflicts(String collection) {
    sync.acknowledgeConflicts(collection);
  }

  @Override
  public long fetchWhere(String collection, String filter, Duration timeout)
      throws InterruptedException {
    return sync.fetchWhere(collection, filter, timeout);
  }

  @Override
  public void fetch(String collection, List<String> docIds, Duration timeout)
      throws InterruptedException {
    sync.fetch(collection, docIds, timeout);
  }

  @Override
  public String peerId() {
    return sync.peerId();
  }

  @Override
  public List<String> addresses() {
    return sync.addresses();
  }

  @Override
  public String digest(String collection) {
    return sync.digest(collection);
  }

  @Override
  public void close() {
    sync.close();
  }
}
