package io.defradb.spring;

import io.defradb.embedded.sync.Sync;
import io.defradb.embedded.sync.SyncBuilder;
import io.defradb.embedded.sync.SyncStatus;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.springframework.beans.factory.SmartInitializingSingleton;

/**
 * A sync that starts when all beans exist, so that they can first declare their types and listen
 * for conflicts. A bean that needs a result of the sync starts it earlier. Thread-safe.
 */
final class DeferredSync implements Sync, SmartInitializingSingleton {
  private final SyncBuilder builder;
  private final CompletableFuture<Sync> running = new CompletableFuture<>();

  DeferredSync(SyncBuilder builder) {
    this.builder = builder;
  }

  @Override
  public void afterSingletonsInstantiated() {
    start();
  }

  private synchronized Sync start() {
    if (running.isCancelled()) {
      throw new IllegalStateException("the sync is closed");
    }
    if (!running.isDone()) {
      running.complete(builder.start());
    }
    return running.join();
  }

  @Override
  @SuppressWarnings("FutureReturnValueIgnored") // it fails only if the listener was never added
  public Registration onStatus(Consumer<? super SyncStatus> listener) {
    if (running.isDone()) {
      return start().onStatus(listener);
    }
    CompletableFuture<Registration> added = running.thenApply(sync -> sync.onStatus(listener));
    return () -> added.thenAccept(Registration::close);
  }

  @Override
  public SyncStatus status() {
    return start().status();
  }

  @Override
  public void awaitSynced(Duration timeout) throws InterruptedException {
    start().awaitSynced(timeout);
  }

  @Override
  public long fetchWhere(String collection, String filter, Duration timeout)
      throws InterruptedException {
    return start().fetchWhere(collection, filter, timeout);
  }

  @Override
  public void fetch(String collection, List<String> docIds, Duration timeout)
      throws InterruptedException {
    start().fetch(collection, docIds, timeout);
  }

  @Override
  public String peerId() {
    return start().peerId();
  }

  @Override
  public List<String> addresses() {
    return start().addresses();
  }

  @Override
  public String digest(String collection) {
    return start().digest(collection);
  }

  @Override
  public void close() {
    if (!cancelStart()) {
      running.join().close();
    }
  }

  private synchronized boolean cancelStart() {
    return running.cancel(false);
  }
}
