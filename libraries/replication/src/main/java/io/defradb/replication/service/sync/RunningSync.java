package io.defradb.replication.service.sync;

import io.defradb.db.account.AccountEntry;
import io.defradb.document.DocId;
import io.defradb.document.DocIds;
import io.defradb.embedded.sync.Sync;
import io.defradb.embedded.sync.SyncStatus;
import io.defradb.embedded.sync.UndeliveredWrites;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.event.EventBus;
import io.defradb.graphql.execution.FilterText;
import io.defradb.libp2p.host.Host;
import io.defradb.replication.job.retention.MissedDepartures;
import io.defradb.replication.service.DeviceServices;
import io.defradb.schema.CollectionVersion;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** A started sync: its network services, its driver and the listeners of its status. */
public final class RunningSync implements Sync {
  private final DeviceServices services;
  private final SyncDriver driver;
  private final Signal changes;
  private final StatusListeners listeners;
  private final EventBus.Subscription subscription;
  private final Runnable onClose;

  /**
   * Takes over started services and their driver, and closes them with the sync.
   *
   * @param changes is raised by the driver when the status may have changed
   */
  public RunningSync(DeviceServices services, SyncDriver driver, Signal changes, Runnable onClose) {
    this.services = services;
    this.driver = driver;
    this.changes = changes;
    this.onClose = onClose;
    this.listeners = new StatusListeners(driver, changes);
    this.subscription =
        services
            .links()
            .events()
            .subscribe(advanced -> {
              driver.logAdvanced();
              changes.raise();
            });
    driver.logAdvanced();
  }

  @Override
  public SyncStatus status() {
    return driver.status();
  }

  @Override
  public Registration onStatus(Consumer<? super SyncStatus> listener) {
    requireOpen();
    return listeners.add(listener);
  }

  @Override
  public void awaitSynced(Duration timeout) throws InterruptedException {
    driver.awaitSynced(changes, timeout);
  }

  @Override
  public List<UndeliveredWrites> undelivered() {
    requireOpen();
    return convert(driver.whileOpen(() -> services.links().accounting().read().entries()));
  }

  @Override
  public List<UndeliveredWrites> acknowledge(List<UndeliveredWrites> seen) {
    requireOpen();
    Set<UndeliveredWrites> selected = Set.copyOf(seen);
    List<AccountEntry> hidden =
        driver.whileOpen(() ->
            services
                .links()
                .accounting()
                .acknowledgeIf(entry -> selected.contains(convert(entry))));
    changes.raise();
    return convert(hidden);
  }

  @Override
  public void acknowledgeConflicts(String collection) {
    requireOpen();
    driver.whileOpen(() -> {
      new ConflictWarnings(services.links().database()).acknowledge(collection);
      return collection;
    });
    changes.raise();
  }

  private static List<UndeliveredWrites> convert(List<AccountEntry> entries) {
    return entries.stream().map(RunningSync::convert).toList();
  }

  private static UndeliveredWrites convert(AccountEntry entry) {
    return new UndeliveredWrites(
        entry.state() == AccountEntry.State.LOST,
        entry.reason(),
        entry.collection(),
        entry.count(),
        entry.samples(),
        entry.remedy());
  }

  @Override
  public long fetchWhere(String collection, String filter, Duration timeout)
      throws InterruptedException {
    requireOpen();
    return await(services.links().fetchMatching(collection, FilterText.toJson(filter)), timeout);
  }

  @Override
  public void fetch(String collection, List<String> docIds, Duration timeout)
      throws InterruptedException {
    requireOpen();
    List<DocId> documents = docIds.stream().map(DocIds::parse).toList();
    CollectionVersion version =
        services
            .links()
            .database()
            .read(transaction -> transaction.catalog().requireByName(collection));
    CompletionStage<List<DocId>> fetched =
        new MissedDepartures(services.links().returns(), version).bringBack(documents);
    List<DocId> absent = await(fetched.toCompletableFuture(), timeout);
    if (!absent.isEmpty()) {
      throw new DefraException(
          ErrorCode.UNAVAILABLE,
          "this database does not remember evicting the document; fetch it by a filter",
          "DocID",
          absent.getFirst().text());
    }
  }

  private <T> T await(CompletableFuture<T> fetched, Duration timeout) throws InterruptedException {
    try {
      var _ = fetched.whenComplete((result, failure) -> changes.raise());
      if (!changes.await(fetched::isDone, timeout)) {
        throw new DefraException(
            ErrorCode.PEER_TIMEOUT, "not all documents have arrived in time; fetch them again");
      }
      return changes.join(fetched);
    } finally {
      fetched.cancel(false);
    }
  }

  @Override
  public String peerId() {
    return services.links().host().id().toString();
  }

  @Override
  public List<String> addresses() {
    Host host = services.links().host();
    return host.addresses().stream().map(address -> host.id().in(address).toString()).toList();
  }

  @Override
  public String digest(String collection) {
    requireOpen();
    try {
      return changes
          .join(services.links().reports().digest(List.of(collection)))
          .getFirst()
          .digest();
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new CancellationException("the thread was interrupted");
    }
  }

  private void requireOpen() {
    if (changes.isClosed()) {
      throw new IllegalStateException("the sync is closed");
    }
  }

  @Override
  public synchronized void close() {
    if (changes.isClosed()) {
      return;
    }
    subscription.close();
    try {
      driver.close();
    } finally {
      changes.close();
      services.close();
      onClose.run();
    }
  }
}
